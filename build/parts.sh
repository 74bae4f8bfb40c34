# shellcheck shell=bash
# The parts of ./verify. Sourced in the project's folder. Each part_NAME function
# runs one part, and writes its reports below $reports/$part.

reports=target/reports
part=
# The system tier runs even the untagged tests of these modules, so the quick tier neither builds them nor downloads Kafka.
system_modules=(tests/system testkit sinks)
quick_tags='!lint & !system & !long'
# Whether an earlier long class of this run has built the modules.
is_built=false
# A test class that takes longer than this hangs. A simulation can wait long for an idle processor.
class_minutes=45
long_class_minutes=240

run_maven() {
  mvn -B --no-transfer-progress "$@" </dev/null
}

# Runs a command with its output in a log, which is printed if the command fails.
#   logged NAME COMMAND…
logged() {
  local log=$reports/$part/$1.log status=0
  shift
  mkdir -p "${log%/*}"
  "$@" >"$log" 2>&1 || status=$?
  if [ "$status" != 0 ]; then
    grep -v '^\[INFO\]' "$log" >&2 || true
    echo "verify: the whole output is in $log" >&2
  fi
  return "$status"
}

# Compiles and packages the modules and their tests. Maven skips what an earlier part has compiled.
#   build_modules [MAVEN_OPTION…]
build_modules() {
  local began=$SECONDS
  echo "verify: building (log: $reports/$part/build.log)"
  rm -f {.,adapters,tests}/*/target/class-path
  logged build run_maven -T 2 -DskipTests "$@" package dependency:build-classpath -Dmdep.outputFile=target/class-path || return
  echo "verify: built in $((SECONDS - began)) s"
}

# Runs tests of the modules that build_modules has just built. TestRun in tests/runner describes the arguments.
#   run_tests TAGS CLASSES MINUTES [JVM_OPTION…]
run_tests() {
  local built=({,adapters/,tests/}*/target/class-path) runner=(tests/runner/target/sorcha-peer-*.jar) modules=() module
  for module in "${built[@]%/target/class-path}"; do
    [[ $part = system && " ${system_modules[*]} " = *" $module "* ]] || modules+=("$module")
  done
  [ "$part" != system ] || modules+=('tags=!lint & !long' "${system_modules[@]}")
  java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "${runner[0]}:$(cat tests/runner/target/class-path)" \
    dev.sorcha.peer.runner.TestRun "$reports/$part" tests/data/reruns.txt "$@" "${modules[@]}"
}

# Prints the names of the test classes in which a tag occurs.
classes_with_tag() {
  grep -rlF --include='*.java' "@Tag(\"$1\")" {.,adapters,tests}/*/src/test | sed 's|.*/||; s|\.java$||' | sort -u
}

need_system_tools() {
  need openssl openssl
  need python3 python3
  need script bsdutils
  need curl curl
  need_node
  need chromium-headless-shell chromium-headless-shell
  need_unpacked nats-server nats-server
  need_mosquitto
  need_unpacked promtool prometheus
  need_unpacked prometheus prometheus
  need_unpacked tinyproxy tinyproxy-bin
  need_unpacked squid squid-openssl
  need_unpacked nginx nginx
  need_unpacked haproxy haproxy
  need_postgresql
  need_python_libraries
}

part_format() {
  run_maven -q -Pchecks -N verify -Dformat.mode=fix
}

# The checks that need no compiled module, and so run beside the compiler.
check_sources() {
  local status=0
  logged format run_maven -Pchecks -N verify || status=$?
  build/lint || status=$?
  # The benchmark is a Maven project of its own, because of the other systems' libraries.
  bench/durable/run build || status=$?
  return "$status"
}

# Fails on a broken link. The program writes the page of commands, so it must be built, and build/lint must have run.
build_site() {
  SORCHA_PEER_BUILD=never logged site npm run --prefix build/site --silent build
}

part_lint() {
  local status=0 checks
  # The compiler's inputs look unchanged to Maven after a build without checks, so it is made to forget them.
  rm -f {.,adapters,tests}/*/target/maven-status/maven-compiler-plugin/*/default-*/inputFiles.lst
  check_sources &
  checks=$!
  { build_modules -Pchecks,browser && run_tests lint "$(classes_with_tag lint | paste -sd'|' -)" "$class_minutes"; } || status=$?
  wait "$checks" || status=$?
  [ "$status" != 0 ] || build_site || status=$?
  return "$status"
}

part_quick() {
  build_modules -pl "$(printf '!%s,' "${system_modules[@]}")"'!package/bom'
  # These tests end before the optimising compiler has paid off, even in the simulator. Much of their time goes into loading
  # classes, so verifying the bytecode is left to the system tier.
  run_tests "$quick_tags" '.*' "$class_minutes" -XX:TieredStopAtLevel=1 \
    -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
}

part_system() {
  need_system_tools &
  build_modules -Pbrowser
  wait
  run_tests 'system & !long' '.*' "$class_minutes"
}

part_browser() {
  need chromium-headless-shell chromium-headless-shell
  build_modules -Pbrowser
  run_tests 'browser & !long' '.*IT' "$class_minutes"
}

part_coverage() {
  local agent covered=core,sim,adapters/base,adapters/store,adapters/topics,adapters/values,adapters/net,adapters/api,adapters/telemetry,node,app,client,testkit,sinks
  rm -f target/jacoco.exec
  need_system_tools
  build_modules -Pbrowser,coverage
  agent=$(grep -m 1 -o -- '-javaagent:[^"]*' "$reports/$part/build.log")
  run_tests '!lint & !long' '.*' "$class_minutes" "$agent"
  run_maven -q -Pcoverage -pl "$covered" jacoco:report
  java build/CoverageReport.java "$covered"
}

random_tests_class_path() {
  printf '%s:' "$PWD"/{tests/system,core,sim}/target/test-classes
  cat tests/system/target/class-path
}

# Runs the lives of consecutive seeds, from a new one unless one is given.
#   part_lives COUNT [SEED]
part_lives() {
  build_modules
  java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$(random_tests_class_path)" \
    dev.sorcha.peer.node.lifetime.LifeSearch "$reports/lives" "$1" "${2:-$((RANDOM * 30000 + RANDOM))}"
}

# Runs the random tests with new seeds, in one JVM for each processor.
#   part_long MINUTES PREFIX [SEED]
part_long() {
  local lanes=1 lane status=0 pids=() pid class_path seconds=$(($1 * 60))
  need openssl openssl
  build_modules
  class_path=$(random_tests_class_path)
  # Tests with launched nodes need some room, so even a large machine gets only four.
  [ -n "${3:-}" ] || lanes=$(getconf _NPROCESSORS_ONLN)
  [ "$lanes" -le 4 ] || lanes=4
  echo "verify: running the random tests for about $1 minutes"
  for ((lane = 0; lane < lanes; lane++)); do
    (cd tests/system && exec java -ea -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -cp "$class_path" \
      dev.sorcha.peer.seeds.SeedSearch "$OLDPWD/$reports/long" "$seconds" "$lane" "$lanes" "${@:2}") &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do
    wait "$pid" || status=$?
  done
  return "$status"
}

# Runs the long tests of one class, with a new seed unless one is given.
#   run_long_class CLASS [SEED]
run_long_class() {
  local seed=${2:-$((RANDOM * 30000 + RANDOM))}
  # A benchmark's clients run in the test's JVM, and need the optimising compiler as in production.
  local options=("-Dseed=$seed" -XX:TieredStopAtLevel=4)
  need_system_tools
  [ "$1" != RabbitMqBridgeIT ] || need_rabbitmq
  echo "verify: to repeat this run: ./verify --part $1 --seed $seed"
  # Ten thousand simulated nodes with their tables take 9 GB.
  [ -z "$(find sim/src/test -name "$1.java")" ] || options+=(-Xmx11g -XX:-UseSerialGC -XX:+UseParallelGC)
  if [ -n "$(find tests/browser/src/test -name "$1.java")" ]; then
    build_modules -Pbrowser
  elif ! $is_built; then
    build_modules
  fi
  run_tests 'long & !random' "$1" "$long_class_minutes" "${options[@]}"
}

part_scenarios() {
  ./sorcha-peer simulate all sim/scenarios.txt --page sim/results.md
}

part_packages() {
  need debootstrap debootstrap
  need podman podman
  need runc runc
  need_node
  need unzip unzip
  need openssl openssl
  need_mosquitto
  build/test-packages
  deploy/helm/check
}

# Exits with 69 on a machine that cannot run a cluster.
part_cluster() {
  deploy/helm/test
}
