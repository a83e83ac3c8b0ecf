#!/bin/sh
# kubectl, with a stand-in for `exec [-i] POD [-c CONTAINER] -- COMMAND...` (see kubelet.py).
if [ "$1" != exec ]; then exec "$REAL_KUBECTL" "$@"; fi
shift
container='*'
input=false
while [ "$1" != -- ]; do
  case $1 in
    -i) input=true ;;
    -c) container=$2 && shift ;;
    *) pod=$1 ;;
  esac
  shift
done
shift
if ! $input; then exec </dev/null; fi
# shellcheck disable=SC2086  # it may be a pattern
exec sh "$HOME/exec/$pod".$container "$@"
