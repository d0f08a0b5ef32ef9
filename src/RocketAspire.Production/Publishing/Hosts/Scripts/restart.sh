#!/bin/sh
# One step of rocketmq restart: restart.sh check|start|restart|renew NODE REVISION.
# check changes no node, start leaves a running node alone, and renew restarts it only when it runs with other files.
# shellcheck source=lib.sh
. "$(dirname -- "$0")/lib.sh"
if [ "${1:-}" = --try-repair ]; then
  try_offsets_repair
  exit
fi
[ $# = 3 ] || die "usage: restart.sh check|start|restart|renew NODE REVISION"
step=$1 node=$2 revision=$3
conf=$(awk -v node="$node" '$1 == node { print $3 }' "$here/nodes.txt")
[ -n "$conf" ] || die "this host lacks the files of $node; copy its folder here and run install.sh"
! is_left_out "$conf" || exit 0
[ "$(cat "$etc/$conf.revision" 2>/dev/null)" = "$revision" ] ||
  die "this host has the files of another publish for $node; copy its folder here and run install.sh"
wanted=$(cat "$here/release.txt")
found=$(release_in "$(sed -n 's/^ROCKETMQ_HOME=//p' "$etc/rocketmq.env")")
[ -z "$wanted" ] || [ "${found:-$wanted}" = "$wanted" ] ||
  die "this host has RocketMQ $found, and the publish is for $wanted; unpack that release, and name it to install.sh in ROCKETMQ_HOME"
# A node that can't start must not be stopped.
if [ "$step" != start ] && is_up "$node" "$conf"; then
  check_stores "$node" "$conf"
  check_access "$node" "$conf"
fi
if [ "$step" = check ]; then
  check_offsets_repair "$node"
  exit 0
fi
# The caller may be gone by now, and a write to its closed pipe would end this script between the stop and the start.
case $step in
  restart) sh "$here/stop.sh" "$node" >/dev/null ;;
  renew) cmp -s "$etc/$conf.revision" "$home/private/$conf.revision" || sh "$here/stop.sh" "$node" >/dev/null ;;
esac
sh "$here/start.sh" "$node"
