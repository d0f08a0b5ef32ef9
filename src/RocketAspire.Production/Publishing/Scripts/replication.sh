# shellcheck shell=sh
# Reads the log of another broker through its replication port, which Apache's masters and slaves serve without an account or TLS.
# The caller reports an offset of 8 bytes; 0 stands for the start of the last log file. The broker answers with frames: an offset of
# 8 bytes, a size of 4 bytes, and that much of its log. Where it has no log, it sends frames of size 0 as heartbeats.

# ask_replica HOST:PORT OFFSET COUNT...: for each count, reports the offset and prints that many bytes. A failure prints fewer.
ask_replica() (
  address=$1
  report=$(printf %016x "$2" | sed 's/../\\x&/g')
  shift 2
  # shellcheck disable=SC2016 # The inner shell expands it.
  timeout "${replica_timeout_seconds:?}" bash -c '
    exec 3<>"/dev/tcp/${1%:*}/${1##*:}" || exit
    for count in "${@:3}"; do
      printf "$2" >&3
      dd bs=1 count="$count" <&3
    done' - "$address" "$report" "$@" 2>/dev/null
)

as_hex() {
  od -An -v -tx1 | tr -d ' \n'
}

# log_state HOST:PORT: prints empty, filled or silent. A broker that has paused sends one heartbeat before its log, so empty takes two.
log_state() (
  answer=$(ask_replica "$1" 0 12 12 | as_hex)
  case ${#answer}:$answer in
    48:00*[!0]*) echo filled ;;
    48:00*) echo empty ;;
    *) echo silent ;;
  esac
)

# answer_number HOST:PORT OFFSET POSITION LENGTH: the number at a position of the answer. Fails without that answer.
answer_number() (
  digits=$(ask_replica "$1" "$2" $(($3 + $4)) | tail -c "+$(($3 + 1))" | as_hex)
  [ ${#digits} = $(($4 * 2)) ] || exit 1
  echo $((0x$digits))
)

# frame_size HOST:PORT OFFSET: 0 when the log lacks that offset.
frame_size() {
  answer_number "$1" "$2" 8 4
}

# log_number HOST:PORT OFFSET LENGTH: the number that the log has there.
log_number() {
  answer_number "$1" "$2" 12 "$3"
}

# oldest_file HOST:PORT FILE_BYTES: the offset of the oldest log file.
# A master takes each report for an acknowledgement, so the search stays a whole file behind the last one.
oldest_file() (
  last=$(answer_number "$1" 0 0 8) || exit
  low=0 high=$((last / $2))
  while [ "$low" -lt "$high" ]; do
    middle=$(((low + high) / 2))
    size=$(frame_size "$1" $((middle * $2 + 1))) || exit
    if [ "$size" -gt 0 ]; then high=$middle; else low=$((middle + 1)); fi
  done
  echo $((low * $2))
)

# record_size HOST:PORT OFFSET: no report reaches the first byte of a log, so the size's highest byte follows from the body's size.
# A record has its size at 0, its own offset at 28, its flags at 36, and its body's size at 84, plus 12 for each IPv6 address.
record_size() (
  [ "$(log_number "$1" $(($2 + 28)) 8)" = "$2" ] || exit 1
  lower_bytes=$(log_number "$1" $(($2 + 1)) 3) || exit
  flags=$(log_number "$1" $(($2 + 36)) 4) || exit
  ipv6_addresses=$(((flags >> 4 & 1) + (flags >> 5 & 1)))
  body=$(log_number "$1" $(($2 + 84 + 12 * ipv6_addresses)) 4) || exit
  echo $((body + ((lower_bytes - body) & 0xffffff)))
)

# copy_record HOST:PORT OFFSET FILE MOST_BYTES
copy_record() (
  size=$(record_size "$1" "$2") || exit
  [ "$size" -gt 0 ] && [ "$size" -le "$4" ] || exit 1
  printf %b "\\0$(printf %o $((size >> 24)))" >"$3" || exit
  copied=1
  while [ "$copied" -lt "$size" ]; do
    count=$(frame_size "$1" $(($2 + copied))) || exit
    [ "$count" -gt 0 ] || exit 1
    [ "$count" -le $((size - copied)) ] || count=$((size - copied))
    ask_replica "$1" $(($2 + copied)) $((12 + count)) >"$3.frame"
    [ "$(head -c 12 "$3.frame" | tail -c 4 | as_hex)" != 00000000 ] || exit 1
    tail -c +13 "$3.frame" >>"$3"
    copied=$((copied + count))
    [ "$(wc -c <"$3")" -eq "$copied" ] || exit 1
  done
)

# seed_log HOST:PORT STORE LOG_FOLDER FILE_BYTES: a slave without a log would get only its master's last file. With the master's oldest
# record as its log, it asks for all that follows.
seed_log() (
  seed=$3/seed
  trap 'rm -f "$seed" "$seed.frame"' EXIT
  header=$(ask_replica "$1" 0 12 | as_hex)
  if [ ${#header} != 24 ]; then
    echo "the master at $1 doesn't answer, so this new slave will copy from its last log file on; rocketmq verify tells if that is all"
    exit 0
  fi
  # An empty master sends only zeros.
  [ "$header" != "$(printf %024d 0)" ] || exit 0
  start=$(oldest_file "$1" "$4") || exit
  mkdir -p "$2" "$3" || exit
  copy_record "$1" "$start" "$seed" "$4" || exit
  truncate -s "$4" "$seed" || exit
  # With this file, a broker puts the records that it finds into its queues.
  touch "$2/abort" || exit
  sync "$seed" "$2" || exit
  [ ! -e "$2/recovering" ] || exit 1
  mv "$seed" "$3/$(printf %020d "$start")" || exit
  echo "this new slave copies the log of its master from offset $start on"
)
