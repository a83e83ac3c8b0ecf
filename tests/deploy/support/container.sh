#!/bin/sh
# usage: container.sh ROOT USER GROUP FOLDER [SOURCE TARGET ro|rw]... -- COMMAND...
# Runs a command in a read-only root with this machine's /usr. It needs its own mount namespace.
set -eu
root=$1 user=$2 group=$3 folder=$4
shift 4
mount -t tmpfs -o mode=755 root "$root"
for each in /usr /bin /lib /lib64 /dev /proc; do
  if [ -e $each ]; then mount --mkdir --rbind -o ro $each "$root$each"; fi
done
mkdir "$root/etc"
for each in /etc/hosts /etc/nsswitch.conf; do
  : >"$root$each"
  mount --bind $each "$root$each"
done
while [ "$1" != -- ]; do
  mount --mkdir --bind -o "$3" "$1" "$root$2"
  shift 3
done
mount -o remount,bind,ro "$root"
exec unshare --root "$root" --wd "$folder" setpriv --reuid "$user" --regid "$group" \
  --clear-groups --no-new-privs --pdeathsig KILL "$@"
