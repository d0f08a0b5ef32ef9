#!/bin/sh
# Gives each broker the topics, groups and users of this script's last lines, with mqadmin. It may run again at any time.
# It reads each broker's tables, changes only what differs from a declared value, and deletes no topic or group.
# topics.yml lists the same, but this script doesn't read it.
# With SETUP_KEEPS_RIGHTS=yes it removes no user and no permission, because the services that run may still need them.
# mqadmin reports a failure only in its text, so each step counts the brokers that confirm it.
# shellcheck disable=SC2317 # A cluster may need only some of the functions.
set -eu

# The functions of admin.sh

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
trap 'stop_admin; rm -rf "$work"' EXIT
# The first process of a container would ignore these signals, and any other would leave the secrets in its folder.
trap 'exit 130' HUP INT PIPE TERM
export JAVA_OPT="-XX:TieredStopAtLevel=1 -Duser.home=$work"
# shellcheck source=/dev/null
[ ! -r "$here/tls.sh" ] || . "$here/tls.sh"
# After a rotation of the nodes' secret, a broker may know only the former account.
accounts=none
if [ -n "${ROCKETMQ_NODES_SECRET:-}" ]; then
  accounts=current
  write_home "$work/current"
  if [ -n "${ROCKETMQ_FORMER_NODES_SECRET:-}" ]; then
    accounts="current former"
    ROCKETMQ_NODES_KEY=$ROCKETMQ_FORMER_NODES_KEY ROCKETMQ_NODES_SECRET=$ROCKETMQ_FORMER_NODES_SECRET \
      sh -c '. "$1" && write_home "$2"' sh "$here/access.sh" "$work/former"
  fi
fi
# RocketMQ 4 stores neither the kind of a topic nor the order of a group.
if ls "$ROCKETMQ_HOME"/lib/rocketmq-common-4.* >/dev/null 2>&1; then is_5=; else is_5=yes; fi
# A slave of these releases loses its topics when its master has one with an attribute.
if ls "$ROCKETMQ_HOME"/lib/rocketmq-common-5.3.[23].jar >/dev/null 2>&1; then fails_to_copy=yes; else fails_to_copy=; fi
# Resources contain stars.
set -f
touch "$work/topic" "$work/group" "$work/users" "$work/policies"

# admin COUNT COMMAND OPTION...: whether so many brokers confirm the command.
# mqadmin waits only a few seconds for a node, which is too short while nodes start on a busy machine. Each command is safe to repeat.
admin() {
  for attempt in 1 2 3 4; do
    for account in $accounts; do
      ! call "$@" || return 0
      ! grep -qE 'Remoting(Timeout|Connect|SendRequest)Exception' "$work/out" || break
    done
    grep -qE 'Remoting(Timeout|Connect|SendRequest)Exception' "$work/out" || return 1
    echo "a node didn't answer attempt $attempt of $2"
    [ "$attempt" = 4 ] || sleep 5
  done
  return 1
}

call() {
  count=$1 command=$2 home=$work/$account
  shift 2
  [ "$account" != none ] || home=$ROCKETMQ_HOME
  ask "$home" "$command" -n "$servers" "$@"
  [ "$(grep -cE ' success|^#[A-Z]|^brokerName ' "$work/out")" -ge "$count" ]
}

# list COMMAND: writes the table of each broker to the file COMMAND-BROKER.
list() {
  for broker in $brokers; do
    admin 1 "$1" -b "$broker" || true
    mv "$work/out" "$work/$1-$broker"
  done
}

# fail REASON [OUTPUT]
fail() {
  echo "setup.sh: $1" >&2
  # The list of users has their secrets.
  grep -svE '^[[:space:]]+(at |\.\.\.)| (Normal|Super) ' "${2:-$work/out}" | tail -n 10 >&2
  exit 1
}

# await_cluster NAME_SERVERS CLUSTERS GROUP=NODES...: waits for each group with its master.
await_cluster() {
  servers=$1 clusters=$2 account=${accounts%% *} end=$(($(date +%s) + ${SETUP_SECONDS:-600}))
  shift 2
  start_admin
  while :; do
    call 1 clusterList || true
    awk -v clusters=" $clusters " 'index(clusters, " " $1 " ") && $3 ~ /^[0-9]+$/ { print $2, $3, $4 }' "$work/out" | sort -u >"$work/nodes"
    absent=$(for one; do
      awk -v one="$one" 'BEGIN { split(one, wanted, "=") } $1 == wanted[1] { nodes += !seen[$3]++; masters += $2 == 0 }
        END { if (nodes < wanted[2] || !masters) printf " %s", wanted[1] }' "$work/nodes"
    done)
    [ -n "$absent" ] || break
    [ "$(date +%s)" -lt "$end" ] || fail "the name servers $servers don't list all nodes and a master of$absent in $clusters"
    echo "waiting for the nodes and the master of$absent"
    sleep 3
  done
  brokers=$(awk '{ print $3 }' "$work/nodes" | sort -u)
  masters=$(awk '$2 == 0 { print $3 }' "$work/nodes")
  copies=$(awk '$2 != 0 { print $3 }' "$work/nodes")
}

# declare_field KIND NAME WHEN FIELD VALUE: WHEN is always, new (only for a new one) or default (when no broker has a value).
declare_field() { [ -z "$5" ] || printf '%s\t%s\t%s\t%s\n' "$2" "$4" "$5" "$3" >>"$work/$1"; }

# declare_attributes KIND NAME WHEN +KEY=VALUE,...
declare_attributes() {
  rest=${4:+$4,}
  while [ -n "$rest" ]; do
    pair=${rest%%,*} rest=${rest#*,}
    declare_field "$1" "$2" "$3" "${pair%%=*}" "${pair#*=}"
  done
}

# topic NAME QUEUES DEFAULT_QUEUES PERMISSION ATTRIBUTES FIXED_ATTRIBUTES: an empty value leaves the broker's own.
topic() {
  declare_field topic "$1" default topicName "\"$1\""
  declare_field topic "$1" default writeQueueNums "$3"
  declare_field topic "$1" default perm 6
  declare_field topic "$1" always writeQueueNums "$2"
  declare_field topic "$1" always perm "$4"
  declare_attributes topic "$1" always "$5"
  declare_attributes topic "$1" new "$6"
}

# group NAME ORDERED RETRIES CONSUMES ATTRIBUTES: an empty value leaves the broker's own.
group() {
  declare_field group "$1" default groupName "\"$1\""
  declare_field group "$1" default consumeFromMinEnable true
  declare_field group "$1" default consumeBroadcastEnable true
  declare_field group "$1" always consumeMessageOrderly "${is_5:+$2}"
  declare_field group "$1" always retryMaxTimes "$3"
  declare_field group "$1" always consumeEnable "$4"
  declare_attributes group "$1" always "$5"
}

# user NAME TYPE SECRET
user() { printf '%s %s %s\n' "$1" "$2" "$3" >>"$work/users"; }

# allow USER ACTIONS RESOURCES [Allow|Deny ADDRESSES]
allow() { printf 'User:%s %s %s %s %s\n' "$1" "$2" "$3" "${4:-Allow}" "${5:-}" >>"$work/policies"; }

# read_table topic|group BROKER: writes the rows NAME FIELD VALUE to the file KIND-BROKER. A value is JSON, except that of +ATTRIBUTE.
read_table() {
  if [ "$1" = topic ]; then set -- "$@" -t topic; else set -- "$@" -g subscriptionGroup; fi
  rm -f "$work/$4.json"
  { admin 1 exportMetadata -b "$2" -f "$work" "$3" && grep -q 'Table"' "$work/$4.json"; } || fail "the ${1}s of $2 can't be read"
  awk 'function inner(text) { return substr(text, 2, length(text) - 2) }
    function row(  n, i, pairs, pair) {
      if (key != "\"attributes\"") print name "\t" inner(key) "\t" value
      else if (value ~ /^[{]"/) {
        n = split(inner(inner(value)), pairs, "\",\"")
        for (i = 1; i <= n; i++) { split(pairs[i], pair, "\":\""); print name "\t+" pair[1] "\t" pair[2] }
      }
      key = value = ""
    }
    function token(text) {
      if (text == "}" || text == "]") depth--
      if (!table || depth < 3 || (depth == 3 && text == ",")) { if (key != "") row() }
      else if (key == "") key = text
      else if (depth > 3 || text != ":") value = value text
      if (depth == 1 && text ~ /^"/) table = text ~ /^"(topicConfig|subscriptionGroup)Table"$/
      if (depth == 2 && text ~ /^"/) name = inner(text)
      if (text == "{" || text == "[") depth++
    }
    BEGIN { RS = "\"" }
    quoted && match($0, /\\+$/) && RLENGTH % 2 { string = string $0 "\""; next }
    quoted { token("\"" string $0 "\""); quoted = 0; next }
    { gsub(/[ \t\r\n]/, ""); for (i = 1; i <= length($0); i++) token(substr($0, i, 1)); quoted = 1; string = "" }
  ' "$work/$4.json" >"$work/$1-$2"
}

# differences KIND BROKER: writes what the broker needs to the file changes, as options of mqadmin, and to list.json.
# A broker that lacks a topic or group starts from the settings of another master.
differences() {
  stores=$is_5
  [ "$1" = group ] || [ -z "$copies" ] || [ -z "$fails_to_copy" ] || stores=
  awk -F '\t' -v kind="$1" -v stores="$stores" -v json="$work/list.json" '
    function option(flag, field) { return field in v ? " " flag " " v[field] : "" }
    function plan(name,  isnew, changed, n, i, parts, field, value, put, text, attributes, signed) {
      split("", v); split("", put)
      changed = isnew = !(("own", name) in fields)
      n = split(fields[isnew ? "model" : "own", name], parts, " ")
      for (i = 1; i <= n; i++) {
        value = values[isnew ? "model" : "own", name, parts[i]]
        if (parts[i] !~ /^[+]/) v[parts[i]] = value
        else if (isnew && stores) put[parts[i]] = value
      }
      # This flag says that a drain has taken the write permission.
      if (isnew && int(v["topicSysFlag"] / 65536) % 2) { v["topicSysFlag"] -= 65536; if (v["perm"] % 4 < 2) v["perm"] += 2 }
      # The next flag says the same of a restart. Some releases drop the flag in a change, so a changed topic is reopened.
      if (int(v["topicSysFlag"] / 131072) % 2) { v["topicSysFlag"] -= 131072; if (v["perm"] % 4 < 2) v["perm"] += 2 }
      if (v["topicSysFlag"] == "") delete v["topicSysFlag"]
      for (i = 1; i <= rows[name]; i++) {
        split(declared[name, i], parts, "\t"); field = parts[2]; value = parts[3]
        if (parts[4] == "default") { if (!(field in v)) v[field] = value }
        else if (field ~ /^[+]/) {
          text = ("own", name, field) in values ? values["own", name, field] : field == "+message.type" ? "NORMAL" : ""
          if (stores && (isnew || (parts[4] == "always" && text != value))) { put[field] = value; changed = 1 }
        } else {
          if (field == "perm") value += v[field] - v[field] % 8 + v[field] % 2
          if (v[field] "" != value "") { v[field] = value; changed = 1 }
        }
      }
      if (!changed) return
      # Consumers must still read the queues that producers no longer use.
      if (kind == "topic" && (isnew || v["readQueueNums"] + 0 < v["writeQueueNums"] + 0)) v["readQueueNums"] = v["writeQueueNums"]
      for (field in put) {
        attributes = attributes (attributes ? "," : "") "\"" field "\":\"" put[field] "\""
        signed = signed (signed ? "," : "") field "=" put[field]
      }
      text = "{\"attributes\":{" attributes "}"
      for (field in v) text = text ",\"" field "\":" v[field]
      printf "%s%s}\n", written++ ? "," : "[", text >json
      if (kind == "topic") {
        text = "-t " name option("-r", "readQueueNums") option("-w", "writeQueueNums") option("-p", "perm")
        text = text (v["order"] == "true" ? " -o true" : "") (signed ? " -a " signed : "")
      } else {
        text = "-g " name option("-s", "consumeEnable") option("-m", "consumeFromMinEnable") option("-d", "consumeBroadcastEnable")
        text = text option("-q", "retryQueueNums") option("-r", "retryMaxTimes") option("-i", "brokerId")
        text = text option("-w", "whichBrokerWhenConsumeSlowly") option("-a", "notifyConsumerIdsChangedEnable")
        if (stores) text = text option("-o", "consumeMessageOrderly") option("-p", "groupRetryPolicy")
        text = text (signed ? " --attributes " signed : "")
      }
      print (isnew ? "new " : "changed ") text
    }
    part == "declared" { if (!rows[$1]++) names[++count] = $1; declared[$1, rows[$1]] = $0; next }
    !((part, $1, $2) in values) { values[part, $1, $2] = $3; fields[part, $1] = fields[part, $1] " " $2 }
    END { for (at = 1; at <= count; at++) plan(names[at]); print "]" >json }
  ' part=declared "$work/$1" part=own "$work/$1-$2" part=model "$work/models" >"$work/changes"
}

# mqadmin exports no group of RocketMQ's own, so nothing can show that a broker has it.
unconfirmed() { grep -vE -- '-g (DEFAULT_CONSUMER|CLIENT_INNER_PRODUCER|TOOLS_CONSUMER|CID_RMQ_SYS_[^ ]*) ' "$work/changes"; }

# is_drained BROKER: whether its group has the mark of rocketmq broker drain. Such a group keeps its topics as they are.
is_drained() {
  grep -qs '^RocketAspireDrained[[:space:]]' "$work/topic-$(
    awk -v node="$1" 'NR == FNR { if ($3 == node) name = $1; next } $1 == name && $2 == 0 { print $3 }' "$work/nodes" "$work/nodes")"
}

# set_table topic|group COMMAND
set_table() {
  [ -s "$work/$1" ] || return 0
  : >"$work/models"
  for master in $masters; do
    read_table "$1" "$master"
    cat "$work/$1-$master" >>"$work/models"
  done
  for master in $masters; do
    if [ "$1" = topic ] && is_drained "$master"; then
      echo "$master is drained, so its topics stay as they are"
      continue
    fi
    differences "$1" "$master"
    [ -s "$work/changes" ] || continue
    # Releases before 5.3.1 need one command for each.
    if [ -z "$is_5" ] || ! admin 1 "${2}List" -b "$master" -f "$work/list.json"; then
      while read -r _ change; do
        # shellcheck disable=SC2086 # The line holds several options.
        admin 1 "$2" -b "$master" $change || fail "$master refuses $2 $change"
      done <"$work/changes"
    fi
    awk -v kind="$1" -v master="$master" '{ print kind, $3, "is", $1, "on", master }' "$work/changes"
    read_table "$1" "$master"
    differences "$1" "$master"
    ! unconfirmed >"$work/left" || fail "$master accepted these ${1}s, but doesn't show them" "$work/left"
  done
}

# await_copies topic|group: slaves and followers fetch the tables every few seconds, and a new master must already have them.
await_copies() {
  [ -s "$work/$1" ] || return 0
  end=$(($(date +%s) + ${SETUP_SECONDS:-600}))
  for copy in $copies; do
    [ "$1" = group ] || ! is_drained "$copy" || continue
    while read_table "$1" "$copy" && differences "$1" "$copy" && unconfirmed >"$work/left"; do
      [ "$(date +%s)" -lt "$end" ] || fail "$copy has not copied these ${1}s from its master; its broker.log has the reason" "$work/left"
      echo "waiting for $copy to copy its ${1}s"
      sleep 2
    done
  done
}

# run_steps: runs the lines BROKER COMMAND OPTION... of the file steps, and each only once when all brokers need it.
run_steps() {
  all=$(echo "$brokers" | wc -w)
  awk -v all="$all" -v clusters="$clusters" '
    { step = substr($0, length($1) + 2); if (!count[step]++) steps[++n] = step; nodes[step] = nodes[step] " " $1 }
    END {
      for (i = 1; i <= n; i++) {
        if (count[steps[i]] == all + 0 && clusters !~ / /) print all, "-c", clusters, steps[i]
        else for (j = split(nodes[steps[i]], each, " "); j; j--) print 1, "-b", each[j], steps[i]
      }
    }' "$work/steps" >"$work/merged"
  while read -r number flag target verb arguments; do
    # shellcheck disable=SC2086 # The line holds several options.
    admin "$number" "$verb" "$flag" "$target" $arguments || return 1
  done <"$work/merged"
}

# Each broker stores its own users. updateUser changes one property at a time.
plan_users() {
  list listUser
  for broker in $brokers; do
    grep -q '^#' "$work/listUser-$broker" || fail "the users of $broker can't be read" "$work/listUser-$broker"
    awk -v broker="$broker" 'NR == FNR { secret[$1] = $2; type[$1] = $3; next }
      !($1 in type) { print broker, "createUser -u", $1, "-p", $3, "-t", $2; next }
      secret[$1] "" != $3 "" { print broker, "updateUser -u", $1, "-p", $3 }
      type[$1] != $2 { print broker, "updateUser -u", $1, "-t", $2 }' "$work/listUser-$broker" "$work/users"
  done >"$work/steps"
}

set_users() {
  plan_users
  [ -s "$work/steps" ] || return 0
  awk '!seen[$4]++ { print "user", $4 }
    $2 == "updateUser" && $5 == "-p" && !replaced[$4]++ { print "replacing the secret of", $4 }' "$work/steps"
  # A broker refuses to create a user that it has got meanwhile, from its leader or from a repeated request.
  run_steps || { plan_users && run_steps; } || fail "the users are not on all brokers"
}

# Undeclared policies that deny, or that concern neither a topic nor a group, are an operator's and stay. So do undeclared addresses
# of a permission. Those of a denial would weaken it.
plan_policies() {
  list listAcl
  for broker in $brokers; do
    awk -v broker="$broker" -v keeps="${SETUP_KEEPS_RIGHTS:-}" -v kept="$work/kept" '
      function both(a, b,  n, i, parts) {
        if (a == "All" || b == "All") return "All"
        n = split(b, parts, ",")
        for (i = 1; i <= n; i++) if (!index("," a ",", "," parts[i] ",")) a = a "," parts[i]
        return a
      }
      function same(a, b,  n, i, parts) {
        n = split(a, parts, ",")
        for (i = 1; i <= n; i++) if (!index("," b ",", "," parts[i] ",")) return 0
        return length(a) == length(b)
      }
      part == "listed" {
        gsub(/, /, ","); gsub(/\[\]/, "null"); gsub(/\[|\]/, "")
        if ($2 == "Custom") { actions[$1 " " $3] = $4; from[$1 " " $3] = $5 == "null" ? "" : $5; decision[$1 " " $3] = $6 }
        next
      }
      part == "users" { if ($2 == "Normal") users["User:" $1]; next }
      {
        for (n = split($3, resources, ","); n; n--) {
          wanted[key = $1 " " resources[n]]
          agrees = key in decision && decision[key] == $4
          granted = agrees && keeps && $4 == "Allow" ? both($2, actions[key]) : $2
          sources = $5 == "" && agrees && $4 == "Allow" ? from[key] : $5
          if (granted != $2) print key >>kept
          if (agrees && same(granted, actions[key]) && same(sources, from[key])) continue
          step = "updateAcl -s " $1 " -a " granted " -d " $4 (sources != "" ? " -i " sources : "")
          lacks[step] = lacks[step] "," resources[n]
        }
      }
      END {
        for (step in lacks) print broker, step, "-r", substr(lacks[step], 2)
        for (key in decision) {
          split(key, parts, " ")
          if (parts[1] in users && !(key in wanted) && decision[key] == "Allow" && parts[2] ~ /^(Topic|Group):/) {
            if (keeps) print key >>kept
            else print broker, "deleteAcl -s", parts[1], "-r", parts[2]
          }
        }
      }' part=listed "$work/listAcl-$broker" part=users "$work/users" part=declared "$work/policies"
  done >"$work/steps"
}

set_policies() {
  plan_policies
  [ -s "$work/steps" ] || return 0
  awk '!seen[$4]++ { print "policies of", $4 }' "$work/steps"
  run_steps || fail "the policies are not on all brokers"
  plan_policies
  [ ! -s "$work/steps" ] || fail "the brokers accepted these policies, but don't show them" "$work/steps"
}

# Whether no broker signs with an earlier account of the nodes. Without a rotation, a broker that hides its account counts as current.
nodes_are_current() {
  list getBrokerConfig
  for broker in $brokers; do
    signs=$(grep '^innerClientAuthenticationCredentials .*accessKey' "$work/getBrokerConfig-$broker" || true)
    case $signs in
      *"\"$ROCKETMQ_NODES_KEY\""*) continue ;;
      '')
        [ "$accounts" != current ] || continue
        echo "$broker doesn't show its account; when all nodes have restarted, run this again without ROCKETMQ_FORMER_NODES_SECRET"
        ;;
      *) echo "$broker still signs with the former account of the nodes, which therefore stays; restart the nodes, and run this again" ;;
    esac
    return 1
  done
}

# remove_users PREFIXES: removes the accounts of services that are no longer declared, and the nodes' accounts of earlier secrets.
remove_users() {
  for broker in $brokers; do
    awk -v broker="$broker" -v nodes="$ROCKETMQ_NODES_KEY" -v generated="^($1)" 'part == "declared" { wanted[$1]; next }
      $1 ~ generated && $1 != nodes && !($1 in wanted) { print broker, "deleteUser -u", $1 }
    ' part=declared "$work/users" part=listed "$work/listUser-$broker"
  done >"$work/others"
  if [ -n "${SETUP_KEEPS_RIGHTS:-}" ]; then
    cat "$work/others" >>"$work/kept"
    [ ! -s "$work/kept" ] || echo 'old rights stay until the services are replaced'
    return 0
  fi
  if grep -q ' nodes-' "$work/others" && ! nodes_are_current; then
    grep -v ' nodes-' "$work/others" >"$work/steps" || true
  else
    cp "$work/others" "$work/steps"
  fi
  run_steps || fail "a user that is no longer declared is still on a broker"
  awk '{ print "user", $4, "is removed from", $1 }' "$work/steps"
}

# Without these settings a broker acknowledges the messages of Lite topics and never delivers them. It may still run with an earlier file.
check_lite() {
  grep -q '[+]message[.]type[[:space:]]LITE[[:space:]]' "$work/topic" || return 0
  list getBrokerConfig
  for broker in $brokers; do
    grep -q '^brokerName ' "$work/getBrokerConfig-$broker" || fail "the settings of $broker can't be read" "$work/getBrokerConfig-$broker"
    for setting in enableLmq enableMultiDispatch; do
      grep -q "^$setting *= *true" "$work/getBrokerConfig-$broker" || fail "$broker lacks $setting=true, which Lite topics need. \
Restart it with the published files, and run this again. With enableLmq it reads its offsets from config/lmqConsumerOffset.json; \
the published start script copies consumerOffset.json to that name when that file is missing" /dev/null
    done
  done
}

# set_up [PREFIXES]: a cluster with users has the beginnings of the names that a publish generates, with | between them.
set_up() {
  if [ -n "${1:-}" ]; then
    [ "$accounts" = current ] || user "$ROCKETMQ_NODES_KEY" Super "$ROCKETMQ_NODES_SECRET"
    echo 'comparing the users and their permissions'
    set_users
    set_policies
  fi
  [ -z "$copies" ] || [ -z "$fails_to_copy" ] || awk -F '\t' '$2 ~ /^[+]/ && $3 != "NORMAL" {
    print "this release can\047t copy " $2 "=" $3 ", so " $1 " lacks it; proxies need enableTopicMessageTypeCheck=false" }' "$work/topic"
  echo 'comparing the topics and groups'
  check_lite
  set_table topic updateTopic
  set_table group updateSubGroup
  [ -z "${1:-}" ] || remove_users "$1"
  [ -z "$copies" ] || echo 'comparing the replicas'
  await_copies topic
  await_copies group
  echo 'the cluster is set up'
}
