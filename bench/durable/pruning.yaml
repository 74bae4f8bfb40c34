# Keeps the nodes to this machine: no STUN, no look-up of the address, no request to the router.
listen-address: 127.0.0.1
network-address:
  stun-servers: []
  http-lookup-services: []
  port-mapping: false
# The warm-up fills this space, so the nodes are measured while they prune, as they do for most of their life.
retention:
  size: 128 MiB
