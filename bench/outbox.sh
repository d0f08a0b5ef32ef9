#!/usr/bin/env bash
# Compares our outbox and inbox with Wolverine's, on servers that it starts on 127.0.0.1 in a temporary folder. Linux only.
# It needs Debian's packages postgresql and rabbitmq-server; PG_BIN and RABBITMQ_BIN name other folders with their programs.
#
#   bench/outbox.sh [--rounds 3] [--seconds 6] [--warmup 15] [--setup Plain Pooled ThreeInstances]
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)
pg=${PG_BIN:-$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)}
rabbitmq=${RABBITMQ_BIN:-/usr/lib/rabbitmq/bin}
pg_port=15432 amqp_port=15673 erlang_port=25673 epmd_port=14369 namesrv_port=19876 broker_port=20911
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1

fail() { echo "$1" >&2 && exit 1; }
is_open() { (: <"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# build PROJECT: prints the path of the program.
build() {
  dotnet build "$root/$1" -v q --disable-build-servers >&2 && dotnet msbuild "$root/$1" -getProperty:TargetPath
}

# start NAME COMMAND...
start() {
  HOME=$work "${@:2}" >"$1.log" 2>&1 &
  pids+=($!)
}

# await NAME COMMAND...: waits until the command succeeds.
await() {
  local deadline=$((SECONDS + 120))
  until "${@:2}"; do
    ((SECONDS < deadline)) || fail "$1 didn't start: $(tail -n 20 "$1.log")"
    sleep 0.2
  done
}

stop() {
  kill "${pids[@]}" 2>/dev/null || true
  wait
  rm -rf "$work"
}

start_rabbitmq() {
  echo '[].' >plugins
  echo "listeners.tcp.1 = 127.0.0.1:$amqp_port" >rabbitmq.conf
  export ERL_EPMD_PORT=$epmd_port ERL_EPMD_ADDRESS=127.0.0.1
  # Otherwise Erlang starts one that outlives this script.
  start epmd epmd
  await epmd is_open $epmd_port
  start rabbitmq env RABBITMQ_CONF_ENV_FILE=/dev/null RABBITMQ_NODENAME=bench@localhost RABBITMQ_DIST_PORT=$erlang_port \
    RABBITMQ_CONFIG_FILE="$work/rabbitmq.conf" RABBITMQ_ENABLED_PLUGINS_FILE="$work/plugins" \
    RABBITMQ_MNESIA_BASE="$work/rabbitmq" RABBITMQ_LOG_BASE="$work/rabbitmq" \
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='-kernel inet_dist_use_interface {127,0,0,1}' "$rabbitmq/rabbitmq-server"
  await rabbitmq is_open $amqp_port
}

start_postgres() {
  local as_user=()
  mkdir postgres
  # PostgreSQL refuses to run as root.
  if ((EUID == 0)); then
    chmod 711 . && chown postgres postgres
    as_user=(setpriv --reuid postgres --regid postgres --clear-groups)
  fi
  "${as_user[@]}" "$pg/initdb" -D postgres -U bench -A trust -E UTF8 --no-locale --no-sync >/dev/null
  start postgres "${as_user[@]}" "$pg/postgres" -D postgres -h 127.0.0.1 -p $pg_port -k '' \
    -c max_connections=1000 -c track_commit_timestamp=on
  await postgres "$pg/pg_isready" -q -h 127.0.0.1 -p $pg_port -U bench -d postgres
}

start_rocketmq() {
  printf '%s\n' bindAddress=127.0.0.1 listenPort=$namesrv_port "kvConfigPath=$work/kv.json" >namesrv.conf
  printf '%s\n' bindAddress=127.0.0.1 listenPort=$broker_port brokerIP1=127.0.0.1 brokerName=broker-a flushDiskType=SYNC_FLUSH \
    "storePathRootDir=$work/store" >broker.conf
  start namesrv dotnet "$server" namesrv -c namesrv.conf
  await namesrv is_open $namesrv_port
  start broker dotnet "$server" broker -c broker.conf -n 127.0.0.1:$namesrv_port
  await broker is_open $broker_port
}

[[ -x $pg/postgres ]] || fail "There is no $pg/postgres. Install postgresql, or set PG_BIN."
[[ -x $rabbitmq/rabbitmq-server ]] || fail "There is no $rabbitmq/rabbitmq-server. Install rabbitmq-server, or set RABBITMQ_BIN."
for port in $pg_port $amqp_port $erlang_port $epmd_port $namesrv_port $broker_port; do
  ! is_open "$port" || fail "Port $port is in use. Stop the program that listens there."
done
server=$(build src/RocketAspire.Server)
bench=$(build bench/RocketAspire.OutboxBench)

work=$(mktemp -d) pids=()
trap stop EXIT
cd "$work"
start_rocketmq
start_postgres
start_rabbitmq
TMPDIR=$work dotnet "$bench" compare 127.0.0.1:$namesrv_port "Host=127.0.0.1;Port=$pg_port;Username=bench" \
  amqp://127.0.0.1:$amqp_port "$@" &
pids+=($!)
wait $!
