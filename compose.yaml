# A private network of five nodes, Prometheus and Grafana for trials on one machine: docs/operate/deploy.md
#
#   podman-compose up -d                   or docker compose up -d
#   https://127.0.0.1:5002/admin/peers     dashboard of the node alder
#   http://127.0.0.1:3000                  Grafana
#
# Only this machine reaches the published ports. The peer ports stay in the network of the containers.
name: sorcha-peer

x-node: &node
  image: ${SORCHA_PEER_IMAGE:-sorcha-peer:latest}
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # The node uses half of it as its heap. Give a node that faces strangers 768m.
  mem_limit: 512m
  restart: unless-stopped
  stop_grace_period: 20s
  # Older versions of podman-compose cannot wait until another service has ended.
  entrypoint: [sh, -c, "until [ -d /authority/keys ]; do sleep 0.2; done; exec sorcha-peer run"]

x-settings: &settings
  # Five nodes start at once: the quick compiler alone takes a third less processor time.
  SORCHA_PEER_OPTS: -XX:TieredStopAtLevel=1
  # Nothing outside is asked: the nodes see each other's addresses.
  PeerService__NetworkAddress__StunServers: "[]"
  PeerService__NetworkAddress__HttpLookupServices: "[]"
  # The nodes admit themselves to a private network with the key that the service "authority" creates.
  PeerService__Security__AuthorityKey: /authority/keys/ca.key
  PeerService__Security__AuthorityCertificate: /authority/keys/ca.crt
  # Applications in other containers reach the APIs, with TLS and a token.
  PeerService__ApiAddress: 0.0.0.0
  PeerService__ApiGrpcAddress: 0.0.0.0
  # Prometheus needs no token, so any container in this network can read the metrics.
  PeerService__TelemetryAddress: 0.0.0.0

services:
  # Creates the network's key at the first start, and ends.
  authority:
    <<: *node
    container_name: ${PREFIX:-sorcha-peer}-authority
    restart: "no"
    entrypoint:
      - sh
      - -ec
      - |
        [ ! -d /data/keys ] || exit 0
        rm -rf /data/new
        sorcha-peer network create trial --data-dir /data/new
        mv /data/new/network /data/keys
        rm -r /data/new
    volumes: ["authority:/data"]

  alder:
    <<: *node
    container_name: ${PREFIX:-sorcha-peer}-alder
    hostname: alder
    environment:
      <<: *settings
      PeerService__NodeId: alder
      PeerService__Api__HostNames: alder
      PeerService__PeerDiscovery__BootstrapNodes: birch:5001,cedar:5001
    ports: ["127.0.0.1:${API_PORT:-5002}:5002"]
    volumes: ["alder:/data", "authority:/authority:ro"]

  birch:
    <<: *node
    container_name: ${PREFIX:-sorcha-peer}-birch
    hostname: birch
    environment:
      <<: *settings
      PeerService__NodeId: birch
      PeerService__Api__HostNames: birch
      PeerService__PeerDiscovery__BootstrapNodes: alder:5001,cedar:5001
    volumes: ["birch:/data", "authority:/authority:ro"]

  cedar:
    <<: *node
    container_name: ${PREFIX:-sorcha-peer}-cedar
    hostname: cedar
    environment:
      <<: *settings
      PeerService__NodeId: cedar
      PeerService__Api__HostNames: cedar
      PeerService__PeerDiscovery__BootstrapNodes: alder:5001,birch:5001
    volumes: ["cedar:/data", "authority:/authority:ro"]

  dogwood:
    <<: *node
    container_name: ${PREFIX:-sorcha-peer}-dogwood
    hostname: dogwood
    environment:
      <<: *settings
      PeerService__NodeId: dogwood
      PeerService__Api__HostNames: dogwood
      PeerService__PeerDiscovery__BootstrapNodes: alder:5001,birch:5001
    volumes: ["dogwood:/data", "authority:/authority:ro"]

  elm:
    <<: *node
    container_name: ${PREFIX:-sorcha-peer}-elm
    hostname: elm
    environment:
      <<: *settings
      PeerService__NodeId: elm
      PeerService__Api__HostNames: elm
      PeerService__PeerDiscovery__BootstrapNodes: alder:5001,birch:5001
    volumes: ["elm:/data", "authority:/authority:ro"]

  prometheus:
    image: docker.io/prom/prometheus:v3.15.0
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
    healthcheck:
      test: wget -q -O /dev/null http://127.0.0.1:9090/-/healthy
      interval: 30s
    ports: ["127.0.0.1:${PROMETHEUS_PORT:-9090}:9090"]
    volumes:
      - ./deploy/compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro,z
      - ./deploy/prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro,z
      - prometheus:/prometheus

  grafana:
    image: docker.io/grafana/grafana:13.3.0
    environment:
      # Whoever reaches the port may read. Nobody can sign in, so there is no password to change.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/sorcha-peer/sorcha-peer.json
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
    healthcheck:
      test: wget -q -O /dev/null http://127.0.0.1:3000/api/health
      interval: 30s
    ports: ["127.0.0.1:${GRAFANA_PORT:-3000}:3000"]
    volumes:
      - ./deploy/compose/datasource.yml:/etc/grafana/provisioning/datasources/prometheus.yml:ro,z
      - ./deploy/compose/dashboards.yml:/etc/grafana/provisioning/dashboards/sorcha-peer.yml:ro,z
      - ./deploy/grafana:/etc/sorcha-peer:ro,z
      - grafana:/var/lib/grafana

networks:
  default:
    name: ${PREFIX:-sorcha-peer}

volumes:
  authority:
  alder:
  birch:
  cedar:
  dogwood:
  elm:
  prometheus:
  grafana:
