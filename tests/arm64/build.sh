#!/usr/bin/env bash
# build.sh TARGET...: cross-builds these for ARM64 in build/arm64. For each, it writes a script
# build/arm64/emulated/TARGET that runs it under qemu-user. It changes nothing outside build/.
# The exit code is 77 if this machine cannot do that.
set -euo pipefail

root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tools/setup.sh
source "$root/tools/setup.sh"
# shellcheck source=tools/bootstrap.sh
source "$root/tools/bootstrap.sh"
out=$root/build/arm64
sysroot=$out/sysroot
qemu=$out/qemu-aarch64

skip() { echo "$*" && exit 77; }

# The packages of tools/needs.sh that the build finds by a header.
libraries() {
  awk '$1 ~ /base|server|test/ && $3 ~ /^</ { printf "%s,", $2 }' <<<"$NEEDS"
  echo libc6-dev
}

# unpack <release> <architecture> <packages> <folder>
unpack() {
  if [[ -z $1 || -z $(mirror) ]]; then skip "apt knows no mirror of Debian"; fi
  rm -rf "$4"
  mmdebstrap --quiet --mode=chrootless --variant=extract --architectures="$2" \
    --setup-hook="cp -r /etc/apt/apt.conf.d \"\$1/etc/apt\"" --include="$3" "$1" "$4" "$(mirror)"
}

# Debian 12's qemu keeps a record of each page that was ever mapped. Each Lua heap reserves 8 GiB,
# so the store's tests would exhaust the memory. Debian 13's does not, and is linked statically.
unpack_qemu() {
  unpack trixie amd64 qemu-user "$out/qemu"
  mv "$out/qemu/usr/bin/qemu-aarch64" "$qemu"
  rm -rf "$out/qemu"
}

unpack_libraries() {
  local link
  unpack "$release" arm64 "$(libraries)" "$sysroot"
  # qemu would show the programs these in place of the machine's own.
  rm -rf "${sysroot:?}"/{dev,etc,tmp,var}
  if [[ ! -e $sysroot/lib ]]; then ln -s usr/lib "$sysroot/lib"; fi
  find "$sysroot" -lname '/*' | while read -r link; do
    ln -sfnr "$sysroot$(readlink "$link")" "$link"
  done
  libraries >"$sysroot/packages"
}

if [[ $(uname -m) != x86_64 ]]; then skip "the results are compared with those of x86-64"; fi
lacks=$(missing package arm64 | xargs)
if [[ -n $lacks ]]; then skip "packages are missing: apt-get install $lacks"; fi

gcc=$("$root/tools/conda.sh" gcc-arm64) || {
  [[ $? == 77 ]] && skip "micromamba is missing, which fetches GCC's libraries for ARM64"
  exit 1
}

lock arm64
if [[ ! -x $qemu ]]; then unpack_qemu; fi
if ! libraries | cmp -s - "$sysroot/packages"; then unpack_libraries; fi
quietly "$out/configure.log" cmake -S "$root" -B "$out" --preset release \
  --toolchain "$root/tests/arm64/toolchain.cmake" "-DCMAKE_SYSROOT=$sysroot" \
  "-DCMAKE_CXX_FLAGS=-D_GLIBCXX_ASSERTIONS --gcc-install-dir='$(echo "$gcc"/16.*)'" \
  "-DCMAKE_CXX_COMPILER_LAUNCHER=$root/tools/try-ccache" \
  -DRAFTLAB_BUILD_TESTS=ON -DRAFTLAB_BUILD_SERVER=ON
build arm64 "$@"

mkdir -p "$out/emulated"
for target in "$@"; do
  # This processor has no pointer authentication, which is slow to emulate.
  printf '#!/usr/bin/env bash\nexec %q -cpu neoverse-n1 -L %q %q "$@"\n' \
    "$qemu" "$sysroot" "$out/$target" | install /dev/stdin "$out/emulated/$target"
done
