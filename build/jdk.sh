# shellcheck shell=bash
# Sourced by ./sorcha-peer and ./verify. find_jdk sets jdk to the home of a JDK 25 or later, and find_maven prepares Maven
# for it. If a tool is missing, they end the program with the commands that install it. The search starts no JVM.

jdk_needed=25

# Sets jdk_major. A release file says JAVA_VERSION="25.0.3"; asking each java for its version would cost much more.
is_new_enough() {
  local key value
  [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 1
  while IFS='=' read -r key value; do
    [ "$key" = JAVA_VERSION ] || continue
    value=${value//\"/}
    jdk_major=${value%%[!0-9]*}
    [ "${jdk_major:-0}" -ge "$jdk_needed" ] && return 0
    return 1
  done <"$1/release"
  return 1
}

# Prefers version 25 to later ones, on which the formatter and Error Prone may not run yet.
search_jdk() {
  local candidate java later=
  jdk=
  if [ -n "${SORCHA_PEER_JAVA_HOME:-}" ]; then
    jdk=$SORCHA_PEER_JAVA_HOME
    is_new_enough "$jdk" && return
    echo "SORCHA_PEER_JAVA_HOME: $jdk (expected: the folder of a JDK $jdk_needed or later)" >&2
    exit 78
  fi
  for candidate in "${JAVA_HOME:-}" "${JAVA25_HOME:-}" "${!JAVA_HOME_25@}" PATH \
    "${HOME:-}"/{.jdks,.sdkman/candidates/java}/* \
    {"${HOME:-}",}/Library/Java/JavaVirtualMachines/*/Contents/Home \
    {/opt/homebrew,/usr/local}/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    /usr/lib{,64}/jvm/* JAVA_HOME_TOOL; do
    case $candidate in
      # The name of a variable, such as JAVA_HOME_25_X64.
      JAVA_HOME_25*) candidate=${!candidate} ;;
      PATH)
        java=$(command -v java) && java=$(readlink -f "$java" 2>/dev/null) || continue
        candidate=${java%/bin/java}
        ;;
      JAVA_HOME_TOOL)
        [ -x /usr/libexec/java_home ] && candidate=$(/usr/libexec/java_home -v "$jdk_needed" 2>/dev/null) || continue
        ;;
    esac
    is_new_enough "$candidate" || continue
    [ "$jdk_major" != "$jdk_needed" ] || { jdk=$candidate && return; }
    later=${later:-$candidate}
  done
  jdk=$later
  [ -n "$jdk" ]
}

# Whether apt has a package. A new machine has no package lists yet, and only Debian 11 and 12 are then known to lack it.
is_in_apt() {
  apt-cache show "$1" >/dev/null 2>&1 && return
  ! compgen -G '/var/lib/apt/lists/*_Packages*' >/dev/null && [[ $(</etc/debian_version) != 1[12].* ]]
}

# Whether a Maven 3.10 or later is on the path. The name of its core library has the version, except on Debian.
has_maven() {
  local mvn
  mvn=$(command -v mvn) || return 1
  mvn=$(readlink -f "$mvn" 2>/dev/null) || return 0
  ! compgen -G "${mvn%/bin/mvn}/lib/maven-core-3.[0-9].*.jar" >/dev/null &&
    ! { [ "$mvn" = /usr/share/maven/bin/mvn ] && compgen -G '/usr/share/maven-repo/org/apache/maven/maven-core/3.[0-9].*' >/dev/null; }
}

# Prints the command that installs "jdk" or "maven" on this system.
install_command() {
  local manager package=maven cpu
  for manager in brew apt-get dnf zypper pacman apk none; do
    ! command -v "$manager" >/dev/null || break
  done
  # Homebrew is the usual way on macOS, also where it is not installed yet.
  [ "$(uname -s)" != Darwin ] || manager=brew
  if [ "$1" = jdk ]; then
    case $manager in
      brew) package=openjdk@$jdk_needed ;;
      apt-get)
        package=openjdk-$jdk_needed-jdk-headless
        is_in_apt "$package" || manager=none
        ;;
      dnf | zypper) package=java-$jdk_needed-openjdk-devel ;;
      pacman) package=jdk$jdk_needed-openjdk ;;
      apk) package=openjdk$jdk_needed-jdk ;;
    esac
    # Homebrew on Linux installs it where we do not look.
    [ "$manager" != brew ] || [ "$(uname -s)" = Darwin ] || manager=none
  elif [ "$manager" != brew ]; then
    # Debian's Maven is too old, and that of another distribution may be.
    manager=none
  fi
  case $manager:$1 in
    brew:*) echo "brew install $package" ;;
    apt-get:*) echo "sudo apt-get update && sudo apt-get install $package" ;;
    dnf:* | zypper:*) echo "sudo $manager install $package" ;;
    pacman:*) echo "sudo pacman -S $package" ;;
    apk:*) echo "sudo apk add $package" ;;
    none:maven) echo "Unpack Maven from https://maven.apache.org/download.cgi, and add its folder bin to the PATH." ;;
    none:jdk)
      cpu=$(uname -m)
      # A minimal Debian has no curl.
      if ! command -v curl >/dev/null && command -v apt-get >/dev/null; then
        printf 'sudo apt-get update && sudo apt-get install curl ca-certificates && '
      fi
      echo "mkdir -p ~/.jdks && curl -fL" \
        "https://api.adoptium.net/v3/binary/latest/$jdk_needed/ga/linux/${cpu/x86_64/x64}/jdk/hotspot/normal/eclipse | tar -xz -C ~/.jdks"
      ;;
  esac
}

# Ends the program with one message about all missing tools.
#   report_missing [jdk] [maven]
report_missing() {
  local tool
  case $* in
    jdk) echo "JDK $jdk_needed is missing on this machine. To install it:" ;;
    maven) echo "Maven (3.10 or later) is missing on this machine. To install it:" ;;
    *) echo "JDK $jdk_needed and Maven (3.10 or later) are missing on this machine. To install them:" ;;
  esac
  for tool in "$@"; do
    echo "  $(install_command "$tool")"
  done
  [ "$1" != jdk ] || echo "The JDK need not be your default one. If you have one elsewhere, name its folder in SORCHA_PEER_JAVA_HOME."
  exit 78
} >&2

find_jdk() {
  search_jdk || report_missing jdk
}

# Maven may run on an older JDK and finds a newer one for the compiler by itself, but knows only the
# usual places: the variable tells it of ours. Without any java of its own it runs on ours, too.
find_maven() {
  has_maven || report_missing maven
  export JAVA25_HOME=$jdk
  # On the same JDK it looks for none, and its programs take "java" from the path.
  PATH=$jdk/bin:$PATH
  [ -n "${JAVA_HOME:-}" ] || command -v java >/dev/null || export JAVA_HOME=$jdk
}

find_jdk_and_maven() {
  if ! search_jdk; then
    has_maven || report_missing jdk maven
    report_missing jdk
  fi
  find_maven
}
