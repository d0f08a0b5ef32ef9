# shellcheck shell=sh
# Prepares what a node reads when it starts. Its secrets go from the environment into private files, because RocketMQ reads only files.

# write_settings LAUNCHER FILE COPY
write_settings() (
  umask 077
  rm -f "$3"
  account="{\"accessKey\":\"${ROCKETMQ_NODES_KEY:-}\",\"secretKey\":\"${ROCKETMQ_NODES_SECRET:-}\"}"
  if grep -qiE '^ *"?(authentication|authorization)Enabled"?[=:] ?true' "$2" && ! grep -q '^innerClient' "$2"; then
    : "${ROCKETMQ_NODES_SECRET:?is not set, and $2 asks for accounts}"
  else
    account=
  fi
  if [ "$1" = mqproxy ]; then
    echo '{'
    [ -z "$account" ] || printf '  "innerClientAuthenticationCredentials": "%s",\n' "$(printf %s "$account" | sed 's/"/\\"/g')"
    sed 1d "$2"
  else
    cat "$2"
    # A node reports each line of its file, so rocketmq verify sees with which publish it has started.
    [ -z "${ROCKETMQ_REVISION:-}" ] || echo "publishedRevision=$ROCKETMQ_REVISION"
    [ -z "$account" ] || printf 'innerClientAuthenticationCredentials=%s\n' "$account"
    printf %s "${ROCKETMQ_SECRET_SETTINGS:-}" | base64 -d | sed -n "s/^${2##*/}://p"
  fi >"$3"
)

# write_home FOLDER: a RocketMQ home for -Drocketmq.home.dir with the nodes' account. The distribution's own has sample accounts.
write_home() (
  umask 077
  mkdir -p "$1/conf"
  printf 'accessKey: "%s"\nsecretKey: "%s"\n' "$ROCKETMQ_NODES_KEY" "$ROCKETMQ_NODES_SECRET" >"$1/conf/tools.yml"
  # RocketMQ 4 reads the settings of its log from its home, and logs all accounts with their secrets as RocketmqCommon.
  for settings in "$ROCKETMQ_HOME"/conf/logback_*.xml; do
    [ ! -f "$settings" ] || sed '/name="RocketmqCommon"/,/<\/logger>/s/"INFO"/"WARN"/' "$settings" >"$1/conf/${settings##*/}"
  done
)

# write_rules FOLDER TEMPLATE [ADDRESS...]: the accounts of ACL 1.0. Its slaves and followers can't sign, so their addresses are admitted.
write_rules() (
  umask 077
  rules=$1/conf/plain_acl.yml template=$2
  shift 2
  {
    [ $# = 0 ] || printf 'globalWhiteRemoteAddresses:\n%s\n' "$(printf '  - %s\n' "$@")"
    eval "cat <<END
$(cat "$template")
END"
  } >"$rules.new" || exit
  if [ "$(cat "$rules.new")" = "$(cat "$rules" 2>/dev/null)" ]; then rm "$rules.new"; else mv "$rules.new" "$rules"; fi
)

# setting_of FILE KEY: the last value that a settings file of a publish has for the key, without the escapes of Java's format.
setting_of() {
  LC_ALL=C.UTF-8 env printf %b "$(sed -n "s/^$2=//p" "$1" | tail -n 1 | sed 's/\\\([^u]\)/\1/g')"
}

# with_backup FILE: a broker reads the backup when the file is missing or empty. Prints nothing when both are.
with_backup() {
  if [ -s "$1" ]; then echo "$1"; elif [ -s "$1.bak" ]; then echo "$1.bak"; fi
}

# carry_offsets FILE: enableLmq decides from which of two files a broker reads its offsets, and it ignores the other. This gives the
# broker the offsets of its last run: the other file's, when its own is missing or clearly older.
carry_offsets() (
  store=$(setting_of "$1" storePathRootDir)
  wanted=$store/config/consumerOffset.json other=$store/config/lmqConsumerOffset.json
  if setting_of "$1" enableLmq | grep -qi '^ *true *$'; then
    wanted=$store/config/lmqConsumerOffset.json other=$store/config/consumerOffset.json
  fi
  source=$(with_backup "$other") current=$(with_backup "$wanted")
  [ -n "$source" ] || exit 0
  if [ -n "$current" ]; then
    # A copy of a store gives both files almost the same time, which says nothing about their order.
    [ $(($(stat -c %Y "$source") - $(stat -c %Y "$current"))) -ge 5 ] || exit 0
    cp -p "$current" "$wanted.replaced" || exit
  fi
  cp "$source" "$wanted.new" && sync "$wanted.new" && mv "$wanted.new" "$wanted" || exit
  echo "enableLmq has changed, so the offsets move from $source to $wanted"
)
