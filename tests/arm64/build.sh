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

skip() { echo "$*" && exit 77; }

# The packages of tools/needs.sh that the build finds by a header.
libraries() {
  awk '$1 ~ /base|server|test/ && $3 ~ /^</ { printf "%s,", $2 }' <<<"$NEEDS"
  echo libc6-dev,libstdc++6
}

unpack_libraries() {
  local link
  if [[ -z $release || -z $(mirror) ]]; then skip "apt knows no mirror of Debian"; fi
  rm -rf "$sysroot"
  mmdebstrap --quiet --mode=chrootless --variant=extract --architectures=arm64 \
    --setup-hook="cp -r /etc/apt/apt.conf.d \"\$1/etc/apt\"" \
    --include="$(libraries)" "$release" "$sysroot" "$(mirror)"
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

lock arm64
if ! libraries | cmp -s - "$sysroot/packages"; then unpack_libraries; fi
quietly "$out/configure.log" cmake -S "$root" -B "$out" --preset release \
  --toolchain "$root/tests/arm64/toolchain.cmake" "-DCMAKE_SYSROOT=$sysroot" \
  "-DCMAKE_CXX_COMPILER_LAUNCHER=$root/tools/try-ccache" \
  -DRAFTLAB_BUILD_TESTS=ON -DRAFTLAB_BUILD_SERVER=ON
build arm64 "$@"

mkdir -p "$out/emulated"
for target in "$@"; do
  # This processor has no pointer authentication, which is slow to emulate.
  printf '#!/usr/bin/env bash\nexec qemu-aarch64 -cpu neoverse-n1 -L %q %q "$@"\n' \
    "$sysroot" "$out/$target" | install /dev/stdin "$out/emulated/$target"
done
