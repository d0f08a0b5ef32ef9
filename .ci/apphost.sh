#!/usr/bin/env bash
# Runs README's first command, waits until its cluster is ready, stops it, and checks that the name servers and the store are gone.
# It runs on Linux, in Git's bash on Windows and in the bash 3 of macOS. Aspire's command line tool stops the AppHost, because bash can't
# send Ctrl+C to a Windows program.
set -euo pipefail
cd "$(dirname "$0")/.."

dotnet tool restore >/dev/null
log=$(mktemp)
dotnet run --project RocketAspire.AppHost >"$log" 2>&1 &
apphost=$!
trap 'cat "$log"; kill "$apphost" 2>/dev/null || true; rm -f "$log"' EXIT

fail() {
  echo "apphost: $1" >&2
  exit 1
}

# wait_for SECONDS WHAT COMMAND...
wait_for() {
  local end=$((SECONDS + $1))
  until "${@:3}"; do
    [ "$SECONDS" -lt "$end" ] || fail "waited $1 s in vain for $2"
    sleep 1
  done
}

has_ended() { ! kill -0 "$apphost" 2>/dev/null; }
is_ready() {
  ! has_ended || fail "the AppHost ended before its cluster was ready"
  grep -q 'rocketmq is ready in .*(removed at the end)' "$log"
}
listens() { (: </dev/tcp/127.0.0.1/9876) 2>/dev/null; }
is_closed() { ! listens; }

# The time includes the first build.
wait_for 900 "the cluster" is_ready
store=$(sed -n 's/.*; store: \(.*\) (removed at the end).*/\1/p' "$log")
[ -d "$store" ] || fail "the store $store doesn't exist"
listens || fail "no name server listens on 127.0.0.1:9876"

dotnet tool run aspire -- stop --apphost RocketAspire.AppHost/RocketAspire.AppHost.csproj --non-interactive --nologo
wait_for 60 "the end of the AppHost" has_ended
code=0
wait "$apphost" || code=$?
# Once the AppHost is gone, `aspire stop` may kill `dotnet run`. Git's bash reports the code -1 of such a kill as 127 or 255.
case $OSTYPE:$code in
  *:0 | *:137 | msys:127 | msys:255 | cygwin:127 | cygwin:255) ;;
  *) fail "the AppHost ended with the exit code $code" ;;
esac
wait_for 60 "the end of the name server" is_closed
wait_for 60 "the removal of $store" test ! -e "$store"
echo "apphost: the cluster became ready and stopped"
