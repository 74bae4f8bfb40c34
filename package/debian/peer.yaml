# Configuration of the service sorcha-peer. After a change: systemctl restart sorcha-peer
# "sorcha-peer config show --config /etc/sorcha-peer/peer.yaml --origin" lists every key, its value and its origin.

# The node stays on this machine until you tell it whom to accept. Run "sorcha-peer network create NAME" or
# "sorcha-peer network join" for a private network, or set one of the two keys below for an open one.

# NodeId: alder                          # display name; the default is the name of this machine

# PeerDiscovery:
#   BootstrapNodes:                      # addresses of nodes of your network
#     - peer.example.org:5001

# Security:
#   Trust: open                          # for the first node of an open network: anyone can read and publish

# NetworkAddress:
#   StunServers: []                      # with these two the node asks nobody for its public address
#   HttpLookupServices: []
