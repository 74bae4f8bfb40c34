# shellcheck shell=bash
# Fetches the programs that checks and tests need beyond the JDK. Sourced in the project's folder.
# A program that cannot be fetched is reported here, and the tests that need it are then named as skipped.

tools=$PWD/target/tools

# These come from conda-forge, each into its own folder, which needs no root. The others are Debian 12's packages.
nodejs=nodejs-26.10.0 rabbitmq=rabbitmq-server-4.2.5
# shellcheck disable=SC2034 # run_linter finds them by name
ruff=ruff-0.16.9 actionlint=actionlint-1.7.12 shellcheck=shellcheck-0.11.0 mypy=mypy-2.3.0
# mypy reads the types of the libraries that our Python code imports.
mypy_libraries=(python=3.11 aiohttp==3.14.3 pytest==9.1.1 gevent==26.4.0)
micromamba_version=2.9.0
PATH=$tools/$nodejs/bin:$PATH:$tools/usr/bin:$tools/usr/sbin:$tools/$rabbitmq/bin

# Ends the program if the tools of these parts of ./verify cannot be fetched, and prints the command that helps.
#   require_installers PART…
require_installers() {
  local name platform
  for name in "$@"; do
    case $name in
      lint | system | coverage | packages | [[:upper:]]*) ;;
      *) continue ;;
    esac
    if ! command -v git >/dev/null; then
      echo "Git is missing on this machine, and the part $name needs it. To install it:" >&2
      echo "  sudo apt-get update && sudo apt-get install git" >&2
      exit 78
    fi
    ! command -v micromamba >/dev/null || continue
    [[ $name = lint || $name = RabbitMqBridgeIT ]] || ! has_node || continue
    platform=$(uname -sm | sed 's/Linux /linux-/; s/Darwin /osx-/; s/x86_64/64/')
    echo "micromamba is missing on this machine, and the part $name fetches its tools with it. To install it:" >&2
    if ! command -v curl >/dev/null || ! command -v bzip2 >/dev/null; then
      echo "  sudo apt-get update && sudo apt-get install curl ca-certificates bzip2" >&2
    fi
    echo "  mkdir -p target/tools/usr && curl -fL https://micro.mamba.pm/api/micromamba/$platform/$micromamba_version |" \
      "tar -xj -C target/tools/usr bin/micromamba" >&2
    exit 78
  done
}

# Whether npm and Node.js 26 or later are there. Debian 12 has version 18.
has_node() {
  command -v npm >/dev/null && node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null
}

need_node() {
  has_node || need_from_conda node "$nodejs"
  hash -r
}

need_rabbitmq() {
  need_from_conda rabbitmq-server "$rabbitmq"
}

# Runs a linter in its pinned version, because others have other rules. It is fetched first, or named as missing.
#   run_linter PROGRAM ARGUMENT…
run_linter() {
  local package=${!1}
  need_from_conda "$1" "$package"
  "$tools/$package/bin/$1" "${@:2}"
}

# Installs a Debian package, as root, unless its program is there.
#   need PROGRAM PACKAGE
need() {
  fetch install_package "$@"
}

# Takes one program out of a Debian package that would start a server if it were installed.
#   need_unpacked PROGRAM PACKAGE
need_unpacked() {
  fetch unpack_program "$@"
}

# Installs a conda-forge package with micromamba.
#   need_from_conda PROGRAM PACKAGE-VERSION
need_from_conda() {
  fetch install_from_conda "$tools/$2/bin/$1" "$2"
}

# Unpacks Debian's MQTT broker and its commands.
need_mosquitto() {
  need_unpacked mosquitto mosquitto
  need_unpacked mosquitto_passwd mosquitto
  need_unpacked mosquitto_pub mosquitto-clients
  need_unpacked mosquitto_sub mosquitto-clients
}

# Unpacks Debian's PostgreSQL unless it is installed, and installs its driver for Debian's Python.
need_postgresql() {
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || [ -d "$tools/postgresql" ] ||
    fetch unpack_postgresql PostgreSQL postgresql
  /usr/bin/python3 -c 'import psycopg' 2>/dev/null || fetch install_package Psycopg python3-psycopg
}

# Installs what builds, runs and tests the Python package, for Debian's Python.
need_python_libraries() {
  local pair
  for pair in aiohttp:python3-aiohttp pytest:python3-pytest flit_core:flit pip:python3-pip \
    gevent:python3-gevent gunicorn:python3-gunicorn cryptography:python3-cryptography; do
    /usr/bin/python3 -c "import ${pair%:*}" 2>/dev/null || fetch install_package "Python's ${pair%:*}" "${pair#*:}"
  done
}

fetch() {
  local method=$1 program=$2 package=$3 log=$tools/$3.log
  ! command -v "$program" >/dev/null || return 0
  mkdir -p "$tools"
  echo "fetching $package"
  ("$method" "$package" "$program") >"$log" 2>&1 </dev/null ||
    echo "$program is missing and could not be fetched (see $log): install the package $package" >&2
}

install_package() {
  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "$1"
}

unpack_program() {
  cd "$tools" || return
  apt-get download -q "$1" || { apt-get update -q && apt-get download -q "$1"; } || return
  dpkg-deb --fsys-tarfile "$1"_*.deb | tar -x --wildcards "./usr/*bin/$2" || return
  if ldd usr/*bin/"$2" | grep 'not found'; then
    install_libraries "$1"_*.deb || return
  fi
  rm -- "$1"_*.deb
}

# The server needs its whole package, whose name has the major version.
unpack_postgresql() {
  local package
  cd "$tools" || return
  apt-get update -q || true # Only root can update the lists.
  package=$(apt-cache depends postgresql | grep -o 'postgresql-[0-9][0-9]*$') || return
  apt-get download -q "$package" && dpkg-deb -x "$package"_*.deb "$package" || return
  if ldd "$package"/usr/lib/postgresql/*/bin/{postgres,initdb} | grep 'not found'; then
    install_libraries "$package"_*.deb || return
  fi
  rm -- "$package"_*.deb
  mv "$package" postgresql
}

# Installs the libraries that a package file depends on. They start nothing.
install_libraries() {
  local libraries
  libraries=$(dpkg-deb --field "$1" Depends | tr , '\n' | grep '^ *lib' | grep -v -- -perl | paste -sd,)
  DEBIAN_FRONTEND=noninteractive apt-get satisfy -y -q --no-install-recommends "$libraries"
}

install_from_conda() {
  local packages=("${1%-*}==${1##*-}")
  [ "$1" != "$mypy" ] || packages+=("${mypy_libraries[@]}")
  micromamba create -y -p "$tools/$1" -c conda-forge "${packages[@]}"
}
