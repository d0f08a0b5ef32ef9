# shellcheck shell=sh disable=SC2034
# What install.sh, start.sh, stop.sh and restart.sh share; they read it from their own folder.
#
#   PREFIX          everything goes below this folder instead of /: a try without root and without systemd
#   ROCKETMQ_HOME   the unpacked distribution of Apache RocketMQ (else what rocketmq.env says)
#   ROCKETMQ_USER   the user that runs the nodes (default: that of the last install.sh, else rocketmq, or with PREFIX the caller)
set -eu

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
PREFIX=${PREFIX:-}
etc=$PREFIX/etc/rocketmq
programs=$PREFIX/usr/local/lib/rocketmq
home=$PREFIX/var/lib/rocketmq
data=$PREFIX/data/rocketmq
pids=$home/run
units=/etc/systemd/system
nodes=
empty_group=
systemd=yes
[ -z "$PREFIX" ] && [ ! -f "$here/no-systemd" ] || systemd=no
ROCKETMQ_USER=${ROCKETMQ_USER:-$(cat "$programs/user.txt" 2>/dev/null || { [ -n "$PREFIX" ] && id -un; } || echo rocketmq)}

die() {
  printf '%s: %s\n' "${0##*/}" "$*" >&2
  exit 2
}

usage() {
  printf 'usage: %s [--no-systemd]%s\n' "${0##*/}" "$1"
  printf 'environment: PREFIX, ROCKETMQ_HOME, ROCKETMQ_USER (see README.md)\n'
}

# The command line; what isn't a switch is a node's name.
arguments() {
  takes=$1
  shift
  while [ $# -gt 0 ]; do
    argument=$1
    shift
    case $argument in
      --start-empty)
        [ "${0##*/}" = start.sh ] || die "unknown switch '$argument' (see --help)"
        if [ -z "${1:-}" ] || [ -n "$empty_group" ]; then die "--start-empty takes the name of one group"; fi
        empty_group=$1
        shift
        ;;
      --no-systemd) systemd=no ;;
      -h | --help)
        usage "$takes"
        exit 0
        ;;
      -*) die "unknown switch '$argument' (see --help)" ;;
      *)
        [ -n "$takes" ] || die "'$argument' is no switch (see --help)"
        cat "$here/nodes.txt" "$here/retired.txt" | grep -q "^$argument " || die "there is no node '$argument' on this host; there are $(cut -d ' ' -f 1 "$here/nodes.txt" | tr '\n' ' ')"
        nodes="$nodes $argument"
        ;;
    esac
  done
  if [ "$systemd" = yes ]; then
    [ -d /run/systemd/system ] || die "systemd doesn't run here: use --no-systemd"
    [ "$(id -u)" = 0 ] || die "with systemd this needs root; without root set PREFIX"
  fi
}

# Whether the caller asked for this node: by its name, or by no name at all.
is_wanted() {
  case "$nodes " in
    ' ' | *" $1 "*) return 0 ;;
    *) return 1 ;;
  esac
}

# Whether this is the file of the proxy, and the installed release has none.
is_left_out() {
  [ "$1" = rmq-proxy.json ] && [ ! -f "$etc/$1" ]
}

# The release of an unpacked distribution; nothing when it doesn't tell one.
release_in() {
  find "$1/lib/" -name 'rocketmq-common-*.jar' 2>/dev/null | sed 's/.*rocketmq-common-//; s/\.jar$//'
}

unit_of() {
  echo "rocketmq-$1.service"
}

# The id of the node's process group when it runs (without systemd). An id that another process has by now doesn't count.
group_of() {
  [ -f "$pids/$1.pid" ] || return 1
  read -r group <"$pids/$1.pid" || return 1
  kill -s 0 -- "-$group" 2>/dev/null || return 1
  tr '\0' '\n' <"/proc/$group/cmdline" 2>/dev/null | grep -qxF -- "$etc/$2" || return 1
  echo "$group"
}

# is_up NODE FILE: whether these scripts or systemd run the node.
is_up() {
  if [ "$systemd" = yes ]; then
    systemctl is-active --quiet "$(unit_of "$1")"
  else
    group_of "$1" "$2" >/dev/null
  fi
}

# Whether a process listens on a TCP port of this machine.
listens() {
  grep -qsE ":$(printf '%04X' "$1") [0-9A-F]*:0000 0A" /proc/net/tcp /proc/net/tcp6
}

# check_stores NODE FILE: creates the node's missing folders. A node that was started by hand may have left files of another user.
check_stores() {
  while read -r owner store; do
    [ "$owner" = "$1" ] || continue
    if [ ! -d "$store" ]; then
      (umask 022 && mkdir -p "$store")
      chown "$ROCKETMQ_USER" "$store"
    fi
  done <"$here/stores.txt"
  [ "$(id -u)" = 0 ] && [ "$ROCKETMQ_USER" != root ] || return 0
  sed -n 's/^storePath\(RootDir\|CommitLog\)=//p' "$etc/$2" | tr ',' '\n' | while read -r store; do
    [ ! -d "$store" ] || { runuser -u "$ROCKETMQ_USER" -- test -w "$store" && [ -z "$(find -H "$store" -maxdepth 2 ! -user "$ROCKETMQ_USER" ! -name lost+found -print -quit)" ]; } ||
      die "the user $ROCKETMQ_USER can't write to the store of $1; run: chown -R $ROCKETMQ_USER $store (and let it enter the folders above)"
  done
}

# stores_of NODE FILE: the node's folders, one in a line.
stores_of() {
  {
    awk -v node="$1" '$1 == node { print $2 }' "$here/stores.txt"
    sed -n 's/^storePath\(RootDir\|CommitLog\)=//p' "$etc/$2" 2>/dev/null | tr ',' '\n'
  } | sort -u
}

# change_of_owner NODE FILE: the command that gives the nodes' user the folders of a node that was started by hand; nothing when it has them.
change_of_owner() (
  [ "$(id -u)" = 0 ] && [ "$ROCKETMQ_USER" != root ] || exit 0
  foreign='' closed=''
  for store in $(stores_of "$1" "$2"); do
    [ -z "$(find -H "$store" -maxdepth 2 ! -user "$ROCKETMQ_USER" ! -name lost+found -print -quit 2>/dev/null)" ] || foreign="$foreign $store"
    above=$store
    while above=$(dirname -- "$above") && [ "$above" != / ] && [ "$above" != . ]; do
      case "$foreign $closed " in *" $above "*) continue ;; esac
      [ ! -d "$above" ] || [ -n "$(find -H "$above" -maxdepth 0 \( -user "$ROCKETMQ_USER" -o -perm -o+x \))" ] || closed="$closed $above"
    done
  done
  steps=${foreign:+chown -R $ROCKETMQ_USER$foreign}
  [ -z "$closed" ] || steps="${steps:+$steps && }chmod o+x$closed"
  echo "$steps"
)

# as_node NODE COMMAND...: runs a command as the node's user, and with systemd inside the sandbox of its unit.
as_node() (
  unit=$units/$(unit_of "$1")
  shift
  if [ "$systemd" = yes ]; then
    set -- -- "$@"
    while read -r line; do
      case $line in User=* | Group=* | Protect* | Private* | ReadWritePaths=*) set -- "--property=$line" "$@" ;; esac
    done <"$unit"
    systemd-run --quiet --wait --pipe --collect "$@"
  elif [ "$(id -u)" = 0 ] && [ "$ROCKETMQ_USER" != root ]; then
    runuser -u "$ROCKETMQ_USER" -- "$@"
  else
    "$@"
  fi </dev/null
)

# check_access NODE FILE: whether the node could read its programs and settings, and write to its folders.
check_access() {
  # shellcheck disable=SC2046 # The folders have no blanks.
  why=$(as_node "$1" /bin/sh "$programs/run-node.sh" --check "$etc/$2" "$home" "$data" \
    $(awk -v node="$1" '$1 == node { print $2 }' "$here/stores.txt") 2>&1) ||
    die "$1 would not start as the user $ROCKETMQ_USER: ${why:-its unit names a folder that is missing}; correct that, and run install.sh again"
}

# The functions of the offsets repair in the installed start script; nothing when it has none.
offsets_repair_functions() {
  sed -n '/^build_offsets_agent() /,/ || repair_offsets /p' "$programs/run-node.sh" | sed '$d'
}

# Builds the offsets repair in a folder of its own, as the start of a broker would. It fails only if the release needs the repair.
try_offsets_repair() (
  # shellcheck source=/dev/null
  . "$etc/rocketmq.env"
  eval "$(offsets_repair_functions)"
  trial=$(mktemp -d "$home/repair-trial.XXXXXX")
  trap 'rm -rf "$trial"' EXIT
  repair_offsets /dev/null "$trial"
  [ "${repair_state:-}" != failed ]
)

# check_offsets_repair NODE: whether a broker would get the repair, with the user and the PATH that it starts with.
check_offsets_repair() {
  grep -q "^$1 mqbroker " "$here/nodes.txt" && [ -n "$(offsets_repair_functions)" ] || return 0
  why=$(as_node "$1" /bin/sh "$programs/restart.sh" --try-repair 2>&1) ||
    die "$1 would start without the offsets repair (${why##*repair failed: }); install a JDK, or set JAVA_HOME in $etc/rocketmq.env"
}
