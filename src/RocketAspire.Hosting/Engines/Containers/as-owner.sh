#!/bin/sh
# as-owner.sh COMMAND [ARGUMENT...] starts as the container's root, and becomes the command as the owner of this file.
# That is the AppHost's user, whatever number the container engine gives them: a rootless engine shows them as root.
# The engine's --user isn't enough, because only the image's user may enter the home folder of Apache's images.
set -eu
user=$(stat -c %u "$0")
group=$(stat -c %g "$0")
export HOME=/home/rocketmq

# A JVM takes its home folder from the first entry with its number.
others=$(grep -v '^rocketmq:' /etc/passwd)
printf 'rocketmq:x:%s:%s::%s:/bin/sh\n%s\n' "$user" "$group" "$HOME" "$others" >/etc/passwd
chown "$user:$group" "$HOME"
# A store may have files of the image's user from earlier runs. Where a mount refuses the change, the node may still be able to write.
for folder in "$HOME/store" "$HOME/namesrv" "$HOME/logs" "$ROCKETMQ_HOME/conf"; do
  [ ! -d "$folder" ] || find "$folder" -xdev ! -user "$user" -exec chown -h "$user:$group" {} + || true
done

# Each of these programs replaces itself, so the command gets the container's signals.
[ "$user" != 0 ] || exec "$@"
if setpriv --reuid 0 true 2>/dev/null; then exec setpriv --reuid "$user" --regid "$group" --clear-groups "$@"; fi
exec busybox su -p -s /bin/sh -c 'exec "$@"' -- rocketmq sh "$@"
