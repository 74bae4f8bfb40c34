# docs/reference/configuration.md describes every key.
listen-address: 0.0.0.0
listen-port: 5001
api-port: 5002
peer-discovery:
  bootstrap-nodes: []    # such as [peer.example.org:5001]
