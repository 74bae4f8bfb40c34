# sorcha-peer run --config docs/examples/peer.yaml --data-dir peer-data
# Every key and its default: docs/reference/configuration.md
node-id: alder
listen-port: 5001
data-dir: ${PEER_DATA:-./peer-data}

network-address:
  # The address that others dial. Leave it out unless this machine has several.
  external-address: null

peer-discovery:
  # ID@host:port accepts that key alone.
  bootstrap-nodes:
    - peer.example.org:5001
  min-healthy-peers: 5
  refresh-interval-minutes: 15m

transaction-distribution:
  fanout-factor: 0 # as many as the network needs
  streaming-threshold: 1MiB

offline-mode:
  max-queue-size: 10000
