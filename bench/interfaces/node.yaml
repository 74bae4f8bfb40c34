# Keeps a node to this machine: no STUN, no look-up of the address, no request to the router.
listen-address: 127.0.0.1
network-address:
  stun-servers: []
  http-lookup-services: []
  port-mapping: false
# Without peers, everything stays in the outbox.
offline-mode:
  max-queue-size: 10000000
retention:
  size: 16 GiB
topics:
  values: [table]
