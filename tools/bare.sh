#!/usr/bin/env bash
# Runs each command of the README on a bare Debian that has git alone: a package that our scripts
# forget to install cannot hide there. The checkout goes there as it is, uncommitted changes too.
set -euo pipefail
# shellcheck source=tools/bootstrap.sh
source tools/bootstrap.sh

say() { echo "dev bare: $*" >&2; }
refuse() { say "$1" && exit "$2"; }

[[ $# == 0 ]] || refuse "it takes no arguments, not '$*'" 2
why=$(why_no_bootstrap)
[[ -z $why ]] || refuse "$why" 3
# Mounts in a namespace of our own end with us, however we end.
if [[ -z ${RAFTLAB_OWN_MOUNTS:-} ]]; then RAFTLAB_OWN_MOUNTS=1 exec unshare --mount "$0"; fi

place=$(mktemp -d)
bare=$place/root
clean_up() {
  umount --quiet --lazy "$bare/proc" "$bare/dev/pts" || true
  rm -rf --one-file-system "$place"
}
trap clean_up EXIT
trap 'exit 130' HUP INT TERM
quietly() { "$@" >"$place/log" 2>&1 || { cat "$place/log" >&2 && refuse "$1 failed" 3; }; }

say "making a bare Debian ($release); this takes a minute"
quietly bootstrap "$bare"
mount -t proc proc "$bare/proc"
mount -t devpts -o newinstance,ptmxmode=666 devpts "$bare/dev/pts"
ln -sf pts/ptmx "$bare/dev/ptmx"
quietly inside "$bare" apt-get -q -y install --no-install-recommends git

checkout=/checkout
quietly git clone --no-hardlinks . "$bare$checkout"
git diff --binary HEAD | git -C "$bare$checkout" apply --allow-empty
git ls-files -z --others --exclude-standard | xargs -0 -r cp -a --parents -t "$bare$checkout"

mapfile -t commands < <(sed -n 's/^\$ //p' README.md)
for command in "${commands[@]}"; do
  say "\$ $command"
  inside "$bare" sh -c "cd $checkout && $command" </dev/null ||
    refuse "\`$command\` failed with exit code $?, see above" 1
done
say "all ${#commands[@]} commands of the README succeeded"
