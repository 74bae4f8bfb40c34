# shellcheck shell=sh
# Starts Java with the flags of a command. Sourced by the launchers of the checkout and of the packages, and by any shell:
# containers have only the smallest.

# Cron, systemd and containers set no locale, or one that is not installed. Java then refuses file names with accents.
use_utf8() {
  letter=é
  # One character: this shell reads UTF-8. Many shells count bytes in any locale.
  [ "${#letter}" = 2 ] || return 0
  case $(locale charmap 2>/dev/null) in
    '' | ANSI_X3.4-1968 | US-ASCII) { export LC_ALL=C.UTF-8; } 2>/dev/null ;;
  esac
}

# Sets limit to the smallest memory limit of this process's control groups in MB, or to nothing.
find_memory_limit() {
  limit=
  [ -r /proc/self/cgroup ] || return 0
  while IFS=: read -r _ controllers group; do
    case ,$controllers, in
      ,,) mount=/sys/fs/cgroup files='memory.max memory.high' ;;
      *,memory,*) mount=/sys/fs/cgroup/memory files=memory.limit_in_bytes ;;
      *) continue ;;
    esac
    # A limit holds for all groups below. In a container the groups above are not there.
    while :; do
      for file in $files; do
        bytes=
        { read -r bytes <"$mount${group%/}/$file"; } 2>/dev/null || true
        case $bytes in
          # Without a limit: a word, or more bytes than a machine has.
          '' | *[!0-9]* | ????????????????*) continue ;;
        esac
        megabytes=$((bytes / 1048576))
        [ -n "$limit" ] && [ "$limit" -le "$megabytes" ] || limit=$megabytes
      done
      [ -n "${group%/}" ] || break
      group=${group%/*}
    done
  done </proc/self/cgroup
}

# Sets limit to the memory of the machine in MB, if that is too little for the default heap.
find_small_machine() {
  [ -r /proc/meminfo ] || return 0
  read -r _ kilobytes _ </proc/meminfo
  [ "$kilobytes" -ge 500000 ] || limit=$((kilobytes / 1024))
}

# Sets kept to the options that suit a command. A container or a unit sets its variables for the node, and commands beside
# it inherit them. They must not take the node's initial heap, write its logs and recordings, or open its agents' ports.
#   keep_command_options OPTIONS
keep_command_options() {
  kept=
  for option in $1; do
    case $option in
      -Xms* | -Xmn* | -XX:InitialHeapSize=* | -XX:MinHeapSize=* | -XX:*NewSize=* | -XX:InitialRAMPercentage=*) ;;
      -XX:+AlwaysPreTouch | -XX:[+-]Use*GC | -Xlog* | -verbose* | -XX:+PrintGC* | -XX:StartFlightRecording*) ;;
      -agentlib:* | -agentpath:* | -javaagent:* | -Xrunjdwp* | -Dcom.sun.management.*) ;;
      *) kept=${kept:+$kept }$option ;;
    esac
  done
}

# Removes the node's options from options, and from the variables that Java reads itself.
drop_node_options() {
  keep_command_options "${JAVA_TOOL_OPTIONS:-}"
  if [ -n "$kept" ]; then JAVA_TOOL_OPTIONS=$kept; else unset JAVA_TOOL_OPTIONS; fi
  keep_command_options "${JDK_JAVA_OPTIONS:-}"
  if [ -n "$kept" ]; then JDK_JAVA_OPTIONS=$kept; else unset JDK_JAVA_OPTIONS; fi
  keep_command_options "${_JAVA_OPTIONS:-}"
  if [ -n "$kept" ]; then _JAVA_OPTIONS=$kept; else unset _JAVA_OPTIONS; fi
  keep_command_options "$options"
  options=$kept
}

# Lets a collector that the user has chosen replace ours, by a change of options. Java refuses to start with two.
replace_collector() {
  chosen=
  for option in ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $options ${_JAVA_OPTIONS:-}; do
    case $option in
      -XX:+UseSerialGC | -XX:+UseParallelGC | -XX:+UseG1GC | -XX:+UseZGC | -XX:+UseShenandoahGC) chosen=$option ;;
    esac
  done
  [ -z "$chosen" ] || options="-XX:-UseSerialGC -XX:-UseParallelGC -XX:-UseG1GC $chosen $options"
}

# Whether the user's options choose a collector or shape its heap, or name a file that may. A leaf's flags would contradict them.
tunes_collector() {
  for option in ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $options ${_JAVA_OPTIONS:-}; do
    case $option in
      -XX:[+-]Use*GC | -XX:*G1* | -XX:MaxGCPause* | -Xms* | -Xmn* | -XX:*NewSize=* | -XX:*Ratio=*) return 0 ;;
      -XX:InitialHeapSize=* | -XX:MinHeapSize=* | -XX:InitialRAMPercentage=* | @* | -XX:Flags=* | -XX:VMOptionsFile=*) return 0 ;;
    esac
  done
  return 1
}

# Prints the value of a configuration variable, whose name the node accepts in any case.
#   setting NAME
setting() {
  env | grep -i "^PeerService__$1=" | sed 's/^[^=]*=//' || true
}

# Whether the node of a run command is a leaf, by its certificate, or by its invitation if it has none yet. Only the node
# parses the configuration, so it reports a wrong result (JvmProfile).
#   is_leaf COMMAND…
is_leaf() (
  folder=$(setting DataDir) invitation=$(setting Security__Invitation) config="" previous=""
  for argument; do
    case $previous in
      --data-dir | --join | --config) argument=$previous=$argument ;;
    esac
    case $argument in
      --data-dir=*) folder=${argument#*=} ;;
      --join=*) invitation=${argument#*=} ;;
      --config=*) config=${argument#*=} ;;
    esac
    previous=$argument
  done
  # A pipe can be read only once. The defaults say nothing about a folder that the file names.
  if [ -z "$folder" ] && [ -n "$config" ] && { [ ! -f "$config" ] || grep -qi '^[^#]*data[-_]*dir' <"$config"; }; then
    return 1
  fi
  certificate=${folder:-${SORCHA_PEER_DATA_DIR:-peer-data}}/network/member.crt
  if [ -f "$certificate" ]; then
    sed -e '/-BEGIN/d' -e '/-END/,$d' -e 's/[[:space:]]//g' <"$certificate" | base64 -d | LC_ALL=C grep -a 'sorcha://[^/]*/leaf/' >/dev/null
  else
    # In Base64, this is the first byte of an invitation of version 2, which only leaves get.
    case $invitation in *:A[ghijklmnopqrstuv]*) ;; *) return 1 ;; esac
  fi
) 2>/dev/null

# Sets runtime to leaf or full.
#   choose_runtime COMMAND…
choose_runtime() {
  runtime=${SORCHA_PEER_RUNTIME:-}
  case $runtime in
    leaf | full) ;;
    '') if is_leaf "$@"; then runtime=leaf; else runtime=full; fi ;;
    *)
      echo "SORCHA_PEER_RUNTIME: $runtime (expected: leaf or full)" >&2
      exit 78
      ;;
  esac
}

# Whether a demo or a bench has so many nodes that it needs the optimising compiler.
#   is_large_demo COMMAND…
is_large_demo() {
  nodes=" $* "
  case $nodes in
    *' --nodes'[=\ ]*) nodes=${nodes##* --nodes?} ;;
    *) nodes= ;;
  esac
  nodes=${nodes%%[!0-9]*}
  [ "${nodes:-0}" -gt 12 ]
}

# Replaces the shell by Java. The caller exports CLASSPATH: 5 KB of jars would hide the command in ps and top. A package
# sets natives to the folder of its native libraries; elsewhere they are in the jars.
#   launch JAVA FLAGS CACHES COMMAND…    folders of package/jvm and of the start-up caches: of one for each kind of
#                                        command in a checkout, of a common one in a package
launch() {
  java=$1 flags=$2 caches=$3
  shift 3
  kind=command cache=command heap="" pages="" measured="" hashes="" payloads="" runtime="" options=${SORCHA_PEER_OPTS:-}
  case ${1:-} in
    run)
      kind=run cache=node
      choose_runtime "$@"
      # Every user can read a process's arguments, but only its own user can read its environment.
      remaining=$#
      while [ "$remaining" -gt 0 ]; do
        argument=$1 remaining=$((remaining - 1))
        shift
        if [ "$argument" = --join ] && [ "$remaining" -gt 0 ]; then
          argument=--join=$1 remaining=$((remaining - 1))
          shift
        fi
        case $argument in
          --join=*) export SORCHA_PEER_JOIN="${argument#*=}" ;;
          *) set -- "$@" "$argument" ;;
        esac
      done
      find_memory_limit
      [ -n "$limit" ] || find_small_machine
      [ -z "$limit" ] || heap=-Xmx$((limit / 2))m
      # One arena of the C library: each thread then reuses the buffers that others have freed.
      export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-1}"
      # A buffer of half a megabyte or more goes back to the system at its release. The first setting alone would also
      # shrink the arena after each burst of smaller ones.
      export MALLOC_MMAP_THRESHOLD_="${MALLOC_MMAP_THRESHOLD_:-524288}" MALLOC_TRIM_THRESHOLD_="${MALLOC_TRIM_THRESHOLD_:-8388608}"
      ;;
    demo | bench)
      kind=demo cache=demo
      ! is_large_demo "$@" || kind=large-demo pages=yes
      [ "$1" != bench ] || measured=yes
      ;;
    simulate) kind=simulate pages=yes ;;
    backup | restore | check | rescue | export | import) hashes=yes ;;
    publish | subscribe | subscribers | topics) payloads=yes ;;
  esac
  [ "$kind" != command ] || drop_node_options
  replace_collector

  # From the last one to the first.
  set -- dev.sorcha.peer.app.Main "$@"
  # After all others, and split at blanks on purpose, so that it can override and add anything.
  # shellcheck disable=SC2086
  set -- $options "$@"
  # A cache that does not fit is no reason for a warning: Java starts without it.
  if [ -e "$caches/$cache.aot" ]; then
    set -- "-XX:AOTCache=$caches/$cache.aot" -Xlog:aot=off,cds=off -Xlog:aot=off,cds=off:stderr "$@"
  elif [ -e "$caches/classes.jsa" ]; then
    set -- "-XX:SharedArchiveFile=$caches/classes.jsa" -Xlog:aot=off,cds=off -Xlog:aot=off,cds=off:stderr "$@"
  fi
  # Standard output holds data, such as a backup or JSON, so the JVM's own messages go to standard error.
  [ "$kind" = run ] || set -- -XX:+DisplayVMOutputToStderr -Xlog:all=off:stdout -Xlog:all=warning:stderr "$@"
  [ -z "$runtime" ] || set -- "-Dsorcha.runtime=$runtime" "$@"
  [ "$runtime" != leaf ] || tunes_collector || set -- "@$flags/leaf-heap" "$@"
  [ "$runtime" != leaf ] || set -- "@$flags/leaf" "$@"
  case $kind in run | large-demo) set -- "@$flags/compiler" "$@" ;; esac
  [ -z "$hashes" ] || set -- "@$flags/hashing" "$@"
  # A message of 64 MiB is in memory several times while it is decoded. Small ones never touch that room.
  [ -z "$payloads" ] || set -- -Xmx1g -XX:MaxNewSize=32m "$@"
  # The bench measures resident memory, which must not include the spare heap of a large demo.
  [ -z "$measured" ] || set -- -XX:-AlwaysPreTouch -Xmn128m "$@"
  [ -z "$heap" ] || set -- "$heap" "$@"
  [ -z "${natives:-}" ] || set -- "-Djava.library.path=$natives" "-Dorg.sqlite.lib.path=$natives" \
    -Dcom.amazon.corretto.crypto.provider.useExternalLib=true "$@"
  # Huge pages make memory accesses cheaper, most of all in a virtual machine. The JVM knows this flag on Linux alone.
  [ -z "$pages" ] || [ "$(uname)" != Linux ] || set -- -XX:+UseTransparentHugePages "$@"
  exec "$java" "@$flags/common" "@$flags/$kind" "$@"
}

# Replaces the shell by a sink. As for launch, the caller exports CLASSPATH, and a package sets natives.
#   launch_sink JAVA FLAGS ARGUMENT…
launch_sink() {
  java=$1 flags=$2
  shift 2
  options=${SORCHA_PEER_OPTS:-}
  replace_collector
  # shellcheck disable=SC2086
  set -- $options dev.sorcha.peer.sinks.Main "$@"
  [ -z "${natives:-}" ] || set -- "-Djava.library.path=$natives" -Dorg.xerial.snappy.use.systemlib=true "$@"
  exec "$java" "@$flags/common" "@$flags/sink" "$@"
}
