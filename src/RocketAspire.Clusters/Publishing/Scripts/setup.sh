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
trap 'rm -rf "$work"' EXIT
JAVA_OPT="-XX:TieredStopAtLevel=1 -Duser.home=$work"
if [ -n "${ROCKETMQ_NODES_SECRET:-}" ]; then
  write_home "$work"
  JAVA_OPT="$JAVA_OPT -Drocketmq.home.dir=$work"
fi
export JAVA_OPT
# RocketMQ 4 stores neither the kind of a topic nor the order of a group.
if ls "$ROCKETMQ_HOME"/lib/rocketmq-common-4.* >/dev/null 2>&1; then is_5=; else is_5=yes; fi

admin() {
  command=$1
  shift
  sh "$ROCKETMQ_HOME/bin/mqadmin" "$command" -n "$servers" "$@" >"$work/out" 2>&1 || true
}

# confirmed COUNT: whether so many brokers have confirmed the last command.
confirmed() {
  [ "$(grep -c ' success' "$work/out")" -ge "$1" ]
}

fail() {
  echo "setup.sh: $1" >&2
  # The list of users has their secrets.
  grep -vE '^[[:space:]]+(at |\.\.\.)| (Normal|Super) ' "$work/out" | tail -n 10 >&2
  exit 1
}

# await_cluster CLUSTER NAME_SERVERS BROKERS MASTERS
await_cluster() {
  cluster=$1 servers=$2 all=$3 masters=$4
  end=$(($(date +%s) + ${SETUP_SECONDS:-600}))
  while :; do
    admin clusterList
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
      admin exportMetadata -b "$leader" -f "$work" -t
      confirmed 1 || fail "the topics of $leader can't be read"
      cat "$work/topic.json" >>"$work/stored"
    done
  fi
  grep -qF "\"$1\"" "$work/stored"
}

# topic NAME QUEUES KIND: an empty value keeps that of an existing topic.
topic() {
  reads='' writes=$2 kind=$3 end=$(($(date +%s) + ${SETUP_SECONDS:-600}))
  # A name server that has just started has no routes yet, so only the masters can tell that a topic is new.
  while [ -z "$reads" ] && is_stored "$1"; do
    [ "$(date +%s)" -lt "$end" ] || fail "the route of topic $1 can't be read"
    admin topicRoute -t "$1"
    reads=$(largest readQueueNums) writes=${2:-$(largest writeQueueNums)}
    [ -n "$reads" ] || sleep 2
  done
  writes=${writes:-4}
  # Consumers must still read the queues that producers no longer use.
  [ "${reads:-0}" -ge "$writes" ] || reads=$writes
  [ -n "$is_5" ] || kind=
  # A slave of these releases loses its topics when its master has one with an attribute.
  if [ -n "$kind" ] && [ -n "$copies" ] && ls "$ROCKETMQ_HOME"/lib/rocketmq-common-5.3.[23].jar >/dev/null 2>&1; then
    [ "$kind" = NORMAL ] || echo "this release can't copy the kind $kind, so $1 has none; proxies need enableTopicMessageTypeCheck=false"
    kind=
  fi
  admin updateTopic -c "$cluster" -t "$1" -r "$reads" -w "$writes" ${kind:+-a "+message.type=$kind"}
  confirmed "$masters" || fail "topic $1 is not on all masters"
  echo "topic $1"
}

# group NAME ORDERED RETRIES
group() {
  admin updateSubGroup -c "$cluster" -g "$1" -m true -d true ${is_5:+-o "$2"} ${3:+-r "$3"}
  confirmed "$masters" || fail "group $1 is not on all masters"
  echo "group $1"
}

# copied -t|-g NAME...: slaves and followers fetch topics and groups every few seconds, and a new master must already have them.
copied() {
  table=$1 end=$(($(date +%s) + ${SETUP_SECONDS:-600}))
  shift
  for copy in $copies; do
    until
      rm -f "$work"/*.json
      admin exportMetadata -b "$copy" -f "$work" "$table"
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
  admin createUser -c "$cluster" -u "$1" -p "$3" -t "$2"
  ! confirmed "$all" || return 0
  # updateUser changes one property at a time.
  admin updateUser -c "$cluster" -u "$1" -p "$3"
  if ! confirmed "$all"; then
    for broker in $brokers; do
      admin createUser -b "$broker" -u "$1" -p "$3" -t "$2"
    done
    admin updateUser -c "$cluster" -u "$1" -p "$3"
    confirmed "$all" || fail "user $1 is not on all brokers"
  fi
  admin updateUser -c "$cluster" -u "$1" -t "$2"
  confirmed "$all" || fail "user $1 is not of the type $2 on all brokers"
}

# allow USER ACTIONS RESOURCES
allow() {
  admin updateAcl -c "$cluster" -s "User:$1" -a "$2" -r "$3" -d Allow
  confirmed "$all" || fail "the policies of $1 are not on all brokers"
}

# only_policies "User:NAME RESOURCE"...: removes the other policies of these users.
only_policies() {
  printf '%s\n' "$@" >"$work/wanted"
  for broker in $brokers; do
    admin listAcl -b "$broker"
    awk 'NR == FNR { users[$1]; next } $1 in users { print $1, $3 }' "$work/wanted" "$work/out" >"$work/found"
    ! grep -qvxF -f "$work/found" "$work/wanted" || fail "$broker doesn't list all declared policies"
    grep -vxF -f "$work/wanted" "$work/found" | while read -r subject resource; do
      admin deleteAcl -b "$broker" -s "$subject" -r "$resource"
      confirmed 1 || fail "$subject still has a policy for $resource on $broker"
    done
  done
}

# only_users NAME...: removes the accounts of services that are no longer declared, and the nodes' accounts of earlier secrets.
only_users() {
  printf '%s\n' "$ROCKETMQ_NODES_KEY" "$@" >"$work/wanted"
  for broker in $brokers; do
    admin listUser -b "$broker"
    grep -q "^$ROCKETMQ_NODES_KEY" "$work/out" || fail "the users of $broker can't be read"
    others=$(awk '$1 ~ /^(service|nodes)-/ { print $1 }' "$work/out" | grep -vxF -f "$work/wanted" || true)
    for name in $others; do
      admin deleteUser -b "$broker" -u "$name"
      confirmed 1 || fail "user $name is still on $broker"
      echo "user $name is removed from $broker"
    done
  done
}
