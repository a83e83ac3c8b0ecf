#!/usr/bin/env bash
# Runs a test's command, or skips the test if a linter is missing.
root=$PWD
# shellcheck source=tools/setup.sh
source tools/setup.sh
if [[ -n $(missing name lint) ]]; then
  echo "a linter is not installed; ./dev lint installs them"
  exit 77
fi
exec "$@"
