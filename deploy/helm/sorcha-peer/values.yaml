# Values of the chart. docs/operate/deploy.md explains how to use it.

# Each node has its own key and disk. Peers find each other through the first three.
replicas: 3

image:
  repository: sorcha-peer
  # The chart's appVersion if empty.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Without a secret, the chart creates a private network and stores its key in a new Secret. For an open network, in which
# whoever reaches a pod can read and publish, set config.Security.Trust to "open" instead.
privateNetwork:
  # The network's name. If this is empty, a new network is named like the pods.
  name: ""
  # Secret with "ca.key" and "ca.crt" from 'sorcha-peer network create'. The pods admit themselves with it.
  authoritySecret: ""
  # Secret whose key "invitation" is an invitation to an existing network, with one use for each pod.
  invitationSecret: ""
  # Secret with your own authority as "ca.crt", and the key and certificate of each pod, such as "sorcha-peer-0.pem".
  certificatesSecret: ""

# A service through which nodes outside the cluster reach the peer port of the first pod.
externalService:
  # LoadBalancer or NodePort. There is no such service if this is empty.
  type: ""
  annotations: {}

# The cluster's DNS domain. The APIs accept the full names of the services and pods in it.
clusterDomain: cluster.local

# Keys of docs/reference/configuration.md. The chart sets names, addresses of the APIs and bootstrap nodes.
config:
  NetworkAddress:
    # The address that an outside server sees is not the pod's.
    StunServers: []
    HttpLookupServices: []

# Environment variables, such as PeerService__Section__Key from a secret, or OTEL_EXPORTER_OTLP_ENDPOINT.
env: []

api:
  # Secret of type kubernetes.io/tls. Without one each node makes its own certificate.
  certificateSecret: ""
  # Secret whose key "tokens" has lines of NAME RIGHTS TOKEN. Without one each node makes its own token.
  tokensSecret: ""

networkPolicy:
  # Only pods in the namespace of the nodes with all these labels reach the APIs. Set the default one to null to replace it.
  enabled: true
  clientLabels:
    sorcha-peer-client: "true"
  # Who reaches the peer port besides the nodes' own pods, such as [{ipBlock: {cidr: 192.0.2.0/24}}].
  # If this is empty, nobody else reaches an open network, and everybody reaches a private one.
  peersFrom: []
  # Who reaches the metrics, which need no token, such as
  # [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}].
  monitoringFrom: []

# Transactions take up to 1 GiB, the files around them half as much.
storage:
  size: 4Gi
  # The cluster's default if empty. A network file system is refused.
  className: ""

# The heap takes half of the memory limit. A CPU limit would delay acknowledgements.
# The limit leaves room for a command beside a busy node: a backup takes about 85 MB.
# Give a node that faces strangers 768Mi.
resources:
  requests:
    cpu: 250m
    memory: 512Mi
  limits:
    memory: 640Mi

# The ID of the pods' user and group, or "auto" if the platform assigns them, as OpenShift does. Choose it before the
# first start, because only its owner can read a node's folder.
runAsUser: 10001

# Seconds in which a stopping node hands its waiting transactions to peers. What is left stays on its disk.
drainSeconds: 30

metrics:
  # Needs the Prometheus operator, and networkPolicy.monitoringFrom.
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}

# Further volumes for the node's container, such as files that "config" refers to.
extraVolumes: []
extraVolumeMounts: []

podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
