#!/bin/sh
# Starts this host's nodes, or the ones named, and waits until each listens. What runs already stays as it is.
# A master with a new store waits in the background for its slaves. With --start-empty GROUP, that group's master doesn't ask them.
# shellcheck source=lib.sh
. "$(dirname -- "$0")/lib.sh"
# shellcheck source=/dev/null
. "$here/access.sh"
arguments ' [--start-empty GROUP] [NODE...]' "$@"

# A broker reads its log's end before it listens; after a crash with a large store that takes minutes.
START_SECONDS=${START_SECONDS:-300}
status=0

# verdict_of FILE: why run-node.sh holds the broker back; nothing when it doesn't.
verdict_of() {
  cat "$home/private/$1.verdict" 2>/dev/null || true
}

# report FILE TEXT: prints the verdict, or else the text. After a refusal, the other nodes still start.
report() {
  verdict=$(verdict_of "$1")
  case $verdict in
    refused:*)
      printf '%s: %s\n' "${0##*/}" "${verdict#*: }" >&2
      status=2
      ;;
    waiting:*) echo "${verdict#*: }" ;;
    *) echo "$2" ;;
  esac
}

# The master that --start-empty means.
empty_master() {
  while read -r name _ conf _; do
    is_wanted "$name" || continue
    grep -qsxF "brokerName=$empty_group" "$etc/$conf" || continue
    ! grep -q '^#guard.slaves=' "$etc/$conf" || echo "$name"
  done <"$here/nodes.txt"
}

# allow_empty_start NODE FILE
allow_empty_start() {
  store=$(setting_of "$etc/$2" storePathRootDir)
  as_node "$1" mkdir -p "${store:=$home/store}"
  as_node "$1" touch "$store/start-empty"
}

launch() {
  name=$1 launcher=$2 conf=$3
  [ -f "$etc/$conf" ] || die "there is no $etc/$conf: run install.sh first"
  check_stores "$name" "$conf"
  check_access "$name" "$conf"
  rm -f "$home/private/$conf.verdict"
  [ "$name" != "$overridden" ] || allow_empty_start "$name" "$conf"
  if [ "$systemd" = yes ]; then
    systemctl start "$(unit_of "$name")"
    return
  fi
  mkdir -p "$pids"
  # A session of its own, so that stop.sh reaches the JVM behind RocketMQ's two shells.
  if [ "$(id -u)" = 0 ] && [ "$ROCKETMQ_USER" != root ]; then
    setsid runuser -u "$ROCKETMQ_USER" -- sh "$programs/run-node.sh" "$launcher" "$etc/$conf" >>"$pids/$name.out" 2>&1 </dev/null &
  else
    setsid sh "$programs/run-node.sh" "$launcher" "$etc/$conf" >>"$pids/$name.out" 2>&1 </dev/null &
  fi
  echo $! >"$pids/$name.pid"
}

await() {
  name=$1 conf=$2 port=$3
  waited=0
  # The session's leader becomes the node's shell a moment after it was made.
  until is_up "$name" "$conf" && listens "$port"; do
    # A refused node writes its verdict before it ends.
    has_ended=
    is_up "$name" "$conf" || has_ended=yes
    [ -z "$(verdict_of "$conf")" ] || return 0
    if [ "$waited" -ge 2 ] && [ -n "$has_ended" ]; then
      printf '%s: %s ended at once; see %s\n' "${0##*/}" "$name" "$([ "$systemd" = yes ] && echo "journalctl -u $(unit_of "$name")" || echo "$pids/$name.out")" >&2
      exit 1
    fi
    if [ "$waited" -ge "$START_SECONDS" ]; then
      printf '%s: %s runs, but does not listen on %s after %s s\n' "${0##*/}" "$name" "$port" "$START_SECONDS" >&2
      exit 1
    fi
    sleep 1
    waited=$((waited + 1))
  done
}

# The id of each process that listens on a TCP port. Only root sees those of other users.
listeners_of() {
  grep -hsE ":$(printf '%04X' "$1") [0-9A-F]*:0000 0A" /proc/net/tcp /proc/net/tcp6 | awk '{ print $10 }' | while read -r socket; do
    find /proc/[0-9]*/fd -lname "socket:\[$socket\]" 2>/dev/null || true
  done | cut -d / -f 3 | sort -un
}

# refuse_port NODE FILE PORT: says how to stop a node that was started by hand, and no other one.
refuse_port() {
  # The user must not stop a node that couldn't start again. Its stores can change their owner only afterwards.
  why=$(as_node "$1" /bin/sh "$programs/run-node.sh" --check "$etc/$2" 2>&1) || true
  case $why in *"it can't read"*) die "$1 would not start as the user $ROCKETMQ_USER: $why; correct that, and run install.sh again" ;; esac
  id=$(listeners_of "$3")
  case $id in
    '' | *[!0-9]*) holder="to find its ID, run as root: ss -ltnp sport = :$3, or fuser $3/tcp" id=ID ;;
    *) holder="$(cat "/proc/$id/comm" 2>/dev/null || echo ended), id $id" ;;
  esac
  command=$(change_of_owner "$1" "$2")
  die "port $3 of $1 is taken by another process ($holder); if that is this node, stop its service or run 'kill $id'" \
    "(mqshutdown would end each node of its kind on this host)${command:+, wait for its end, and then run: $command}"
}

overridden=
if [ -n "$empty_group" ]; then
  overridden=$(empty_master)
  [ -n "$overridden" ] || die "--start-empty: none of these nodes is a master of $empty_group with slaves"
fi

while read -r name launcher conf port; do
  is_wanted "$name" || continue
  ! is_left_out "$conf" || continue
  # A master that waits begins again with the override.
  if [ "$name" = "$overridden" ] && ! listens "$port"; then
    if [ "$systemd" = yes ]; then sh "$here/stop.sh" "$name"; else sh "$here/stop.sh" --no-systemd "$name"; fi >/dev/null
  fi
  if is_up "$name" "$conf"; then
    report "$conf" "$name runs already"
    continue
  fi
  ! listens "$port" || refuse_port "$name" "$conf" "$port"
  # A broker that ends closes its port before its store, and Apache's brokers recover a store before they lock it.
  store=$(sed -n 's/^storePathRootDir=//p' "$etc/$conf" 2>/dev/null) || true
  if [ -f "$store/lock" ] && find /proc/[0-9]*/fd -lname "$(readlink -f "$store")/lock" 2>/dev/null | grep -q .; then
    die "another process still has the store of $name open; wait until it has ended"
  fi
  launch "$name" "$launcher" "$conf"
  if [ "$launcher" = mqproxy ]; then
    echo "$name is started, and listens on $port as soon as the cluster has a master"
    continue
  fi
  await "$name" "$conf" "$port"
  if listens "$port"; then echo "$name listens on $port"; else report "$conf" "$name is starting"; fi
done <"$here/nodes.txt"
exit "$status"
