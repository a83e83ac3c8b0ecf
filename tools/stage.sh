#!/usr/bin/env bash
# stage.sh PROGRAM FOLDER, for the Dockerfile: puts the program into FOLDER/bin, without its
# symbols, and names Debian's packages with its shared libraries in FOLDER/packages.
set -euo pipefail

[[ $# == 2 ]] || { echo "usage: $0 PROGRAM FOLDER" >&2 && exit 2; }
install -D --strip --target-directory "$2/bin" "$1"
objdump -p "$1" | awk '$1 == "NEEDED" { print "*/" $2 }' | xargs dpkg-query --search |
  grep -v '^diversion ' | cut -d: -f1 | sort -u >"$2/packages"
