#!/bin/sh
# ShellCheck has nothing to say about our scripts.
if ! command -v shellcheck >/dev/null; then
  echo "shellcheck is not installed"
  exit 77
fi
shellcheck -x raftlab dev .ci/run tools/*.sh tools/try-ccache tests/arm64/*.sh tests/house/*.sh \
  tests/deploy/support/*.sh tests/release/*.sh grading/grade-all.sh grading/mit/build.sh \
  grading/gradescope/setup.sh grading/gradescope/run_autograder
