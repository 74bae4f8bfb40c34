# shellcheck shell=bash
# Sourced by build/package: writes a container image without any engine.

# Three layers, so that an upgrade brings only what changed: the system, Java with the libraries, and the program.
build_image() {
  local image=$work/image name=sorcha-peer-$version-image.tar layer
  say "packing $name"
  mkdir -p "$image"/{system,java,program,archive}
  image_system "$image/system"
  mkdir -p "$image"/{java,program}/usr/lib/sorcha-peer "$image/program/usr/bin"
  cp -a "$work"/x86_64/{runtime,lib,native} "$image/java/usr/lib/sorcha-peer"
  cp -a "$work"/x86_64/{bin,jvm,launch.sh,train.sh,sorcha-peer{,-sinks}.jar,classes.jsa} package/image/{healthy,create-authority} \
    "$image/program/usr/lib/sorcha-peer"
  "$jdk/bin/javac" -Xlint:all -Werror -d "$image/program/usr/lib/sorcha-peer/kubernetes" package/image/CreateSecret.java
  ln -s ../lib/sorcha-peer/bin/sorcha-peer{,-sink} "$image/program/usr/bin"

  for layer in system java program; do
    pack -c -C "$image/$layer" . >"$image/archive/$layer.tar"
  done
  # The data folder belongs to the node's user.
  mkdir -m 700 "$image/data" "$image/data/data"
  LC_ALL=C tar --format=gnu --owner=10001 --group=10001 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
    -r -f "$image/archive/system.tar" -C "$image/data" ./data

  cat >"$image/archive/config.json" <<JSON
{"architecture": "amd64", "os": "linux", "created": "$date",
 "config": {
  "User": "10001:10001",
  "Env": ["PATH=/usr/bin:/bin", "LC_ALL=C.UTF-8", "SORCHA_PEER_DATA_DIR=/data"],
  "Entrypoint": ["sorcha-peer"], "Cmd": ["run"], "WorkingDir": "/data", "Volumes": {"/data": {}},
  "ExposedPorts": {"5001/tcp": {}, "5002/tcp": {}, "5003/tcp": {}, "5004/tcp": {}},
  "Healthcheck": {"Test": ["CMD", "/usr/lib/sorcha-peer/healthy"],
   "Interval": 30000000000, "Timeout": 10000000000, "StartPeriod": 60000000000, "Retries": 3},
  "Labels": {"org.opencontainers.image.title": "sorcha-peer", "org.opencontainers.image.version": "$version"}},
 "rootfs": {"type": "layers", "diff_ids": [$(
    cd "$image/archive"
    sha256sum system.tar java.tar program.tar | sed 's/\([0-9a-f]*\) .*/"sha256:\1"/' | paste -sd ,
  )]}}
JSON
  echo "[{\"Config\": \"config.json\", \"RepoTags\": [\"sorcha-peer:$version\", \"sorcha-peer:latest\"]," \
    '"Layers": ["system.tar", "java.tar", "program.tar"]}]' >"$image/archive/manifest.json"
  pack -c -C "$image/archive" manifest.json config.json system.tar java.tar program.tar >"$packages/$name"
}

# The C library that Java needs, and a small shell with wget for the launcher and the health check.
image_system() {
  local root=$1 fetched=$work/image/debian package
  mkdir -p "$fetched" "$root"/{bin,etc,lib64,proc,sys,dev,run,usr/lib/locale,usr/lib/x86_64-linux-gnu}
  (cd "$fetched" && { apt-get download -q libc6:amd64 libc-bin:amd64 busybox:amd64 || {
    apt-get update -q && apt-get download -q libc6:amd64 libc-bin:amd64 busybox:amd64
  }; }) >>"$work/build.log" 2>&1 || {
    tail -n 5 "$work/build.log" >&2
    echo "package: apt-get could not download libc6, libc-bin and busybox for the image" >&2
    return 69
  }
  for package in "$fetched"/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -x -C "$fetched"
  done
  find "$fetched" -name 'lib*.so.*' ! -path '*gconv*' ! -path '*audit*' -exec cp -a -t "$root/usr/lib/x86_64-linux-gnu" {} +
  # Since Debian 13, packages have these files under /usr.
  local libraries=$fetched/usr/lib programs=$fetched/usr/bin
  [ -e "$libraries/x86_64-linux-gnu/ld-linux-x86-64.so.2" ] || libraries=$fetched/lib
  [ -e "$programs/busybox" ] || programs=$fetched/bin
  cp -a "$libraries/x86_64-linux-gnu/ld-linux-x86-64.so.2" "$root/usr/lib/x86_64-linux-gnu"
  ln -s ../usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2 "$root/lib64/ld-linux-x86-64.so.2"
  ln -s usr/lib "$root/lib"
  cp -a "$fetched/usr/lib/locale/C.utf8" "$root/usr/lib/locale"
  cp "$programs/busybox" "$root/bin"
  for package in base64 cat chmod env grep id kill ls mkdir mktemp mv ps readlink rm sed sh sleep tail timeout top uname wget; do
    ln -s busybox "$root/bin/$package"
  done
  mkdir -m 1777 "$root/tmp"
  echo 'root:x:0:0:root:/:/bin/sh
sorcha-peer:x:10001:10001:Sorcha Peer:/data:/bin/sh' >"$root/etc/passwd"
  echo 'root:x:0:
sorcha-peer:x:10001:' >"$root/etc/group"
  echo 'passwd: files
group: files
hosts: files dns' >"$root/etc/nsswitch.conf"
}
