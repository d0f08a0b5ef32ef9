#!/bin/sh
# Puts this host's settings, units and folders in place. Starts nothing; may be run again at any time.
# shellcheck source=lib.sh
. "$(dirname -- "$0")/lib.sh"
arguments '' "$@"
# The nodes' user reads what root installs. Each secret gets its own mode.
umask 022

# What is already as it should be stays untouched; what differs is kept beside the new one.
put() {
  if [ -f "$2" ] && cmp -s "$1" "$2"; then
    echo "unchanged $2"
  else
    [ ! -f "$2" ] || cp -p "$2" "$2.previous"
    (umask 077 && cp "$1" "$2.new")
    chmod "$3" "$2.new"
    mv "$2.new" "$2"
    echo "written   $2"
  fi
}

# Copies a file whose absolute paths go below PREFIX.
put_placed() {
  placed=$(mktemp)
  sed -e "s|=/data/rocketmq|=$PREFIX/data/rocketmq|" -e "s|\([=\"]\)/etc/rocketmq/tls/|\1$etc/tls/|" -e "s|^ROCKETMQ_HOME=.*|ROCKETMQ_HOME=$ROCKETMQ_HOME|" "$1" >"$placed"
  put "$placed" "$2" "$3"
  rm -f "$placed"
}

# Copies a unit with this host's user. Its sandbox must show RocketMQ and Java, also where they lie in a home folder.
put_unit() {
  placed=$(mktemp)
  sed -e "s|^User=.*|User=$ROCKETMQ_USER|" -e "s|^Group=.*|Group=$(id -gn "$ROCKETMQ_USER")|" "$1" >"$placed"
  java=$(sed -n 's/^JAVA_HOME=//p' "$etc/rocketmq.env" | tr -d "\"'" | tail -n 1)
  for program in "$ROCKETMQ_HOME" "${java:-$(command -v java || echo /)}"; do
    case "$program/ $(readlink -f "$program")/" in
      /home/* | /root/* | *' /home/'* | *' /root/'*) sed -i 's/^ProtectHome=true/ProtectHome=read-only/' "$placed" ;;
    esac
  done
  put "$placed" "$2" 644
  rm -f "$placed"
}

case $PREFIX in
  '' | /*) ;;
  *) die "PREFIX: '$PREFIX' is not an absolute path" ;;
esac
# The settings of this host win over the published ones, except when the call names another.
if [ -z "${ROCKETMQ_HOME:-}" ]; then
  ROCKETMQ_HOME=$(sed -n 's/^ROCKETMQ_HOME=//p' "$([ -f "$etc/rocketmq.env" ] && echo "$etc/rocketmq.env" || echo "$here/rocketmq.env")")
fi
case $PREFIX$ROCKETMQ_HOME in
  *[\|\&\\\ ]*) die "PREFIX and ROCKETMQ_HOME: no blank, |, & and \\ is allowed in them" ;;
esac
while read -r _ launcher _; do
  [ "$launcher" = mqproxy ] || [ -f "$ROCKETMQ_HOME/bin/$launcher" ] ||
    die "ROCKETMQ_HOME: there is no $ROCKETMQ_HOME/bin/$launcher; unpack Apache RocketMQ there or set ROCKETMQ_HOME"
done <"$here/nodes.txt"

# A release ignores the access control that it lacks, and would then serve every client.
release=$(release_in "$ROCKETMQ_HOME")
case $release in
  '') lacks= ;;
  4.* | 5.[0-2].*) lacks='authenticationEnabled|authorizationEnabled' ;;
  5.3.[0-2]) lacks= ;;
  *) lacks=aclEnable ;;
esac
if [ -n "$lacks" ] && grep -qiE "^($lacks)=true" "$here"/conf/*; then
  die "RocketMQ $release would ignore the accounts of these settings; publish again with --image-tag $release"
fi
# Publishing refuses this when it knows the release. A proxy that runs so already may go on.
case "$(cat "$here/release.txt") $release" in
  ' 5.3.'*)
    checks='"authorizationEnabled": true'
    if grep -qs "$checks" "$here/conf/rmq-proxy.json" && ! grep -qs "$checks" "$etc/rmq-proxy.json"; then
      die "with accounts, the proxy of RocketMQ $release gives gRPC consumers no messages; publish again with --image-tag $release"
    fi
    ;;
esac
# Without inSyncReplicas, which RocketMQ 4 doesn't have, a synchronous master of RocketMQ 5 waits for no slave.
case "$(cat "$here/release.txt") $release" in
  4.*' '5.*) die "these settings are for RocketMQ 4, and $release could lose messages with them; publish again with --image-tag $release" ;;
esac
# Git ignores keys too.
if [ -f "$here/tls.properties" ]; then
  sed -n 's/^tls\..*Path=//p' "$here/tls.properties" | while read -r file; do
    [ -f "$here/${file#/etc/rocketmq/}" ] || [ -f "$PREFIX$file" ] || [ -f "$file" ] || die "TLS needs $file, which neither this folder nor this host has"
  done
fi
# Git ignores the secrets, so a checkout lacks them.
if [ -f "$here/secret-names.txt" ] && [ ! -f "$here/secrets.env" ] && [ ! -f "$etc/secrets.env" ]; then
  die "the nodes have secrets, but there is no $here/secrets.env; copy it from the published folder"
fi

if [ -z "$PREFIX" ] && [ "$(id -u)" = 0 ] && ! id "$ROCKETMQ_USER" >/dev/null 2>&1; then
  useradd --system --user-group --home-dir "$home" --shell /usr/sbin/nologin "$ROCKETMQ_USER"
  echo "written   user $ROCKETMQ_USER"
fi
mkdir -p "$etc" "$programs" "$home" "$pids" "$data"
# An earlier installation under a tight umask has left folders that the nodes' user can't enter.
chmod a+rx "$etc" "$programs"
[ ! -d "$etc/tls" ] || chmod a+rx "$etc/tls"
[ "$(ls -A "$PREFIX/data")" != rocketmq ] || chmod a+x "$PREFIX/data"
echo "$ROCKETMQ_USER" >"$programs/user.txt"
if [ -z "$PREFIX" ] && [ "$(id -u)" = 0 ]; then
  chown "$ROCKETMQ_USER" "$home" "$pids" "$data"
  # A broker maps each file of its log and its queues.
  if [ "$(cat /proc/sys/vm/max_map_count)" -lt 655360 ] && [ -d /etc/sysctl.d ]; then
    echo 'vm.max_map_count = 655360' >/etc/sysctl.d/60-rocketmq.conf
    sysctl -q -p /etc/sysctl.d/60-rocketmq.conf || echo "vm.max_map_count stays as it is until the next boot"
  fi
fi

# Installs a file that only some clusters have, or puts that of an earlier installation aside.
put_if_there() {
  if [ -f "$1" ]; then
    put "$@"
  elif [ -f "$2" ]; then
    mv "$2" "$2.previous"
    echo "put aside $2"
  fi
}

# rocketmq restart finds the scripts there, wherever this folder was copied to.
for file in run-node.sh start.sh stop.sh restart.sh; do put "$here/$file" "$programs/$file" 755; done
for file in access.sh lib.sh nodes.txt release.txt retired.txt stores.txt; do put "$here/$file" "$programs/$file" 644; done
if [ "$systemd" = yes ]; then rm -f "$programs/no-systemd"; else : >"$programs/no-systemd"; fi
put_if_there "$here/tls.sh" "$etc/tls.sh" 644
[ ! -f "$here/tls.properties" ] || put_placed "$here/tls.properties" "$etc/tls.properties" 644
for file in "$here"/tls/*; do
  [ -f "$file" ] || continue
  mkdir -p "$etc/tls"
  put "$file" "$etc/tls/${file##*/}" 600
  [ -n "$PREFIX" ] || [ "$(id -u)" != 0 ] || chown "$ROCKETMQ_USER" "$etc/tls/${file##*/}"
done
put_if_there "$here/conf/plain_acl.yml" "$etc/plain_acl.template" 644
if [ -f "$here/secret-names.txt" ] && [ ! -f "$here/secrets.env" ]; then
  echo "kept      $etc/secrets.env"
else
  put_if_there "$here/secrets.env" "$etc/secrets.env" 600
fi
if [ -f "$etc/secrets.env" ] && [ -z "$PREFIX" ] && [ "$(id -u)" = 0 ]; then
  chown "$ROCKETMQ_USER" "$etc/secrets.env"
fi
# A line that was changed on this host stays, until a publish changes the same line.
if [ -f "$etc/rocketmq.env" ]; then
  merged=$(mktemp)
  cp "$etc/rocketmq.env" "$merged"
  grep '^[A-Z_]*_JAVA_OPTS=' "$here/rocketmq.env" | while read -r line; do
    if [ ! -f "$programs/published.env" ]; then
      grep -qxF "$line" "$merged" || echo "kept      ${line%%=*} of $etc/rocketmq.env; published is $line"
    elif ! grep -qxF "$line" "$programs/published.env"; then
      sed -i "/^${line%%=*}=/d" "$merged"
      echo "$line" >>"$merged"
    fi
  done
  put_placed "$merged" "$etc/rocketmq.env" 644
  rm -f "$merged"
else
  put_placed "$here/rocketmq.env" "$etc/rocketmq.env" 644
fi
cp "$here/rocketmq.env" "$programs/published.env"
while read -r name launcher conf _; do
  [ -f "$ROCKETMQ_HOME/bin/$launcher" ] || continue
  put_placed "$here/conf/$conf" "$etc/$conf" 644
  put_if_there "$here/conf/$conf.peers" "$etc/$conf.peers" 644
  if [ "$systemd" = yes ]; then
    put_unit "$here/systemd/$(unit_of "$name")" "$units/$(unit_of "$name")"
  fi
done <"$here/nodes.txt"
if [ "$systemd" = yes ]; then
  systemctl daemon-reload
  while read -r name _ conf _; do
    ! is_left_out "$conf" || continue
    systemctl enable --quiet "$(unit_of "$name")"
  done <"$here/nodes.txt"
  for unit in "$units"/rocketmq-*.service; do
    [ ! -f "$unit" ] || [ -f "$here/systemd/${unit##*/}" ] || ! systemctl is-enabled --quiet "${unit##*/}" ||
      echo "no longer on this host: systemctl disable --now ${unit##*/}"
  done
fi
# Last, because rocketmq restart takes the revisions for the sign of a complete installation.
while read -r name _ conf _; do
  awk -v node="$name" '$1 == node { print $2 }' "$here/revisions.txt" >"$etc/$conf.revision"
  chmod 644 "$etc/$conf.revision"
done <"$here/nodes.txt"
while read -r name _ conf _; do
  ! group_of "$name" "$conf" >/dev/null || echo "no longer on this host: stop.sh $name"
done <"$here/retired.txt"
echo "installed; next: start.sh, or rocketmq restart for nodes that run"
