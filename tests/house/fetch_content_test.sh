#!/bin/sh
# Builds and runs tests/consumer with FetchContent, from a git repository with today's sources.
# usage: fetch_content_test.sh [COMPILER]
set -eu
compiler=${1:-g++}
# shellcheck source=tests/house/consumer.sh
. tests/house/consumer.sh

# At first without OpenSSL, which only the runtime needs.
mkdir "$place/repository"
cp -R CMakeLists.txt LICENSE NOTICE cmake src "$place/repository"
git -C "$place/repository" init --quiet --initial-branch main
git -C "$place/repository" add .
git -C "$place/repository" -c user.name=a -c user.email=a@b.invalid commit --quiet --message a
sed -n '/^include(FetchContent)/,/^FetchContent_MakeAvailable/p' docs/reference/runtime.md |
  sed "s|/path/to/raftlab|$place/repository|" >"$place/fetch.cmake"
quietly cmake -G Ninja -S "$consumer" -B "$place/sources" -DCMAKE_CXX_COMPILER="$compiler" \
  -DCMAKE_CXX_FLAGS="${CXXFLAGS:-}" -DFETCH="$place/fetch.cmake" \
  -DCMAKE_DISABLE_FIND_PACKAGE_OpenSSL=ON
quietly cmake --build "$place/sources"
"$place/sources/consumer"
# That project builds only the library that it links, and installs only its own program.
quietly cmake --install "$place/sources" --prefix "$place/own"
made=$(find "$place/sources" "$place/own" -name 'libraftlab_*' -printf '%f ')
if [ "$made" != "libraftlab_raft.a " ]; then
  echo "expected libraftlab_raft.a alone, found: $made"
  exit 1
fi
fails_with "apt-get install libssl-dev" cmake --build "$place/sources" --target bank
quietly cmake "$place/sources" -DCMAKE_DISABLE_FIND_PACKAGE_OpenSSL=OFF
quietly cmake --build "$place/sources" --target bank
quietly python3 tests/run.py --program bank="$place/sources/bank" \
  tests/runtime/bank_test.py Example
