#!/bin/sh
# Builds the lab in the directory $1 into ./program, for `raftlab grade DIRECTORY`.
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

(cd "$adapter" && go build -o "$work/prepare" ./prepare)
./prepare "$1" "$adapter/lab" "$(go env GOROOT)"
cd module
go build -mod=mod -overlay ../overlay.json -ldflags=-w -o ../program ./raftlab/main
cd ..
# A bug may end the probe early. The tests then name it.
limit=$(command -v timeout) || true
${limit:+"$limit" 60} ./program probe >/dev/null 2>&1 || true
./program describe
