#!/bin/sh
# usage: build.sh [LAB SKELETON MODE]
# Builds the lab into ./program, for `raftlab grade DIRECTORY`, and writes what it has found out to
# ./.remarks. SKELETON is a directory or empty, and MODE is `fair` or empty. Without arguments, it
# only compiles what all labs need into Go's cache.
set -e
export GOTOOLCHAIN=local GOWORK=off GO111MODULE=on CGO_ENABLED=0
export GOFLAGS='-trimpath -buildvcs=false -modcacherw'
adapter=$(dirname "$0")
work=$PWD

version=$(go env GOVERSION 2>/dev/null) || true
case $version in
  *go1.2[5-9]* | *go1.[3-9][0-9]*) ;;
  *)
    echo "A lab of MIT 6.5840 needs Go 1.25 or later, and PATH has ${version:-none}." >&2
    echo "Install it from https://go.dev/dl/, or with: conda install -c conda-forge go" >&2
    exit 1
    ;;
esac

go build -C "$adapter" -o "$work/prepare" ./prepare
root=$(go env GOROOT)
if [ $# = 0 ]; then
  ./prepare "$root"
  exec go build -C "$adapter" -overlay "$work/overlay.json" ./lab container/heap container/list \
    log/slog math/big math/rand/v2 runtime/pprof
fi

# build_with LAB SKELETON raft|service
build_with() {
  rm -rf module merged && ./prepare "$root" "$adapter/lab" "$@" &&
    go build -C module -mod=mod -overlay "$work/overlay.json" -ldflags=-w \
      -o ../program ./raftlab/main
}

# A key-value lab that does not build fails its own tests, and leaves those of Raft alone.
if build_with "$1" "$2" service 2>service-errors; then
  rm service-errors
else
  build_with "$1" "$2" raft
fi
./program probe "$3" >.remarks
