# shellcheck shell=bash disable=SC2154
# The steps of rocketmq recover on one node's files. The tool sends this text with each call, so a survivor needs no new installation.
# It first sets these variables:
#   store    the node's storePathRootDir
#   logs     the folders of its log
#   extras   its files outside of these folders
#   foreign  the folders of the machine's other nodes
#   prefix   the PREFIX of install.sh
#   run      the name of this recovery
# No broker starts while the store has the file "recovering". Its line tells how far a recovery has come:
#   held         the store is unchanged
#   moving RUN   the store is on its way to the folder replaced-RUN
#   copying RUN  the store has only what that recovery has copied
# The file "unchecked" stays until a repair of the queues is known to have lost nothing. Its line has the name of that recovery, the
# former end of the log, and the sum of the log's last file up to there.
set -euo pipefail
shopt -s nullglob dotglob
export LC_ALL=C
umask 022
marker=$store/recovering

fail() {
  echo "$*" >&2
  exit 2
}

has_gnu_tar() {
  [[ $(tar --version 2>/dev/null) = *GNU* ]]
}

# Old releases of sync take no file.
flush() {
  sync "$@" 2>/dev/null || sync
}

read_marker() {
  stage=none marked_run=
  [ ! -f "$marker" ] || read -r stage marked_run <"$marker" || stage=held
  # A copy has a folder in the place of the lock, so this store has run, or was filled by hand.
  [ "$stage" != copying ] || [ ! -f "$store/lock" ] || stage=held
}

write_marker() {
  echo "$*" >"$marker.new"
  flush "$marker.new"
  mv "$marker.new" "$marker"
  flush "$store"
}

# Whether a process of this machine or container has the store open.
is_open() {
  [ -f "$store/lock" ] || return 1
  local descriptor
  for descriptor in /proc/[0-9]*/fd/*; do
    [ ! "$descriptor" -ef "$store/lock" ] || return 0
  done
  return 1
}

# is_inside PATH FOLDER
is_inside() {
  [[ $1/ = "$2"/* ]]
}

# Prints the entries of the store that belong to this node's present data.
entries() {
  local entry other
  for entry in "$store"/*; do
    case ${entry##*/} in recovering* | *replaced-* | lost+found | start-empty) continue ;; esac
    for other in ${foreign[@]+"${foreign[@]}"}; do
      ! is_inside "$other" "$entry" || continue 2
    done
    echo "$entry"
  done
}

holds_log() {
  local log
  for log in "${logs[@]}"; do
    ! is_inside "$log" "$1" || return 0
  done
  return 1
}

# Whether an entry of the store leads to the log's own disk, and so must stay.
is_log_disk() {
  holds_log "$1" || return 1
  [ -L "$1" ] || [ "$(stat -c %d "$1")" != "$(stat -c %d "$store")" ] || grep -qsF " $1 " /proc/mounts
}

# Prints the names of what a broker derives from its log: queues, index and timers.
derived() {
  local entry
  entries | while read -r entry; do
    case ${entry##*/} in config | lock | abort | unchecked) continue ;; esac
    holds_log "$entry" || echo "${entry##*/}"
  done
}

log_files() {
  [ ! -d "$1" ] || find "$1/" -maxdepth 1 -type f -name '[0-9]???????????????????' "${@:2}"
}

# disk_of FOLDER: prints the used and the free KB, and the name of the file system on which the folder is or would be.
disk_of() {
  local folder=$1
  while [ ! -d "$folder" ]; do folder=$(dirname -- "$folder"); done
  df -Pk "$folder/" | awk 'NR == 2 { print $3, $4, $1 }'
}

inspect() {
  local index name
  read_marker
  echo "stage $stage"
  echo "now $(date +%s)"
  echo "disk store $(disk_of "$store")"
  for index in "${!logs[@]}"; do
    echo "disk $index $(disk_of "${logs[index]}")"
    log_files "${logs[index]}" -exec stat -c "log $index %s %Y %n" {} +
  done
  [ -d "$store" ] || return 0
  # The files of a running broker come and go.
  { derived && echo config; } | while read -r name; do du -skL "$store/$name" 2>/dev/null || true; done |
    awk '{ sum += $1 } END { printf "other %.0f\n", sum }'
  [ ! -d "$store/config" ] || echo tables
  ! is_open || echo open
  [ ! -f "$store/unchecked" ] || echo unchecked
  for name in "$store"/consumequeue/*/*; do
    [[ $name = */%LMQ%* ]] || echo "queue ${name#"$store"/consumequeue/}"
  done
}

# count_written FILE POSITION: the number of bytes from that position on that aren't zero.
count_written() {
  tail -c "+$(($2 + 1))" "$1" | tr -d '\0' | wc -c
}

demand_closed() {
  ! is_open || fail "a process still has $store open; if you have started this node by hand, stop it"
}

# Only one step at a time changes a store, and a step of a killed command may still run.
lock_store() {
  mkdir -p "$store"
  command -v flock >/dev/null || return 0
  exec 9<"$store"
  for _ in {1..30}; do
    ! flock -n 9 || return 0
    sleep 1
  done
  fail "another recovery is writing to $store; wait for its end, or end its process on that machine"
}

continue_copy() {
  lock_store
  read_marker
  [ "$stage $marked_run" = "copying $run" ] || fail "another recovery has taken over $store"
}

hold() {
  lock_store
  [ -f "$marker" ] || write_marker held
}

release() {
  lock_store
  read_marker
  [ "$stage" != held ] || rm "$marker"
}

# move_into FOLDER: moves the paths of the input.
move_into() {
  local path
  while read -r path; do
    mkdir -p "$1"
    mv "$path" "$1/"
  done
  [ ! -d "$1" ] || echo "$1"
}

movable_entries() {
  local entry
  entries | while read -r entry; do
    is_log_disk "$entry" || echo "$entry"
  done
  for entry in ${extras[@]+"${extras[@]}"}; do
    [ ! -e "$entry" ] || echo "$entry"
  done
}

# A broker refuses a folder inside that of its log, so a log on its own disk goes beside its folder.
demand_place_beside_log() {
  local log
  for log in "${logs[@]}"; do
    [ -z "$(log_files "$log")" ] || [ "$(stat -c %d "$log/")" = "$(stat -c %d "$log/..")" ] ||
      fail "$log is a disk of its own, so its files can't be set aside beside it; move them to a place with enough room"
  done
}

set_aside() {
  local log
  demand_place_beside_log
  write_marker moving "$1"
  movable_entries | move_into "$store/replaced-$1"
  for log in "${logs[@]}"; do
    [ ! -d "$log" ] || log_files "$log" | move_into "$(readlink -f "$log").replaced-$1"
  done
}

remove_partial_copy() {
  local path
  for path in "${logs[@]}"; do log_files "$path" -exec rm {} +; done
  movable_entries | while read -r path; do rm -r "$path"; done
}

# Empties the store, and prints the folders that have its former files.
begin() {
  lock_store
  demand_closed
  read_marker
  case $stage in
    copying) remove_partial_copy ;;
    moving) set_aside "$marked_run" ;;
    *) set_aside "$run" ;;
  esac
  write_marker copying "$run"
  rm -f "$store/start-empty"
  # A broker can't open this lock, so it also fails under a start script that doesn't know the marker.
  mkdir "$store/lock"
}

# pack FOLDER NAME...: GNU's tar ends with 1 when a file has changed meanwhile, as the last file of a running master does.
pack() {
  if has_gnu_tar; then
    tar -C "$1" -chS -b 128 -f - -- "${@:2}" || [ $? = 1 ]
  else
    tar -C "$1" -chf - -- "${@:2}"
  fi
}

send_derived() {
  local names
  mapfile -t names < <(derived)
  pack "$store" "${names[@]}"
}

# send_tables [OPTION...]: a broker replaces its tables every few seconds, so only an archive of unchanged files counts.
send_tables() {
  archive=$(mktemp)
  trap 'rm -f "$archive"' EXIT
  for _ in {1..20}; do
    if tar -C "$store" "$@" -chf "$archive" config; then
      cat "$archive"
      return
    fi
    sleep 0.3
  done
  fail "the tables in $store/config can't be read"
}

# unpack FOLDER
unpack() {
  local options=(-xo)
  mkdir -p "$1"
  ! has_gnu_tar || options+=(-b 128 -B)
  tar -C "$1" "${options[@]}" -f -
  # The sender pads its archive.
  cat >/dev/null
}

# receive FOLDER
receive() {
  continue_copy
  unpack "$1"
}

# cut_log FILE BYTES: removes what the master has written during the copy, where the copy may have half a record.
cut_log() {
  local size
  continue_copy
  size=$(stat -c %s "$1")
  truncate -s "$2" "$1"
  truncate -s "$size" "$1"
}

# show FILE...: prints one line for each file, with its content in Base64 behind a colon.
show() {
  local file
  for file; do
    printf :
    [ ! -f "$file" ] || base64 "$file" | tr -d '\n'
    echo
  done
}

# rewrite FILE: keeps the file's time, by which a start script chooses between two files of offsets.
rewrite() {
  continue_copy
  cat >"$1.new"
  touch -r "$1" "$1.new"
  mv "$1.new" "$1"
}

# Gives the paths of the input to the user of the nodes. In a container, that user runs this script.
give_to_node() {
  local user path
  user=$(cat "$prefix/usr/local/lib/rocketmq/user.txt" 2>/dev/null || true)
  while read -r path; do
    [ -z "$user" ] || [ "$(id -u)" != 0 ] || [ ! -e "$path" ] || chown -R "$user:" "$path"
  done
}

# send_queues TOPIC/ID...: those that the store has. The checkpoint keeps the archive from being empty.
send_queues() {
  local queue names=(checkpoint)
  for queue; do
    [ ! -d "$store/consumequeue/$queue" ] || names+=("consumequeue/$queue")
  done
  pack "$store" "${names[@]}"
}

receive_queues() {
  lock_store
  rm -rf "$store/recovering-queues"
  unpack "$store/recovering-queues"
}

# replace_queues TOPIC/ID...
replace_queues() {
  local queue path received=$store/recovering-queues
  lock_store
  demand_closed
  flush -f "$received"
  for queue; do
    path=consumequeue/$queue
    [ ! -d "$store/$path" ] || echo "$store/$path" | move_into "$store/replaced-$run/${path%/*}"
    [ ! -d "$received/$path" ] || echo "$received/$path" | move_into "$store/${path%/*}"
  done
  rm -r "$received"
  echo "$store/" | give_to_node
}

# log_sum END: the sum of the log's file that has the byte before END, up to that byte.
log_sum() {
  local log size file bytes
  for log in "${logs[@]}"; do log_files "$log" -exec stat -c '%s %n' {} +; done | while read -r size file; do
    bytes=$(($1 - 10#${file##*/}))
    ((bytes <= 0 || bytes > size)) || head -c "$bytes" "$file"
  done | cksum
}

# kept_log FOLDER RUN
kept_log() {
  echo "$(readlink -f "$1").replaced-$2-kept"
}

# keep_log END: a starting broker deletes all files behind a damaged record, so each file gets a second name.
keep_log() {
  local log file kept sum
  for log in "${logs[@]}"; do
    [ -d "$log" ] || continue
    kept=$(kept_log "$log" "$run")
    mkdir "$kept"
    log_files "$log" | while read -r file; do ln "$file" "$kept/"; done
    flush "$kept"
  done
  sum=$(log_sum "$1")
  echo "$run $1 $sum" >"$marker.new"
  flush "$marker.new"
  mv "$marker.new" "$store/unchecked"
}

read_unchecked() {
  read -r marked_run former_end former_sum <"$store/unchecked"
}

mark_aborted() {
  touch "$store/abort"
  echo "$store/abort" | give_to_node
}

# drop_derived END PATH...: sets these parts of the store aside, and prints where. Without its checkpoint, a broker that finds the file
# "abort" reads its whole log at its start, so these two come first.
drop_derived() {
  local path aside=$store/replaced-$run
  lock_store
  demand_closed
  [ ! -f "$store/unchecked" ] || fail "another recovery is repairing $store"
  keep_log "$1"
  mark_aborted
  for path in checkpoint "${@:2}"; do
    [ ! -e "$store/$path" ] || echo "$store/$path" | move_into "$aside/$(dirname -- "$path")" >/dev/null
  done
  flush -f "$store"
  echo "$aside"
}

# find_cut END: prints where the former files are if the log, which now ends there, has lost a part. A master may have filled the gap.
find_cut() {
  local log
  read_unchecked
  [ "$1" -lt "$former_end" ] || [ "$(log_sum "$former_end")" != "$former_sum" ] || return 0
  for log in "${logs[@]}"; do
    [ ! -d "$log" ] || echo "kept $(kept_log "$log" "$marked_run")"
  done
}

# first_entry FILE START: prints the place in a queue's file of the first entry whose message is at START of the log or later.
# An entry has 8 bytes for that position, 4 for the size, and 8 for the tag.
first_entry() {
  awk -v start="x$(printf %016x "$2")" '
    { position = "x" $2 $3 $4 $5 $6 $7 $8 $9; size = "x" $10 $11 $12 $13 }
    NF == 21 && position >= start && size != "x00000000" && size != "x7fffffff" { print $1 + 0; exit }
  ' < <(od -Ad -tx1 -w20 "$1")
}

# entry_at FILE PLACE
entry_at() {
  [ ! -f "$1" ] || od -An -tx1 -j "$2" -N 12 "$1"
}

# changed_queues START: prints the dropped queues whose first message has lost its offset. The later ones follow it in both queues.
changed_queues() {
  local former folder queue
  read_unchecked
  former=$store/replaced-$marked_run/consumequeue
  for folder in "$former"/*/*; do
    queue=${folder#"$former"/}
    has_same_start "$folder" "$store/consumequeue/$queue" "$1" || echo "changed $queue"
  done
}

# has_same_start FORMER NEW START
has_same_start() {
  local file place
  for file in "$1"/*; do
    place=$(first_entry "$file" "$3")
    [ -n "$place" ] || continue
    [ "$(entry_at "$file" "$place")" = "$(entry_at "$2/${file##*/}" "$place")" ] || return 1
    break
  done
}

# put_back_queues TOPIC/ID...: the broker reads its whole log again, and so adds the messages that these queues have got meanwhile.
put_back_queues() {
  local queue
  lock_store
  demand_closed
  read_unchecked
  mark_aborted
  rm -f "$store/checkpoint"
  for queue; do
    rm -rf "$store/consumequeue/$queue"
    echo "$store/replaced-$marked_run/consumequeue/$queue" | move_into "$store/consumequeue/${queue%/*}"
    echo "$store/consumequeue/${queue%/*}" | give_to_node
  done
  flush -f "$store"
}

accept_repair() {
  local log
  lock_store
  read_unchecked
  for log in "${logs[@]}"; do
    [ ! -d "$log" ] || rm -rf "$(kept_log "$log" "$marked_run")"
  done
  rm "$store/unchecked"
}

# end_output MARKER: kubectl can drop the output that is on its way when a command ends, so a step waits until the tool has read it.
end_output() {
  printf %s "$1"
  cat >/dev/null
}

# finish clean|unclean
finish() {
  local log
  continue_copy
  # With this file, a broker adds the records that its queues lack. Apache's also drops its newest index of keys then.
  [ "$1" = clean ] || touch "$store/abort"
  printf '%s/\n' "$store" "${logs[@]}" | give_to_node
  for log in "$store" "${logs[@]}"; do
    [ ! -d "$log" ] || flush -f "$log"
  done
  rmdir "$store/lock"
  rm "$marker"
  flush "$store"
}
