#!/bin/sh
# Installs Debian's package of a build on a bare Debian, and uses it there as a plain user.
# usage: bare_debian_test.sh BUILD [RELEASE]
set -eu
build=$1

skip() {
  echo "the package was not installed on a bare Debian: $*"
  exit 77
}
for tool in cpack dpkg-shlibdeps apt-get; do
  command -v "$tool" >/dev/null || skip "$tool is not installed"
done
# shellcheck source=tools/bootstrap.sh
. tools/bootstrap.sh
release=${2:-$release}
why=$(why_no_bootstrap)
[ -z "$why" ] || skip "$why"

place=$(mktemp -d)
trap 'rm -rf --one-file-system "$place"' EXIT
trap 'exit 130' HUP INT TERM
root=$place/root
quietly() { "$@" >"$place/log" 2>&1 || { cat "$place/log"; return 1; }; }

quietly cpack --config "$build/CPackConfig.cmake" -G DEB -B "$place/package"
chmod 755 "$place"
quietly bootstrap "$root" || skip "debootstrap failed, see above"

as_user() { chroot --userspec=nobody:nogroup "$root" env -i PATH=/usr/bin:/bin "$@"; }

cp "$place"/package/*.deb "$root/tmp/raftlab.deb"
quietly inside "$root" apt-get -q -y install --no-install-recommends man-db
quietly inside "$root" apt-get -q -y install --no-install-recommends /tmp/raftlab.deb

# says <text> <command>...: the plain user runs the command in $folder, and its output has the text.
says() {
  text=$1
  shift
  as_user sh -c "cd $folder && $*" >"$place/said" 2>&1 && grep -q "$text" "$place/said" && return
  echo "in $folder: \`$*\` did not say '$text':"
  cat "$place/said"
  exit 1
}
for folder in / /usr/share /tmp; do
  says "5 scenarios: all as expected" raftlab demo
  says "^challenge/1-basic-election " raftlab list
  says "raftlab run my.yaml" man raftlab
  says "^  raftlab lab$" raftlab demo
  says " /usr/share/doc/raftlab/docs/tutorial.md$" raftlab demo
  if [ -e "$build/share/raftlab/lab/core.wasm" ]; then
    says "KB; open it in a browser" raftlab lab
  else
    says "without the lab: /usr/share/raftlab/lab is missing" ! raftlab lab
  fi
  says "^raftlab [0-9]" raftlab --version
done
says "raftlab cluster" man raftlab-server

# The server, for a minute at most, on two ports that are free.
ports=$(python3 -c 'import socket
both = [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]
print(*(each.getsockname()[1] for each in both))')
cat >"$root/tmp/serve.sh" <<'END'
timeout 60 raftlab serve --listen "127.0.0.1:$1" --peer "127.0.0.1:$2" &
trap 'kill $! && wait' EXIT
until exec 3<>"/dev/tcp/127.0.0.1/$1"; do kill -0 $! && sleep 0.1 || exit; done
printf 'SET x 10\r\nEVAL "return cjson.encode({bit.bor(redis.call([[GET]], [[x]]), 1)})" 0\r\n' >&3
head -n 3 <&3
END
chmod 644 "$root/tmp/serve.sh"
says '^\[11\]' bash /tmp/serve.sh "$ports"
says "^raftlab-server [0-9]" raftlab-server --version
quietly inside "$root" apt-get -q -y purge raftlab
left=$(find "$root/usr" "$root/etc" "$root/var/lib/raftlab" -name '*raftlab*' 2>/dev/null || true)
[ -z "$left" ] || { echo "left behind: $left"; exit 1; }
echo "installed and used on a bare Debian ($release): $(cat "$place/said")"
