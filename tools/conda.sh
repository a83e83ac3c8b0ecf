#!/usr/bin/env bash
# usage: conda.sh gcc|gcc-arm64|cmake|node|helm|control-plane|actionlint|go|redis
# Installs these programs from conda-forge into build/, once, and prints their folder. gcc-arm64 is
# only the libraries of GCC for ARM64.
# Exits with 77 if there is no conda.
set -euo pipefail
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=tools/setup.sh
source "$root/tools/setup.sh"

# The wrapper finds the compiler from its own place, so that a checkout can move.
wrap_gcc() {
  local compiler
  compiler=$(uname -m)-conda-linux-gnu-g++
  # Programs would look for libraries here first, and load conda's zlib.
  sed -i 's/ *%{!static:-rpath [^}]*}//' "$("$prefix/bin/$compiler" -print-file-name=specs)"
  cat >"$folder/g++" <<END
#!/bin/sh
# With the system's libraries, except for its old libstdc++. No assertion names this folder.
prefix=\$(cd -P "\${0%/*}/.." && pwd)
exec "\$prefix/bin/$compiler" --sysroot=/ -static-libstdc++ -static-libgcc \\
  -fmacro-prefix-map="\$prefix/=" "\$@"
END
  chmod +x "$folder/g++"
}

wrap_clang() {
  cat >"$folder/clang++-22" <<'END'
#!/bin/sh
# With the C++ library of the g++ beside it, except for another target, such as WebAssembly.
# clang also takes that GCC's linker, which needs the sysroot to find the system's libraries.
gcc=$(dirname "$("${0%/*}/g++" -print-libgcc-file-name)")
case " $* " in *" --target="*) exec clang-22 --driver-mode=g++ "$@" ;; esac
exec clang-22 --driver-mode=g++ --start-no-unused-arguments --gcc-install-dir="$gcc" \
  --sysroot=/ -Xlinker -rpath="$gcc" --end-no-unused-arguments "$@"
END
  chmod +x "$folder/clang++-22"
}

# These go first in a PATH, so their folder lacks what comes with them, such as another openssl.
set_apart() {
  mkdir "$folder"
  case $1 in
    gcc) wrap_gcc; wrap_clang ;;
    cmake) ln -s ../bin/{cmake,cpack,ctest} "$folder" ;;
    node) ln -s ../bin/{node,npm} "$folder" ;;
  esac
}

packages=(kubernetes-helm=4)
case ${1:-} in
  gcc) packages=("gxx_impl_linux-$(uname -m | sed s/x86_//)=16") ;;
  gcc-arm64) packages=({libgcc,libstdcxx}-devel_linux-aarch64=16) ;;
  cmake) packages=(cmake=4.4) ;;
  node) packages=(nodejs=26) ;;
  helm) ;;
  control-plane) packages+=(kubernetes-server=1.34 kubernetes-client=1.34 etcd) ;;
  actionlint) packages=(actionlint=1.7) ;;
  go) packages=(go-nocgo=1.26) ;;
  redis) packages=(redis-server=8.8 redis-py=7) ;;
  *)
    say "expected gcc, gcc-arm64, cmake, node, helm, control-plane, actionlint, go or redis," \
      "not '$*'"
    exit 2
    ;;
esac
prefix=$root/build/$1/env
folder=$prefix/bin
if [[ $1 =~ ^(gcc|cmake|node)$ ]]; then folder=$prefix/path; fi
if [[ $1 == gcc-arm64 ]]; then folder=$prefix/lib/gcc/aarch64-conda-linux-gnu; fi
lock "$1"
if ! grep -qsxF "${packages[*]}" "$prefix/installed"; then
  conda=$(command -v micromamba || command -v mamba || command -v conda) || exit 77
  say "fetching ${packages[*]} from conda-forge into build/$1"
  rm -rf "$prefix"
  quietly "$root/build/$1/install.log" "$conda" create --yes --prefix "$prefix" \
    --override-channels --channel conda-forge "${packages[@]}"
  echo "${packages[*]}" >"$prefix/installed"
fi
if [[ ! -d $folder ]]; then set_apart "$1"; fi
echo "$folder"
