# shellcheck shell=bash
# The parts of ./verify. Sourced in the project's folder. Each part_NAME function
# runs one part, and writes its reports below $reports/$part.

reports=target/reports
part=

run_maven() {
  mvn -B --no-transfer-progress "$@" </dev/null
}

# Runs the tests that a JUnit tag expression selects, and keeps their reports.
#   run_tests TAGS [MAVEN_OPTION…]
run_tests() {
  local tags=$1 status=0 folder
  shift
  rm -rf {.,adapters,tests}/*/target/{surefire,failsafe}-reports
  mkdir -p "$reports/$part"
  # The tests' output goes into the reports. A failed test does not stop the later modules; TestReport judges the run.
  run_maven "-Dtests.selected=$tags" -Dmaven.test.redirectTestOutputToFile -Dmaven.test.failure.ignore "$@" verify || status=$?
  for folder in {,adapters/,tests/}*/target/{surefire,failsafe}-reports; do
    [ ! -d "$folder" ] || cp -R "$folder" "$reports/$part/${folder//\//-}"
  done
  return "$status"
}

# Runs only some classes, which spares the other modules the start of a JVM.
#   run_classes TAGS CLASS,CLASS… [MAVEN_OPTION…]
run_classes() {
  local tags=$1 class units=none integrations=none
  for class in ${2//,/ }; do
    case $class in
      *IT) integrations+=,$class ;;
      *) units+=,$class ;;
    esac
  done
  shift 2
  run_tests "$tags" "-Dtest=$units" "-Dit.test=$integrations" "$@"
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
  need node nodejs
  need npm npm
  need chromium chromium
  need_unpacked nats-server nats-server
  need_unpacked promtool prometheus
  need_unpacked tinyproxy tinyproxy-bin
  need_unpacked squid squid-openssl
  need_unpacked nginx nginx
  need_unpacked haproxy haproxy
}

part_format() {
  run_maven -q -Pchecks -N verify -Dformat.mode=fix
}

part_lint() {
  need node nodejs
  need npm npm
  # The compiler's inputs look unchanged to Maven after a build without checks, so it is made to forget them.
  rm -f {.,adapters,tests}/*/target/maven-status/maven-compiler-plugin/*/default-*/inputFiles.lst
  run_classes lint "$(classes_with_tag lint | paste -sd, -)" -Pchecks,browser -T 2
  build/lint
  # The benchmark is a Maven project of its own, because of the other systems' libraries.
  bench/durable/run build
}

part_quick() {
  # Modules run side by side with one JVM each, because a second one would cost more in warm-up than it saves.
  run_tests '!lint & !system & !long' -T 3 -Dtests.forks=1 "$@"
}

part_system() {
  need_system_tools
  run_tests 'system & !long' -Pbrowser "$@"
}

part_browser() {
  need chromium chromium
  run_tests 'browser & !long' -Pbrowser
}

part_coverage() {
  local modules=core,sim,adapters/base,adapters/store,adapters/topics,adapters/net,adapters/api,adapters/telemetry,node,app,client,testkit,sinks
  rm -f target/jacoco.exec
  part_quick -Pcoverage
  part=coverage/system part_system -Pcoverage
  run_maven -q -Pcoverage -pl "$modules" jacoco:report
  java build/CoverageReport.java "$modules"
}

# Runs the random tests with new seeds, in one JVM for each processor.
#   part_long MINUTES PREFIX [SEED]
part_long() {
  local lanes=1 lane status=0 pids=() pid class_path seconds=$(($1 * 60))
  need openssl openssl
  run_maven -q -T 2 -pl tests/system -am -DskipTests package dependency:build-classpath -Dmdep.outputFile=target/class-path
  class_path=$(printf '%s:' "$PWD"/{tests/system,core,sim}/target/test-classes)$(cat tests/system/target/class-path)
  # Tests with launched nodes need some room, so even a large machine gets only four.
  [ -n "${3:-}" ] || lanes=$(getconf _NPROCESSORS_ONLN)
  [ "$lanes" -le 4 ] || lanes=4
  echo "verify: running the random tests for at most about $1 minutes"
  for ((lane = 0; lane < lanes; lane++)); do
    (cd tests/system && exec java -ea -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -cp "$class_path" \
      dev.sorcha.peer.seeds.SeedSearch ../data/failed-seeds.txt "$OLDPWD/$reports/long" "$seconds" "$lane" "$lanes" "${@:2}") &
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
  need_system_tools
  echo "verify: to repeat this run: ./verify --part $1 --seed $seed"
  run_classes 'long & !random' "$1" -Plong "-Dseed=$seed"
}

part_scenarios() {
  ./sorcha-peer simulate all sim/scenarios.txt --page sim/results.md
}

part_packages() {
  need debootstrap debootstrap
  need podman podman
  need runc runc
  need npm npm
  need unzip unzip
  build/test-packages
  deploy/helm/check
}

# Exits with 69 on a machine that cannot run a cluster.
part_cluster() {
  deploy/helm/test
}
