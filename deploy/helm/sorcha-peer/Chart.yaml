apiVersion: v2
name: sorcha-peer
description: Nodes of the Sorcha Peer Service, a peer-to-peer network for transactions and signed messages
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.25.0-0"
