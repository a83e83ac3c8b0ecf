#!/usr/bin/env bash
# usage: smoke.sh ARCHIVE | raftlab | raftlab-server
# Uses an archive, or that program of the PATH, as a new user would. It needs only a bare system,
# so it also runs in the images. Give it a network of its own: its cluster takes the default ports.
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

# unpack <archive>: under an awkward name, and with only a link in the PATH.
unpack() {
  tar -xzf "$1" -C "$place"
  mv "$place"/raftlab-* "$place/my tööls"
  mkdir "$place/links"
  ln -s "$place/my tööls/bin/raftlab" "$place/links"
  PATH=$place/links:$PATH
  [[ -x $place/links/raftlab ]] || fail "$1 lacks the program bin/raftlab"
}

program=raftlab
place=$(mktemp -d)
trap 'jobs -pr | xargs -r kill; wait; rm -rf "$place"' EXIT
case $#:${1:-} in
  1:raftlab | 1:raftlab-server) program=$1 ;;
  1:*.tar.gz) unpack "$1" ;;
  *) fail "smoke.sh: expected one archive, raftlab or raftlab-server, not '$*'" ;;
esac
mkdir "$place/work"
cd "$place/work"

says "Run a local cluster" "$program" cluster --help
if [[ $program == raftlab ]]; then
  says "5 scenarios: all as expected" raftlab demo
  says "now leads term" raftlab play <<<$'SetX=10\nstop leader\nquit'
  says "open it in a browser" raftlab lab
  says my_raft.py raftlab grade --new python
  echo "the demo, play and lab work"
fi

mkfifo keys
timeout 300 "$program" cluster >events 2>&1 <keys &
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
echo "a failover works"
