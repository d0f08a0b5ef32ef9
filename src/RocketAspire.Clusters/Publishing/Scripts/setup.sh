#!/bin/sh
# Creates the topics, groups and users of its last lines with mqadmin. It may run again at any time, and deletes no topic or group.
# topics.yml lists the same, but this script doesn't read it.
# mqadmin ends with code 0 also after a failure, so each step counts the brokers that confirm it.
# shellcheck disable=SC2317 # A cluster may need only some of the functions.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
for file in "${PREFIX:-}/etc/rocketmq/rocketmq.env" "${PREFIX:-}/etc/rocketmq/secrets.env" "$here/secrets.env"; do
  # shellcheck source=/dev/null
  [ ! -r "$file" ] || . "$file"
done
export ROCKETMQ_HOME
[ -z "${JAVA_HOME:-}" ] || export JAVA_HOME PATH="$JAVA_HOME/bin:$PATH"
# shellcheck source=/dev/null
. "$here/access.sh"
work=$(mktemp -d)
trap 'wait; rm -rf "$work"' EXIT
JAVA_OPT="-XX:TieredStopAtLevel=1 -Duser.home=$work"
if [ -n "${ROCKETMQ_NODES_SECRET:-}" ]; then
  write_home "$work"
  JAVA_OPT="$JAVA_OPT -Drocketmq.home.dir=$work"
fi
export JAVA_OPT
# RocketMQ 4 stores neither the kind of a topic nor the order of a group.
if ls "$ROCKETMQ_HOME"/lib/rocketmq-common-4.* >/dev/null 2>&1; then is_5=; else is_5=yes; fi

# admin COUNT COMMAND OPTION...: whether so many brokers confirm the command.
# mqadmin waits only a few seconds for a node, which is too short while nodes start on a busy machine. Each command is safe to repeat.
admin() {
  for attempt in 1 2 3 4; do
    ! call "$@" || return 0
    grep -qE 'Remoting(Timeout|Connect|SendRequest)Exception' "$work/out" || return 1
    echo "a node didn't answer attempt $attempt of $2"
  done
  return 1
}

# The JVM idles for 3 s after its work, so this returns at the last confirmation, or at the head of a table. At most three JVMs live.
call() {
  count=$1 command=$2
  shift 2
  [ -z "${third:-}" ] || wait "$third" 2>/dev/null || true
  rm -f "$work/out"
  : >"$work/out"
  sh "$ROCKETMQ_HOME/bin/mqadmin" "$command" -n "$servers" "$@" >>"$work/out" 2>&1 &
  third=${second:-}
  second=${first:-}
  first=$!
  while [ "$(grep -cE ' success|^#' "$work/out")" -lt "$count" ] && kill -0 "$first" 2>/dev/null; do sleep 0.1; done
  [ "$(grep -c ' success' "$work/out")" -ge "$count" ]
}

# show COMMAND OPTION...: waits for the whole output.
show() {
  call 1 "$@" || true
  wait
}

# list COMMAND: writes the table of each broker to the file COMMAND-BROKER, once.
list() {
  for broker in $brokers; do
    [ ! -f "$work/$1-$broker" ] || return 0
    admin 1 "$1" -b "$broker" || true
    mv "$work/out" "$work/$1-$broker"
  done
  wait
}

# fail REASON [OUTPUT]
fail() {
  echo "setup.sh: $1" >&2
  # The list of users has their secrets.
  grep -vE '^[[:space:]]+(at |\.\.\.)| (Normal|Super) ' "${2:-$work/out}" | tail -n 10 >&2
  exit 1
}

# await_cluster CLUSTER NAME_SERVERS BROKERS MASTERS
await_cluster() {
  cluster=$1 servers=$2 all=$3 masters=$4
  end=$(($(date +%s) + ${SETUP_SECONDS:-600}))
  while :; do
    show clusterList
    brokers=$(awk -v cluster="$cluster" '$1 == cluster { print $4 }' "$work/out" | sort -u)
    copies=$(awk -v cluster="$cluster" '$1 == cluster && $3 != 0 { print $4 }' "$work/out")
    leaders=$(awk -v cluster="$cluster" '$1 == cluster && $3 == 0 { print $4 }' "$work/out")
    [ "$(echo "$brokers" | wc -w)" -lt "$all" ] || [ "$(echo "$leaders" | wc -w)" -lt "$masters" ] || return 0
    [ "$(date +%s)" -lt "$end" ] || fail "the name servers $servers don't list all $all brokers and $masters masters of $cluster"
    echo "waiting for $all brokers and $masters masters"
    sleep 3
  done
}

# The largest number behind a key in the last output; nothing when there is none.
largest() {
  sed -n "s/.*\"$1\": *\([0-9]*\).*/\1/p" "$work/out" | sort -n | tail -n 1
}

# is_stored TOPIC: whether a master had the topic when this script began.
is_stored() {
  if [ ! -f "$work/stored" ]; then
    for leader in $leaders; do
      admin 1 exportMetadata -b "$leader" -f "$work" -t || fail "the topics of $leader can't be read"
      cat "$work/topic.json" >>"$work/stored"
    done
  fi
  grep -qF "\"$1\"" "$work/stored"
}

# topic NAME QUEUES NEW_QUEUES PERMISSION NEW_ATTRIBUTES ATTRIBUTES: without QUEUES an existing topic keeps its own.
# Brokers refuse some attributes for an existing topic, also with the value that it has.
topic() {
  reads='' writes=$3 attributes=$5 end=$(($(date +%s) + ${SETUP_SECONDS:-600}))
  # A name server that has just started has no routes yet, so only the masters can tell that a topic is new.
  while [ -z "$reads" ] && is_stored "$1"; do
    [ "$(date +%s)" -lt "$end" ] || fail "the route of topic $1 can't be read"
    show topicRoute -t "$1"
    reads=$(largest readQueueNums) writes=${2:-$(largest writeQueueNums)} attributes=$6
    [ -n "$reads" ] || sleep 2
  done
  # Consumers must still read the queues that producers no longer use.
  [ "${reads:-0}" -ge "$writes" ] || reads=$writes
  # The installed release may differ from the one that this script was written for.
  [ -n "$is_5" ] || attributes=
  # A slave of these releases loses its topics when its master has one with an attribute.
  if [ -n "$attributes" ] && [ -n "$copies" ] && ls "$ROCKETMQ_HOME"/lib/rocketmq-common-5.3.[23].jar >/dev/null 2>&1; then
    [ "$attributes" = +message.type=NORMAL ] ||
      echo "this release can't copy $attributes, so $1 lacks it; proxies need enableTopicMessageTypeCheck=false"
    attributes=
  fi
  admin "$masters" updateTopic -c "$cluster" -t "$1" -r "$reads" -w "$writes" -p "$4" ${attributes:+-a "$attributes"} ||
    fail "topic $1 is not on all masters"
  echo "topic $1"
}

# group NAME ORDERED RETRIES CONSUMES ATTRIBUTES
group() {
  admin "$masters" updateSubGroup -c "$cluster" -g "$1" -m true -d true ${is_5:+-o "$2"} -r "$3" -s "$4" ${5:+--attributes "$5"} ||
    fail "group $1 is not on all masters"
  echo "group $1"
}

# copied -t|-g NAME...: slaves and followers fetch topics and groups every few seconds, and a new master must already have them.
copied() {
  table=$1 end=$(($(date +%s) + ${SETUP_SECONDS:-600}))
  shift
  for copy in $copies; do
    until
      rm -f "$work"/*.json
      admin 1 exportMetadata -b "$copy" -f "$work" "$table" &&
        ! for name; do grep -qsF "\"$name\"" "$work"/*.json || echo "$name"; done | grep -q .
    do
      [ "$(date +%s)" -lt "$end" ] || fail "$copy has not copied all of $* from its master; its broker.log has the reason"
      echo "waiting for $copy to copy $*"
      sleep 2
    done
  done
}

# user NAME TYPE SECRET: each broker stores its own users, and some may have this one already.
user() {
  echo "user $1"
  list listUser
  same=$(row="$1 $3 $2" awk '$1 " " $2 " " $3 == ENVIRON["row"] { print FILENAME }' "$work"/listUser-* | sort -u | wc -l)
  [ "$same" -lt "$(echo "$brokers" | wc -w)" ] || return 0
  ! admin "$all" createUser -c "$cluster" -u "$1" -p "$3" -t "$2" || return 0
  # updateUser changes one property at a time.
  if ! admin "$all" updateUser -c "$cluster" -u "$1" -p "$3"; then
    for broker in $brokers; do
      admin 1 createUser -b "$broker" -u "$1" -p "$3" -t "$2" || true
    done
    admin "$all" updateUser -c "$cluster" -u "$1" -p "$3" || fail "user $1 is not on all brokers"
  fi
  admin "$all" updateUser -c "$cluster" -u "$1" -t "$2" || fail "user $1 is not of the type $2 on all brokers"
}

# allow USER ACTIONS RESOURCES
allow() {
  admin "$all" updateAcl -c "$cluster" -s "User:$1" -a "$2" -r "$3" -d Allow || fail "the policies of $1 are not on all brokers"
}

# only_policies "User:NAME RESOURCE"...: removes the other policies of these users.
only_policies() {
  printf '%s\n' "$@" >"$work/wanted"
  list listAcl
  for broker in $brokers; do
    listed=$work/listAcl-$broker
    awk 'NR == FNR { users[$1]; next } $1 in users { print $1, $3 }' "$work/wanted" "$listed" >"$work/found"
    ! grep -qvxF -f "$work/found" "$work/wanted" || fail "$broker doesn't list all declared policies" "$listed"
    grep -vxF -f "$work/wanted" "$work/found" >"$work/others" || true
    while read -r subject resource; do
      admin 1 deleteAcl -b "$broker" -s "$subject" -r "$resource" || fail "$subject still has a policy for $resource on $broker"
    done <"$work/others"
  done
}

# only_users NAME...: removes the accounts of services that are no longer declared, and the nodes' accounts of earlier secrets.
only_users() {
  printf '%s\n' "$ROCKETMQ_NODES_KEY" "$@" >"$work/wanted"
  list listUser
  for broker in $brokers; do
    listed=$work/listUser-$broker
    grep -q "^$ROCKETMQ_NODES_KEY" "$listed" || fail "the users of $broker can't be read" "$listed"
    others=$(awk '$1 ~ /^(service|nodes)-/ { print $1 }' "$listed" | grep -vxF -f "$work/wanted" || true)
    for name in $others; do
      admin 1 deleteUser -b "$broker" -u "$name" || fail "user $name is still on $broker"
      echo "user $name is removed from $broker"
    done
  done
}
