# shellcheck shell=sh
# Decides whether a broker may start on its store. An empty master of Apache's would overwrite the topics and offsets of its slaves.
# The comments #guard.* of a broker's settings name its peers. Two files in a store count:
#   recovering    the store is a partial copy, on which no broker starts
#   start-empty   the next start doesn't ask the slaves

# has_jar PATTERN: whether the broker is Apache's, of such a release. RocketAspire's own engine recovers from its peers by itself.
has_jar() {
  # shellcheck disable=SC2086 # The shell expands the pattern.
  ls "$ROCKETMQ_HOME"/lib/rocketmq-common-$1.jar >/dev/null 2>&1
}

# guard_setting KEY [DEFAULT]
guard_setting() (
  value=$(setting_of "$guard_file" "$1")
  printf '%s\n' "${value:-${2:-}}"
)

# read_store_settings FILE USER_HOME
read_store_settings() {
  guard_file=$1
  guard_node=$(guard_setting '#guard.node' "$(guard_setting brokerName)")
  guard_advice=$(guard_setting '#guard.advice' "run rocketmq recover FOLDER $guard_node")
  guard_store=$(guard_setting storePathRootDir "$2/store")
  guard_logs=$guard_store/commitlog
  # These releases may not derive the log's folder from the store's.
  if has_jar '4.[0-8].*' || has_jar '4.9.[0-3]'; then guard_logs=$2/store/commitlog,$guard_logs; fi
  guard_logs=$(guard_setting storePathCommitLog "$guard_logs")
  # shellcheck disable=SC2034 # ask_replica reads it.
  replica_timeout_seconds=$((2 * $(guard_setting haSendHeartbeatInterval 5000) / 1000 + 5))
}

has_log() {
  printf '%s\n' "$guard_logs,$(guard_setting readOnlyCommitLogStorePaths)" | tr ',' '\n' | while read -r folder; do
    ls "$folder" 2>/dev/null
  done | grep -qxE '[0-9]{20}'
}

# A store that has run without a message has a checkpoint and no queue. One with queues and no log has lost the disk of its log.
has_run() {
  has_log && return
  [ -f "$guard_store/checkpoint" ] || return 1
  ! find "$guard_store/consumequeue/" "$guard_store/index/" -type f -name '[0-9]*[0-9]' ! -name '*.*' 2>/dev/null | grep -q .
}

is_partial() {
  [ -e "$guard_store/recovering" ]
}

# Prints why the slaves keep an empty master from starting; nothing when each confirms that it is empty.
ask_slaves() (
  silent=
  for slave in $(guard_setting '#guard.slaves'); do
    case $(log_state "${slave#*=}") in
      empty) ;;
      filled)
        echo "refused: $guard_node has an empty store, and its slave ${slave%%=*} has messages that a start would lose; $guard_advice"
        exit 0
        ;;
      *) silent="${silent:+$silent, }${slave%%=*} at ${slave#*=}" ;;
    esac
  done
  [ -n "$silent" ] || exit 0
  command -v bash >/dev/null || silent="$silent (install bash, which asks them)"
  echo "waiting: $guard_node has a new store, and starts when its slaves confirm that they are empty; no answer yet from $silent"
)

# watching COMMAND...: notes a recovery that begins during the command. The shell also obeys its signals meanwhile.
watching() {
  "$@" &
  while kill -0 $! 2>/dev/null; do
    ! is_partial || guard_is_recovered=yes
    sleep 0.1
  done
  wait $!
}

# Sets guard_verdict for a master that has come with a new store.
judge_new_master() {
  if ! has_run; then
    [ ! -e "$guard_store/start-empty" ] || return 0
    guard_is_recovered=
    guard_verdict="waiting: $guard_node has a new store, and could not ask its slaves"
    if watching ask_slaves >"$guard_state.answer"; then guard_verdict=$(cat "$guard_state.answer"); fi
    has_run || return 0
  fi
  # Only the removal of the marker tells that a copy is complete.
  guard_verdict="refused: files have arrived in the store of $guard_node while it waited; restart it when the copy is complete"
  [ -z "$guard_is_recovered" ] || guard_verdict=
}

# Sets guard_verdict for a slave.
judge_slave() {
  has_log && return
  watching seed_log "$guard_master" "$guard_store" "${guard_logs%%,*}" "$(guard_setting mappedFileSizeCommitLog 1073741824)" ||
    guard_verdict="waiting: $guard_node has a new store, and tries again to copy the oldest record of its master at $guard_master"
}

# Sets guard_verdict: empty when the broker may start; otherwise a line that begins with "waiting: " or "refused: ".
judge_store() {
  guard_verdict=
  guard_master=$(guard_setting '#guard.master')
  if is_partial; then
    refuse_partial
    return
  fi
  has_jar '*' || return 0
  if [ -n "$guard_master" ]; then
    judge_slave
  elif [ -n "$guard_is_new" ] && [ -n "$(guard_setting '#guard.slaves')" ]; then
    judge_new_master
  fi
  ! is_partial || refuse_partial
}

refuse_partial() {
  guard_is_new=yes guard_is_recovered=yes
  guard_verdict="refused: the store of $guard_node is a partial copy; unless its recovery still runs, $guard_advice"
  rm -f "$guard_store/start-empty"
}

# guard_start FILE USER_HOME STATE fail|hold: returns when the broker may start. Until then, the file STATE has the verdict.
# After a refusal it fails, or holds the broker until the reason is gone.
guard_start() {
  read_store_settings "$1" "$2"
  guard_state=$3 guard_is_new='' guard_is_recovered='' guard_told=''
  rm -f "$guard_state"
  has_run || guard_is_new=yes
  judge_store
  while [ -n "$guard_verdict" ]; do
    if [ "$guard_verdict" != "$guard_told" ]; then
      printf '%s\n' "$guard_verdict" >"$guard_state.new"
      mv "$guard_state.new" "$guard_state"
      printf '%s\n' "$guard_verdict"
      guard_told=$guard_verdict
    fi
    [ "$4 ${guard_verdict%%:*}" != 'fail refused' ] || return 1
    watching sleep 2
    judge_store
  done
  [ -z "$guard_told" ] || echo "$guard_node starts now"
  [ ! -e "$guard_store/start-empty" ] || echo "$guard_node has not asked its slaves this time, because of start-empty"
  rm -f "$guard_state" "$guard_state.answer" "$guard_store/start-empty"
}
