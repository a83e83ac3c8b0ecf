#!/bin/sh
# Runs as root on the machine of systemd_test.py. /opt/old and /opt/new have program and units.
set -eux
[ -e /etc/systemd/system/guest.service ] # it deletes data, so it must run nowhere else
trap '[ $? = 0 ] || journalctl --no-pager -o cat -n 30 -u "raftlab*"; sleep 1' EXIT

# use <program> <units>
use() {
  install "/opt/$1/raftlab-server" /usr/bin
  cp "/opt/$2"/*.service "/opt/$2"/*.timer /usr/lib/systemd/system
  systemctl daemon-reload
}

eventually() {
  for _ in $(seq 120); do
    if "$@"; then return; fi
    sleep 0.5
  done
  return 1
}

# Restarts the member, and checks that it has each earlier write, and that no backup is lost.
cycle() {
  systemctl restart raftlab
  eventually redis-cli -e -p 7001 get count
  count=$((count + 1))
  [ "$(redis-cli -p 7001 incr count)" = $count ]
  systemctl start raftlab-backup
  has_backups $count
}
has_backups() { [ "$(find /var/lib/raftlab-backups/ -name '*.backup' | wc -l)" = "$1" ]; }

# start_over [<directory for two volumes>]
start_over() {
  systemctl stop raftlab
  for each in /var/lib/raftlab* /var/lib/private/raftlab*; do
    if mountpoint -q "$each"; then umount "$each"; fi
    rm -rf "$each"
  done
  count=0
  for each in ${1:+raftlab raftlab-backups}; do mount --mkdir -t tmpfs volume "$1/$each"; done
}

settings=/etc/raftlab/raftlab.conf
export REDISCLI_AUTH=secret
mkdir -p /etc/raftlab/secrets
(umask 077 && echo secret >/etc/raftlab/secrets/password)
printf '%s\n' 'password-file = /run/credentials/raftlab.service/secret_password' \
  'max-version = 6' 'timeout = 60s' | cat /opt/new/raftlab.conf - >$settings
count=0

: An upgrade, with the old units at first, and a rollback.
for pair in old/old new/old new/new old/old; do
  use "${pair%/*}" "${pair#*/}"
  cycle
done

: The same for data in /var/lib/private, where the units of releases up to 0.16.0 put it.
start_over /var/lib/private
cycle
use new new
cycle

: A new installation, which can go back, too.
start_over
cycle
use old old
cycle
use new new

: Volumes.
start_over /var/lib
cycle
member=$(systemctl show --value --property=MainPID raftlab)
[ "$(stat -c %u "/proc/$member")" != 0 ]
systemctl reload raftlab
systemctl stop raftlab
[ "$(stat -c %u:%a /var/lib/raftlab)" = 0:700 ]
mv /var/lib/raftlab/* "$(mktemp -d)"
raftlab-server restore --data /var/lib/raftlab --retire-old-cluster /var/lib/raftlab-backups/*
cycle

: A static user keeps its files and their mode, and a wrapper may start the program.
systemctl stop raftlab
mkdir /run/systemd/system/raftlab.service.d
printf '%s\n' '[Service]' User=daemon ExecStart= \
  "ExecStart=sh -c 'raftlab-server serve --settings $settings --data \${STATE_DIRECTORY}; exit'" \
  >/run/systemd/system/raftlab.service.d/own.conf
systemctl daemon-reload
chmod 750 /var/lib/raftlab
systemctl start raftlab
systemctl stop raftlab
[ "$(stat -c %U:%a /var/lib/raftlab)" = daemon:750 ]
rm -r /run/systemd/system/raftlab.service.d
systemctl daemon-reload
systemctl start raftlab

: The timer, without its random delay.
printf '[Timer]\nRandomizedDelaySec=0\nAccuracySec=1s\n' \
  >>/usr/lib/systemd/system/raftlab-backup.timer
date -s '2031-01-01 12:00'
systemctl enable --now raftlab-backup.timer
date -s '2031-01-02 05:00'
eventually has_backups 3

: A start fails for a mistyped setting, and waits for no quorum.
echo 'histroy = 24h' >>$settings
if systemctl restart raftlab; then exit 1; fi
start_over
echo 'bootstrap = 127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003' >$settings
systemctl start raftlab

echo "All steps have passed."
