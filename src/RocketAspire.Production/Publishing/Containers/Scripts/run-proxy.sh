#!/bin/bash
# The first process of a proxy's container, with the arguments of run-node.sh.
# Apache's proxy ends when it finds no master for its system topic, as at a cluster's first start. This script then starts it again.
# Each other end of the proxy also ends the container.
errors=$HOME/proxy-errors.txt
stopped=
proxy=
trap 'stopped=yes; kill -TERM "$proxy" 2>/dev/null' TERM INT
while [ -z "$stopped" ]; do
  sh "$(dirname -- "$0")/run-node.sh" "$@" 2> >(tee "$errors" >&2) &
  proxy=$!
  # A signal ends the wait, but not yet the proxy.
  while :; do
    wait "$proxy"
    status=$?
    kill -s 0 "$proxy" 2>/dev/null || break
  done
  [ -z "$stopped" ] && [ "$status" = 1 ] || exit "$status"
  # The pause also lets tee write the last lines.
  sleep 2
  grep -q 'create system broadcast topic' "$errors" || exit "$status"
  echo "the proxy starts again, because no master has answered yet"
done
