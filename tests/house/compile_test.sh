#!/bin/sh
# Compiles sources as one kind of user would, without making anything: warnings are errors.
# usage: compile_test.sh COMPILER lower    the floors that have the standard library alone, without
#                                          exceptions, as the browser needs them
#        compile_test.sh COMPILER bench    the benchmarks
#        compile_test.sh COMPILER headers INCLUDE    each header that others see, alone: it includes
#                                          what it needs. The build writes them to INCLUDE.
set -eu
compiler=$1
what=$2
include=${3:-}
if ! "$compiler" --version >/dev/null 2>&1; then
  echo "$compiler is not installed"
  exit 77
fi
# A compiler cache skips what it has seen pass. It needs the source as a file, with the same name in
# each checkout.
cache=$(command -v ccache || echo env)
mkdir -p build/checks
unit=build/checks/$what-${compiler##*/}.cpp
set -- -std=c++23 -c -fsyntax-only -Wall -Wextra -Wpedantic -Werror -x c++ \
  -Isrc/core -Isrc/laboratory -Isrc/library -Isrc/server
case $compiler in
  # Only ccache needs the -c. Google Benchmark's macros use __COUNTER__.
  clang*) set -- "$@" -Wno-unused-command-line-argument -Wno-c2y-extensions ;;
esac
case $what in
  lower)
    # As one source: what they include is read once.
    find src/core/raft src/core/text src/core/linear src/core/trace src/laboratory/kv \
      src/laboratory/explain src/laboratory/sim src/laboratory/properties \
      -name '*.cpp' ! -name '*_test.cpp' ! -name "*_test_support.cpp" | sort |
      sed 's/.*/#include "&"/' >"$unit"
    "$cache" "$compiler" "$@" -fno-exceptions -I . "$unit"
    ;;
  bench)
    if ! echo '#include <benchmark/benchmark.h>' | "$compiler" -E -x c++ - >/dev/null 2>&1; then
      echo "Google Benchmark is not installed"
      exit 77
    fi
    # What is in bench/peers needs what it is measured against. The others are compiled as one, so
    # each program's main() gets a name of its own.
    find bench -name '*.cpp' ! -path 'bench/peers/*' | sort |
      awk '{ printf "#define main main%d\n#include \"%s\"\n#undef main\n", NR, $0 }' >"$unit"
    "$cache" "$compiler" "$@" -I . "$unit"
    ;;
  headers)
    : >"$unit"
    unit=$PWD/$unit
    cd "$include"
    find raftlab -name '*.h' -print0 |
      xargs -0 -P "$(nproc)" -I '{}' "$cache" "$compiler" "$@" -I . -include '{}' "$unit"
    ;;
esac
