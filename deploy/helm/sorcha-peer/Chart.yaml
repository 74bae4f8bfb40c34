apiVersion: v2
name: sorcha-peer
description: Nodes of a peer-to-peer network that carries signed messages in topics
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.25.0-0"
