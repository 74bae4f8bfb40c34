# docs/reference/configuration.md describes every key.
# The node stays on this machine until it is a member of a private network, or has a bootstrap node on another machine.
listen-port: 5001
api-port: 5002
peer-discovery:
  bootstrap-nodes: []    # such as [peer.example.org:5001]
