#!/bin/sh
# Installs the tree that was built in BUILD, then builds and runs tests/consumer against it.
# usage: install_test.sh BUILD [COMPILER]
set -eu
build=$1
compiler=${2:-g++}
# shellcheck source=tests/house/consumer.sh
. tests/house/consumer.sh

# GNU install folders differ (lib, lib64, lib/x86_64-linux-gnu): CMake finds any under the prefix.
quietly cmake --install "$build" --prefix "$place/installed"
quietly cmake -G Ninja -S "$consumer" -B "$place/build" -DCMAKE_CXX_COMPILER="$compiler" \
  -DCMAKE_PREFIX_PATH="$place/installed" -DCMAKE_CXX_FLAGS="${CXXFLAGS:-}"
quietly cmake --build "$place/build"
"$place/build/consumer"
quietly "$place/build/own_rules" hunt --seeds 1..3

# The runtime: the program of docs/runtime.md, and the bank.
if grep -rE '#include *<(asio|openssl|xxhash)' "$place/installed/include"; then exit 1; fi
mkdir "$place/counter"
block() { sed -n "/^<!-- file: $1 -->/,/^\`\`\`\$/p" docs/runtime.md | sed '1,2d;$d'; }
for file in counter.cpp CMakeLists.txt; do block $file >"$place/counter/$file"; done
configure_counter() {
  cmake -G Ninja -S "$place/counter" -B "$place/counter/build" -DCMAKE_CXX_COMPILER="$compiler" \
    -DCMAKE_PREFIX_PATH="$place/installed" -DCMAKE_CXX_FLAGS="${CXXFLAGS:-}" "$@"
}
fails_with "apt-get install libssl-dev" configure_counter -DCMAKE_DISABLE_FIND_PACKAGE_OpenSSL=ON
quietly configure_counter -DCMAKE_DISABLE_FIND_PACKAGE_OpenSSL=OFF
quietly cmake --build "$place/counter/build"
quietly python3 tests/run.py --program counter="$place/counter/build/counter" \
  tests/runtime/manual_test.py Counter
quietly python3 tests/run.py --program bank="$place/build/bank" tests/runtime/bank_test.py Example

# The database of docs/database.md.
mkdir "$place/sql"
cp examples/database.cpp "$place/sql/counter.cpp"
block CMakeLists.txt | sed 's/runtime/sqlite/' >"$place/sql/CMakeLists.txt"
quietly cmake -G Ninja -S "$place/sql" -B "$place/sql/build" -DCMAKE_CXX_COMPILER="$compiler" \
  -DCMAKE_PREFIX_PATH="$place/installed" -DCMAKE_CXX_FLAGS="${CXXFLAGS:-}"
quietly cmake --build "$place/sql/build"
fails_with "usage: database" "$place/sql/build/counter"

# Without C++23, the compiler names the cause and stops.
"$compiler" -std=c++20 -fsyntax-only -I "$place/installed/include" examples/smallest_host.cpp \
  2>&1 | grep 'error:' >"$place/errors"
if ! head -n 1 "$place/errors" | grep -q 'needs C++23' || grep -qv 'needs C++23' "$place/errors"
then
  cat "$place/errors"
  exit 1
fi

# The checker of linearizability can be installed by itself.
quietly cmake --install "$build" --component linear --prefix "$place/linear"
quietly cmake -G Ninja -S "$consumer" -B "$place/alone" -DCMAKE_CXX_COMPILER="$compiler" \
  -DCMAKE_PREFIX_PATH="$place/linear" -DCMAKE_CXX_FLAGS="${CXXFLAGS:-}" -DLINEAR_ALONE=ON
quietly cmake --build "$place/alone"
"$place/alone/consumer"
python3 tests/first_host_test.py "$place/installed" "$compiler"

# With what pkg-config says.
if command -v pkg-config >/dev/null; then
  PKG_CONFIG_PATH=$(dirname "$(find "$place/installed" -name raftlab-raft.pc)")
  export PKG_CONFIG_PATH
  # shellcheck disable=SC2046
  (cd "$place" && quietly "${CMAKE_CXX_COMPILER_LAUNCHER:-env}" "$compiler" -std=c++23 \
    -c examples/own_rules.cpp $(pkg-config --cflags raftlab-cli))
  # shellcheck disable=SC2046
  quietly "$compiler" "$place/own_rules.o" $(pkg-config --libs raftlab-cli) -o "$place/by_hand"
  quietly "$place/by_hand" hunt --seeds 1..3
  # shellcheck disable=SC2046
  quietly "$compiler" "$place"/counter/build/CMakeFiles/counter.dir/counter.cpp.o \
    $(pkg-config --libs raftlab-runtime) -o "$place/by_pkg_config"
else
  echo "SKIPPED: the files for pkg-config: pkg-config is not installed"
fi
