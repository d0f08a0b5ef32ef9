#!/bin/sh
# Runs one node: run-node.sh mqnamesrv|mqbroker|mqproxy FILE. Its unit and start.sh both start it this way.
# run-node.sh --check FILE FOLDER... only checks that the caller could run it and write to these folders.
set -eu
launcher=$1
conf=$2
etc=$(dirname -- "$conf")
home=$(CDPATH='' cd -- "$etc/../../var/lib/rocketmq" && pwd)
for file in "$etc/rocketmq.env" "$etc/secrets.env" "$etc/tls.sh" "$(dirname -- "$0")/access.sh"; do
  # shellcheck source=/dev/null
  [ ! -f "$file" ] || . "$file"
done
if [ "$launcher" = --check ]; then
  shift 2
  for file in "$conf" "$ROCKETMQ_HOME/bin/mqnamesrv" ${JAVA_HOME:+"$JAVA_HOME/bin/java"}; do
    [ -r "$file" ] || { echo "it can't read $file" && exit 1; }
  done
  for folder; do
    [ -w "$folder" ] || { echo "it can't write to $folder" && exit 1; }
  done
  exit 0
fi
case $launcher in
  mqnamesrv) options=$NAMESRV_JAVA_OPTS ;;
  mqproxy) options=${PROXY_JAVA_OPTS:--Xms256m -Xmx1g -Xmn128m} ;;
  *) options=$BROKER_JAVA_OPTS ;;
esac
# Put behind the distribution's own options, where the last one counts. Logs go to user.home/logs/rocketmqlogs.
# A node that has run out of heap would keep running without some of its threads, and skip messages.
JAVA_OPT_EXT="-XX:+ExitOnOutOfMemoryError $options -Duser.home=$home"

# Without its secrets the node would take the sample accounts of the distribution.
if [ "$launcher" != mqnamesrv ] && { [ -f "$etc/plain_acl.template" ] || grep -qiE '^ *"?authenticationEnabled"?[=:] ?true' "$conf"; }; then
  : "${ROCKETMQ_NODES_SECRET:?is not in $etc/secrets.env, and $conf asks for accounts}"
fi
private=$home/private/${conf##*/}
if [ -f "$etc/plain_acl.template" ] && [ "$launcher" != mqnamesrv ]; then
  write_home "$private.home"
  # shellcheck disable=SC2046 # Each address is an argument.
  write_rules "$private.home" "$etc/plain_acl.template" $(cat "$conf.peers" 2>/dev/null)
  JAVA_OPT_EXT="$JAVA_OPT_EXT -Drocketmq.home.dir=$private.home"
fi
mkdir -p "$home/private"
# restart.sh compares this copy with the installed revision.
ROCKETMQ_REVISION=$(tee "$private.revision" <"$conf.revision")
export ROCKETMQ_REVISION
write_settings "$launcher" "$conf" "$private"
if [ "$launcher" = mqbroker ]; then
  # systemd doesn't restart a node after this exit code.
  guard_start "$conf" "$home" "$private.verdict" fail || exit 78
fi
conf=$private
[ "$launcher" != mqbroker ] || carry_offsets "$conf"

#{offsets-repair}
# RocketMQ 4.9 needs these permissions on Java 16 and later. Java 8 ignores the variable.
JDK_JAVA_OPTIONS=$(printf -- '--add-opens=java.base/%s=ALL-UNNAMED ' java.lang java.nio sun.nio.ch jdk.internal.ref)${JDK_JAVA_OPTIONS:-}
export ROCKETMQ_HOME JAVA_OPT_EXT JDK_JAVA_OPTIONS
# The scripts of RocketMQ 5 take the javac of the PATH, whatever JAVA_HOME says.
[ -z "${JAVA_HOME:-}" ] || export JAVA_HOME PATH="$JAVA_HOME/bin:$PATH"
# This shell stays, because stop.sh knows the node by its arguments.
if [ "$launcher" != mqproxy ]; then
  sh "$ROCKETMQ_HOME/bin/$launcher" -c "$conf"
  exit
fi
# The proxy ends when it finds no master, and the other hosts may start later.
while :; do
  sh "$ROCKETMQ_HOME/bin/mqproxy" -pc "$conf" || true
  sleep 5
done
