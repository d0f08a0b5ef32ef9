#!/bin/bash
# Whether the process behind a port of this container speaks its protocol: health.sh remoting|http|http2|tcp PORT.
# A broker that starts must also be listed by the name servers, because it listens before it registers.
# mqadmin would start a JVM for every look; bash opens the connection itself.
# Answers are bytes. In a UTF-8 locale, read takes some lengths for the start of a character and loses what follows.
export LC_ALL=C
starting=$HOME/starting-since
# Compose gives a container up after two minutes, and a broker must also start while its name servers or peers are down.
REGISTRATION_SECONDS=100

# request CODE
request() {
  local header='{"code":'$1',"flag":0,"language":"OTHER","opaque":4711,"serializeTypeCurrentRPC":"JSON","version":0}'
  # Total length, then the header's: four bytes each, and both lengths are below 256.
  # shellcheck disable=SC2059 # The escapes are the format.
  printf "\\0\\0\\0\\x$(printf %02x $((${#header} + 4)))\\0\\0\\0\\x$(printf %02x ${#header})%s" "$header"
}

setting() {
  setting_of "$HOME/broker.properties" "$1"
}

# brokers_at PROTOCOL HOST:PORT: a name server's list of brokers. The server keeps the connection open, so the timeout ends it.
brokers_at() {
  local code=106 certificate
  if [ "$1" = tcp ]; then
    certificate=$(setting tls.client.certPath)
    request $code |
      timeout 2 openssl s_client -quiet -connect "$2" ${certificate:+-cert "$certificate" -key "$(setting tls.client.keyPath)"}
  else
    # shellcheck disable=SC2016 # The inner shell expands it.
    request $code | timeout 2 bash -c 'exec 3<>"/dev/tcp/${1%:*}/${1##*:}" && cat >&3 && exec cat <&3' - "$2"
  fi 2>/dev/null | tr -d '\0'
}

# verdict_of PROTOCOL HOST:PORT BROKER: prints listed or missing, or nothing for a name server that doesn't answer.
verdict_of() {
  local answer group
  answer=$(brokers_at "$1" "$2")
  [[ $answer = *brokerAddrTable* ]] || return
  group=$(tr '{}' '\n' <<<"$answer" | grep -aF "\"$3\"")
  # The nodes of an elected group register before it has a master, which has the id 0.
  if grep -qiE '^enable(DLegerCommitLog|ControllerMode)=true' "$HOME/broker.properties"; then
    group=$(grep -E '(^|,)"?0"?:' <<<"$group")
  fi
  if [ -n "$group" ]; then echo listed; else echo missing; fi
}

# is_registered PROTOCOL PORT: whether a name server answers, and each one that does lists this broker.
is_registered() {
  local verdicts
  # These name servers demand TLS, and the image can't speak it.
  [ "$1" != tcp ] || command -v openssl >/dev/null || return 0
  # shellcheck source=/dev/null
  . "$(dirname -- "$0")/access.sh"
  verdicts=$(
    for server in $(setting namesrvAddr | tr ';' ' '); do
      verdict_of "$1" "$server" "$(setting brokerIP1):$2" &
    done
    wait
  )
  [[ $verdicts = *listed* && $verdicts != *missing* ]]
}

# finish PROTOCOL PORT: ends the check of a node that answers. After its first success, a broker's health depends on no other node.
finish() {
  local since
  since=$(cat "$starting" 2>/dev/null) || exit 0
  if [ $(($(date +%s) - since)) -lt $REGISTRATION_SECONDS ] && ! is_registered "$1" "$2"; then
    echo "the broker runs, but the name servers don't list it or its group's leader yet"
    exit 1
  fi
  rm -f "$starting"
  exit 0
}

# The engine records this output, so a deployment learns why run-node.sh holds the broker back.
if cat "$HOME/start-verdict" 2>/dev/null; then exit 1; fi
exec 3<>"/dev/tcp/127.0.0.1/$2" || exit 1
case $1 in
  tcp) finish "$1" "$2" ;;
  remoting)
    # A name server is asked for its settings (319), a broker for its own (26); the answer carries the question's number,
    # whether it is the settings or, with access control, a refusal.
    code=26
    [ "${3:-}" != namesrv ] || code=319
    request $code >&3
    while IFS= read -r -t 3 -d '}' part <&3; do
      case $part in *'"opaque":4711'*) finish "$1" "$2" ;; esac
    done
    exit 1
    ;;
  http)
    printf 'GET / HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3
    read -r -t 3 line <&3
    case $line in *' 200'* | *' 30'*) exit 0 ;; esac
    exit 1
    ;;
  http2)
    # The client's preface with empty settings; a gRPC server answers with its own, frame type 4.
    printf 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0' >&3
    frame=$(timeout 3 head -c 4 <&3 | od -An -tx1)
    case $frame in *' 04') exit 0 ;; esac
    exit 1
    ;;
esac
exit 2
