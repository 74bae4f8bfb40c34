# shellcheck shell=sh
# Sourced by the launcher: finds the service's node for commands that name no other.

find_service() {
  [ "${1:-}" != run ] || return 0
  # Tells 'restore' for which folder to recommend systemctl.
  export SORCHA_PEER_SERVICE_DIR=/var/lib/sorcha-peer
  [ -z "${SORCHA_PEER_DATA_DIR:-}" ] && [ ! -e peer-data ] || return 0
  if [ "${1:-}" = restore ]; then
    # Root may have moved the folder away to make room.
    if [ -w "$SORCHA_PEER_SERVICE_DIR" ] || [ -w "${SORCHA_PEER_SERVICE_DIR%/*}" ]; then
      export SORCHA_PEER_DATA_DIR="$SORCHA_PEER_SERVICE_DIR"
    fi
    return
  fi
  for folder in "$SORCHA_PEER_SERVICE_DIR" /run/sorcha-peer; do
    # Root and the service's user may open the first, members of its group the second.
    if [ -r "$folder" ]; then
      export SORCHA_PEER_DATA_DIR="$folder"
      return
    fi
  done
}
find_service "$@"
