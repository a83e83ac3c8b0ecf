# shellcheck shell=sh
# What the tests with tests/consumer share. To be sourced in the root of the sources. It copies that
# project to `consumer`, in the temporary folder `place`.
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
quietly() { "$@" >"$place/log" 2>&1 || { cat "$place/log"; exit 1; }; }
# fails_with <text> <command>...
fails_with() {
  text=$1
  shift
  if ! "$@" >"$place/log" 2>&1 && tr -s '\n ' ' ' <"$place/log" | grep -qF "$text"; then return; fi
  cat "$place/log"
  echo "expected that \`$*\` fails with: $text"
  exit 1
}
# With a compiler cache, a later run finds what this one compiles in another folder.
CMAKE_CXX_COMPILER_LAUNCHER=$(command -v ccache || true)
export CMAKE_CXX_COMPILER_LAUNCHER CCACHE_BASEDIR="$place"
cp -R --parents tests/consumer examples "$place"
# shellcheck disable=SC2034
consumer=$place/tests/consumer
