#!/bin/sh
# The first process of a container: run-node.sh mqnamesrv|mqbroker|mqproxy -c|-pc FILE [ARGUMENT...].
# RocketMQ's launchers are shells that don't pass TERM on, so a stopped JVM would be killed before it flushed its log:
# the launcher gets a process group of its own, the whole group gets the signal, and the container lives as long as the group.
set -u
here=$(dirname -- "$0")
launcher=$1 switch=$2 file=$3
shift 3
# shellcheck source=/dev/null
. "$here/access.sh"
# shellcheck source=/dev/null
[ ! -f "$here/tls.sh" ] || . "$here/tls.sh"
# A node that has run out of heap would keep running without some of its threads, and skip messages.
export JAVA_OPT_EXT="-XX:+ExitOnOutOfMemoryError ${JAVA_OPT_EXT:-}"

# The node gets a copy of its file with the secrets, which it can also change at run time.
if [ "$launcher" = mqbroker ]; then
  # The first process of a container would ignore a stop while it waits.
  trap 'exit 143' TERM INT
  # A refused broker keeps its container, through which a recovery reaches the volume.
  guard_start "$file" "$HOME" "$HOME/start-verdict" hold
  # health.sh waits for the registration of this start.
  date +%s >"$HOME/starting-since"
  write_settings mqbroker "$file" "$HOME/broker.properties" || exit 1
  file=$HOME/broker.properties
  carry_offsets "$file" || exit 1
  # A container's address is known only when it runs, and RocketMQ tells clients addresses, not names.
  for key in brokerIP1 brokerIP2; do
    grep -q "^$key=" "$file" && continue
    address=${POD_IP:-$(hostname -i)}
    echo "$key=${address%% *}" >>"$file"
  done
elif [ "$launcher" = mqproxy ]; then
  write_settings mqproxy "$file" "$HOME/rmq-proxy.json" || exit 1
  file=$HOME/rmq-proxy.json
elif [ -n "${ROCKETMQ_REVISION:-}" ]; then
  write_settings mqnamesrv "$file" "$HOME/namesrv.conf" || exit 1
  file=$HOME/namesrv.conf
fi

#{offsets-repair}
# The addresses of the group's nodes change when their containers restart.
admit_peers() {
  # shellcheck disable=SC2046 # Each address is an argument.
  write_rules "$HOME/access" "$here/plain_acl.yml" $(for peer in ${ROCKETMQ_PEERS:-}; do getent hosts "$peer"; done | awk '{ print $1 }')
}
if [ -f "$here/plain_acl.yml" ] && [ "$launcher" != mqnamesrv ]; then
  write_home "$HOME/access" && admit_peers || exit 1
  JAVA_OPT_EXT="$JAVA_OPT_EXT -Drocketmq.home.dir=$HOME/access"
  [ -z "${ROCKETMQ_PEERS:-}" ] || while sleep 3; do admit_peers; done &
fi

# Apache's nodes log only to files, which neither Docker nor Kubernetes shows.
logs=$HOME/logs/rocketmqlogs follower=
if ls "$ROCKETMQ_HOME"/lib/rocketmq-common-*.jar >/dev/null 2>&1; then
  case $launcher in
    mqnamesrv) names='namesrv controller' ;;
    mqbroker) names='broker broker_default store storeerror' ;;
    *) names=proxy ;;
  esac
  # shellcheck disable=SC2046 # The paths have no blanks.
  tail -q -n 0 -F $(for name in $names; do echo "$logs/$name.log"; done) 2>/dev/null &
  follower=$!
fi

setsid sh "$ROCKETMQ_HOME/bin/$launcher" "$switch" "$file" "$@" &
node=$!
trap 'kill -TERM "-$node" 2>/dev/null' TERM INT
# A signal ends the wait, but not yet the node.
while :; do
  wait "$node"
  status=$?
  kill -s 0 "$node" 2>/dev/null || break
done
while kill -0 "-$node" 2>/dev/null; do
  sleep 1
done
# The last lines say why the node has ended.
[ -z "$follower" ] || { sleep 1; kill "$follower"; }
exit "$status"
