#!/usr/bin/env bash
# Runs each command of the README on a bare Debian that has only git and micromamba: a package that
# our scripts forget to install cannot hide there. The checkout goes there as it is, uncommitted
# changes too.
# `./raftlab cluster` and its clients come last, and get a bare system of their own.
# usage: bare.sh [RELEASE [COMMAND...]]   The commands take the place of the README's.
set -euo pipefail
# shellcheck source=tools/bootstrap.sh
source tools/bootstrap.sh

say() { echo "dev bare: $*" >&2; }
refuse() { say "$1" && exit "$2"; }

release=${1:-$release}
why=$(why_no_bootstrap)
[[ -z $why ]] || refuse "$why" 3
command -v micromamba >/dev/null || refuse "micromamba is not installed" 3
# Mounts in a namespace of our own end with us, however we end.
if [[ -z ${RAFTLAB_OWN_MOUNTS:-} ]]; then RAFTLAB_OWN_MOUNTS=1 exec unshare --mount "$0" "$@"; fi

listed=$(python3 tests/readme_test.py --list) || refuse "it needs python3 to read the README" 3
mapfile -t commands <<<"$listed"
if [[ $# -gt 1 ]]; then commands=("${@:2}"); fi

place=$(mktemp -d)
bare=$place/root
other=$place/other
cluster=
times=()
clean_up() {
  if [[ -n $cluster ]]; then kill -INT -- "-$cluster" || true; fi
  wait
  umount --quiet --lazy {"$bare","$other"}/{proc,dev/pts} || true
  rm -rf --one-file-system "$place"
}
trap clean_up EXIT
trap 'exit 130' HUP INT TERM
quietly() { "$@" >"$place/log" 2>&1 || { cat "$place/log" >&2 && refuse "$1 failed" 3; }; }

mount_in() {
  mount -t proc proc "$1/proc"
  mount -t devpts -o newinstance,ptmxmode=666 devpts "$1/dev/pts"
  ln -sf pts/ptmx "$1/dev/ptmx"
}

# run <system> <command>
run() {
  local began=$SECONDS
  say "\$ $2"
  inside "$1" sh -c "cd $checkout && $2" </dev/null ||
    refuse "\`$2\` failed with exit code $?, see above" 1
  say "that took $((SECONDS - began)) s"
  times+=("$(printf '%5d s  %s' "$((SECONDS - began))" "$2")")
}

# The other system gets the objects that the first has compiled. It still configures and links for
# itself, and Ninja compiles an object again if one of its headers is missing there.
share_objects() {
  [[ -d $bare$checkout/build/release ]] || return 0
  (cd "$bare$checkout" && cp -a --parents -t "$other$checkout" \
    build/release/.ninja_{log,deps} build/release/CMakeFiles/raftlab*.dir)
}

# start_cluster <command>: returns when it serves. It has a network of its own, so its ports are
# free, and its clients can reach no other server.
start_cluster() {
  run "$other" "./raftlab cluster --help >/dev/null"  # installs and builds, which needs the network
  if inside "$other" dpkg-query -W libyaml-cpp-dev esbuild 2>/dev/null | grep . ||
    [[ -e $other$checkout/build/release/raftlab ]]; then
    refuse "./raftlab cluster has installed or built what only the program raftlab needs" 1
  fi
  quietly inside "$other" apt-get -q -y install --no-install-recommends redis-tools iproute2
  say "\$ $1"
  set -m  # a group of its own, which gets Ctrl-C as from a terminal
  unshare --net chroot "$other" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root \
    sh -c "ip link set lo up && cd $checkout && exec $1" </dev/null &
  cluster=$!
  set +m
  for _ in {1..120}; do
    sleep 0.5
    if [[ $(as_client "redis-cli -p 7003 ping" 2>&1) == PONG ]]; then return; fi
  done
  refuse "\`$1\` does not serve, see above" 1
}

as_client() {
  [[ $(readlink "/proc/$cluster/ns/net") != $(readlink /proc/self/ns/net) ]] &&
    nsenter --net --target "$cluster" chroot "$other" sh -c "$1" </dev/null
}

stop_cluster() {
  local pid=$cluster
  cluster=
  kill -INT -- "-$pid"
  wait "$pid" || refuse "./raftlab cluster ended with exit code $? after Ctrl-C" 1
}

say "making a bare Debian ($release); this takes a minute"
quietly bootstrap "$bare"
mount_in "$bare"
quietly inside "$bare" apt-get -q -y install --no-install-recommends git
quietly add_sources "$bare"

checkout=/checkout
quietly git clone --no-hardlinks . "$bare$checkout"
git diff --binary HEAD | git -C "$bare$checkout" apply --allow-empty
git ls-files -z --others --exclude-standard | xargs -0 -r cp -a --parents -t "$bare$checkout"
cp -a --one-file-system "$bare" "$other"
mount_in "$other"

for command in "${commands[@]}"; do
  if [[ ! $command =~ ^(\./raftlab\ cluster|redis-cli) ]]; then run "$bare" "$command"; fi
done
share_objects
for command in "${commands[@]}"; do
  if [[ -n $cluster && $command != redis-cli* ]]; then stop_cluster; fi
  case $command in
    './raftlab cluster'*) start_cluster "$command" ;;
    redis-cli*)
      say "\$ $command"
      # With -e, an error reply is a failure.
      as_client "${command/redis-cli/redis-cli -e}" || refuse "\`$command\` failed, see above" 1
      ;;
  esac
done
if [[ -n $cluster ]]; then stop_cluster; fi
say "the times, in which each command reuses what those above it have built:"
printf '%s\n' "${times[@]}" >&2
say "all ${#commands[@]} commands succeeded, in $SECONDS s"
