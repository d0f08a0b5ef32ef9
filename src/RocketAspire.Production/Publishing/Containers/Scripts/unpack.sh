# shellcheck shell=sh
# Writes the files that a container carries in its variables, and runs the command of the arguments.
# ROCKETMQ_FILE_1, ROCKETMQ_FILE_2 and so on each hold NAME:BASE64. A long file has several parts.
export PREFIX=/tmp
folder=$PREFIX/etc/rocketmq number=1 part=
rm -rf $folder && mkdir -p $folder || exit
while eval "part=\${ROCKETMQ_FILE_$number:-}" && [ -n "$part" ]; do
  name=${part%%:*}
  if [ -f "/etc/rocketmq/$name" ]; then
    # The user's override file mounts another version.
    ln -sf "/etc/rocketmq/$name" "$folder/$name" || exit
  else
    echo "${part#*:}" | base64 -d >>"$folder/$name" || exit
  fi
  unset "ROCKETMQ_FILE_$number"
  number=$((number + 1))
done
exec "$@"
