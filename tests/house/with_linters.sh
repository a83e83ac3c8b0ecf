#!/usr/bin/env bash
# Runs a test's command, or skips the test if a linter is missing.
root=$PWD
# shellcheck source=tools/setup.sh
source tools/setup.sh
absent=$(missing package lint)
if [[ -n $absent ]]; then
  echo "not installed: ${absent//$'\n'/, }; ./dev lint installs what the linters need"
  exit 77
fi
exec "$@"
