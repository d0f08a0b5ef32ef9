# Runs beside an AppHost and reads from it, one line each, what must not outlive it. The AppHost ends with "done" when it has
# removed everything itself; the end of the input alone means that it was killed, and the rest of this script does its work.
exec >/dev/null 2>&1
trap '' INT TERM HUP

# When a process started, or nothing when it has ended. The system gives its number to another process later, or to a thread of one.
start_of() {
  if [ -d /proc/self ]; then
    read -r stat <"/proc/$1/stat" || return
    # The name may hold blanks and brackets. The time is the 20th field behind it.
    # shellcheck disable=SC2086 # The fields are wanted one by one.
    set -- ${stat##*) }
    echo "${20}"
  else
    ps -o lstart= -p "$1" | tr -d ' '
  fi
}

folders=
processes=
commands=
while read -r word rest; do
  case $word in
    folder) folders="$folders$rest
" ;;
    command) commands="$commands$rest
" ;;
    process) processes="$processes $rest=$(start_of "$rest")" ;;
    ended)
      left=
      for process in $processes; do
        [ "${process%=*}" = "$rest" ] || left="$left $process"
      done
      processes=$left
      ;;
    done) exit ;;
  esac
done

is_left() {
  now=$(start_of "${1%=*}")
  # The launcher of an Apache node ends before the rest of its group, whose number stays taken.
  if [ -n "$now" ]; then [ "$now" = "${1#*=}" ]; else kill -0 "-${1%=*}"; fi
}

some_run() {
  for process in $processes; do
    is_left "$process" && return 0
  done
  return 1
}

# Aspire's control plane ends the nodes of a killed AppHost. A broker on Java has 40 s for an orderly end.
seconds=0
while some_run && [ "$seconds" -lt 60 ]; do
  seconds=$((seconds + 1))
  sleep 1
done
sh -c "$commands"

# A node may have written until its end. A folder with failure.txt stays: it is the evidence of a failed internal check.
quiet=0
while [ "$quiet" -lt 5 ]; do
  quiet=$((quiet + 1))
  while read -r folder; do
    if [ -n "$folder" ] && [ -e "$folder" ] && [ ! -e "$folder/failure.txt" ]; then
      rm -rf -- "$folder"
      quiet=0
    fi
  done <<END
$folders
END
  sleep 1
done
