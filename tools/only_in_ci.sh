#!/bin/sh
# Runs a test's command with CI=true, and skips the test otherwise.
if [ "${CI:-}" != true ]; then
  echo "it needs the developers' tools, so it runs with CI=true alone"
  exit 77
fi
exec "$@"
