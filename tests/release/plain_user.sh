#!/usr/bin/env bash
# What a user without root or compiler does with the archive. tools/bare_archive_test.sh runs this
# on a bare Debian, in a network of its own.
# usage: plain_user.sh ARCHIVE
set -euo pipefail

fail() { echo "$*" && exit 1; }

# says <pattern> <command>...
says() {
  if "${@:2}" >said 2>&1 && grep -q "$1" said; then return; fi
  fail "\`${*:2}\` did not say '$1': $(<said)"
}

# await <pattern>: in the output of the cluster.
await() {
  for _ in {1..600}; do
    if grep -q "$1" events; then return; fi
    sleep 0.1
  done
  fail "the cluster did not say '$1': $(<events)"
}

# ask <member> <command>: prints the first line of the reply.
ask() { { printf '%s\r\n' "$2" >&0 && timeout 60 head -n 1; } <>"/dev/tcp/127.0.0.1/700$1"; }

if [[ $UID == 0 ]] || command -v cc c++ cmake python3; then fail "this is no bare user"; fi
cd "$(mktemp -d)"
tar -xzf "$1"
mv raftlab-* "my tööls"
mkdir links work
ln -s "$PWD/my tööls/bin/raftlab" links
PATH=$PWD/links:$PATH
cd work

says "5 scenarios: all as expected" raftlab demo
says "now leads term" raftlab play <<<$'SetX=10\nstop leader\nquit'
says "open it in a browser" raftlab lab
says my_raft.py raftlab grade --new python

mkfifo keys
timeout 300 raftlab cluster >events 2>&1 <keys &
cluster=$!
exec 3>keys
await "is in force"
for member in 1 2 3; do await "Member $member .*leader of term"; done
says '^+OK' ask 2 "SET x 10"
echo "kill leader" >&3
await "crashes, by signal 9"
killed=$(sed -n 's/.*Member \(.\) .* crashes, by signal 9.*/\1/p' events)
says '^:11' ask $((killed % 3 + 1)) "EVAL \"return redis.call('INCR', 'x')\" 0"
echo quit >&3
wait "$cluster"
echo "the demo, play, lab and a failover work"
