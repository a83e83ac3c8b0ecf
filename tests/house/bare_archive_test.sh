#!/usr/bin/env bash
# Uses the archive of a build on a bare Debian: as a plain user, and then as an autograder.
# usage: bare_archive_test.sh BUILD [RELEASE]
set -euo pipefail
# shellcheck source=tools/bootstrap.sh
source tools/bootstrap.sh

skip() { echo "the archive was not used on a bare Debian: $*" && exit 77; }

release=${2:-$release}
why=$(why_no_bootstrap)
[[ -z $why ]] || skip "$why"
[[ $own == bookworm ]] || skip "it must be built on Debian 12"
[[ -e $1/share/raftlab/lab/core.wasm ]] || skip "the lab is not built"
for tool in patchelf ip; do command -v "$tool" >/dev/null || skip "$tool is not installed"; done

place=$(mktemp -d)
trap 'rm -rf --one-file-system "$place"' EXIT
trap 'exit 130' HUP INT TERM
bare=$place/root
bootstrap "$bare" >"$place/log" 2>&1 || { cat "$place/log" && exit 1; }
tools/archive.sh "$1" "$bare/srv"
cp -r tests/release tools/smoke.sh "$bare/srv"
chmod -R a+rX "$bare/srv"
archive=/srv/$(basename "$bare"/srv/*.tar.gz)

# The mount and all processes end with their namespaces.
contained() { unshare --pid --kill-child --mount-proc="$bare/proc" "$@"; }

if inside "$bare" bash -c 'command -v cc c++ cmake python3'; then
  echo "this Debian is not bare" && exit 1
fi
contained --net sh -c 'ip link set lo up && "$@"' - chroot --userspec=nobody:nogroup "$bare" \
  env -i PATH=/usr/bin:/bin bash /srv/smoke.sh "$archive"
contained sh -c '. tools/bootstrap.sh && inside "$@"' - "$bare" \
  bash /srv/release/autograder.sh "$archive"
echo "the archive works on a bare Debian ($release)"
