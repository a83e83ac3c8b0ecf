#!/usr/bin/env bash
# usage: conda.sh gcc|cmake|node|helm|control-plane|actionlint|go|redis
# Installs these programs from conda-forge into build/, once, and prints their folder.
# Exits with 77 if there is no conda.
set -euo pipefail
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd)
# shellcheck source=tools/setup.sh
source "$root/tools/setup.sh"

packages=(kubernetes-helm=4)
case ${1:-} in
  gcc) packages=("gxx_impl_linux-$(uname -m | sed s/x86_//)=16") ;;
  cmake) packages=(cmake=4.4) ;;
  node) packages=(nodejs=26) ;;
  helm) ;;
  control-plane) packages+=(kubernetes-server=1.34 kubernetes-client=1.34 etcd) ;;
  actionlint) packages=(actionlint=1.7) ;;
  go) packages=(go-nocgo=1.26) ;;
  redis) packages=(redis-server=8.8 redis-py=7) ;;
  *)
    say "expected gcc, cmake, node, helm, control-plane, actionlint, go or redis, not '$*'"
    exit 2
    ;;
esac
prefix=$root/build/$1/env
lock "$1"
if ! grep -qsxF "${packages[*]}" "$prefix/installed"; then
  conda=$(command -v micromamba || command -v mamba || command -v conda) || exit 77
  rm -rf "$prefix"
  quietly "$root/build/$1/install.log" "$conda" create --yes --prefix "$prefix" \
    --override-channels --channel conda-forge "${packages[@]}"
  echo "${packages[*]}" >"$prefix/installed"
fi
echo "$prefix/bin"
