# shellcheck shell=sh
# Makes the start-up caches. Sourced after launch.sh.

# Keeps classes loaded and linked, and profiles of the hot methods, from a busy node, a command and a small demo
# (JEP 483, 514, 515): all are ready in half the time, and their first transactions do not wait for the compiler.
#   train JAVA FLAGS CACHES [demo]    as for launch; makes the caches of a node and a command, or that of the demo
train() (
  java=$1 flags=$2 made=$3.new
  rm -rf "$made" && mkdir -p "$made/node" && cd "$made" || exit
  trap 'cd / && rm -rf "$made"' EXIT
  # The user's settings could name other peers, or other folders.
  for variable in $(env | grep -i -o '^PeerService__[a-z0-9_]*'); do unset "$variable"; done
  unset SORCHA_PEER_RUNTIME SORCHA_PEER_DATA_DIR SORCHA_PEER_CA_PASSPHRASE
  if [ "${4:-}" = demo ]; then
    (export SORCHA_PEER_LOG=ERROR &&
      start -XX:AOTCacheOutput=demo.aot demo --nodes 10 --transactions 500 --rate 100 --output json) || exit
    mkdir -p "$3" && mv -f demo.aot "$3"
    exit
  fi

  # Training asks nobody for this machine's address.
  echo '{"NetworkAddress": {"StunServers": [], "HttpLookupServices": [], "PortMapping": false}}' >node.json
  (start '' network create training --data-dir node) >/dev/null || true
  start -XX:AOTCacheOutput=node.aot run --config node.json --data-dir node \
    --listen-address 127.0.0.1 --port 0 --api-port 0 --api-grpc-port 0 --telemetry-port 0 >ready &
  node=$! waited=0
  until grep -qs '^ready' ready || ! kill -0 "$node" || [ "$((waited += 1))" -gt 300 ]; do sleep 0.2; done
  # Java runs the first class that it is given.
  (start '-Xmx512m dev.sorcha.peer.app.cli.NodeTraining' node) || true
  (start '-XX:AOTCacheOutput=command.aot dev.sorcha.peer.app.cli.CommandTraining' node) || true
  kill "$node" || true
  wait "$node" || true
  [ -e node.aot ] && [ -e command.aot ] || exit
  mkdir -p "$3" && mv -f ./*.aot "$3"
)

# Replaces the shell by the program, with further options for the JVM.
#   start OPTIONS COMMAND…
start() {
  SORCHA_PEER_OPTS=$1
  shift
  launch "$java" "$flags" /nonexistent "$@" </dev/null
}
