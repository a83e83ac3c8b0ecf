# shellcheck shell=bash
# The subcommands of ./dev that lint and test (docs/testing.md). It sources this after setup.sh.

: "${root:?is set by the caller}"

# Set by choose(): ctest's arguments that choose the tests, and a sentence about the other tests.
chosen=()
left_out=
timeout=600  # seconds, for a test that has no limit of its own
readonly SANITIZED='^(sanitizers|threads)$'  # presets
readonly CHECKED=$root/build/checked  # names the last commit on which `check` passed

# The last line of a test run, for whoever counts: what could not even begin is one failure.
could_not_begin() {
  say "$@"
  echo "0 passed, 1 failed"
  exit 1
}

# Tries once for each checkout, so that nobody waits for a missing network at each run.
want_ccache() {
  if [[ -e $root/build/no-ccache ]] || install_missing cache; then return; fi
  say "going on without: builds are not cached until you install ccache, or ./dev test --all does"
  { mkdir -p "$root/build" && : >"$root/build/no-ccache"; } 2>/dev/null || true
}

# need_for_tests <group>...
need_for_tests() {
  need "$@" || could_not_begin "the tests need what is listed above"
  want_ccache
}

# For the tiers all and thorough.
need_developer_tools() {
  # Not every system has this clang-tidy. With CI=true, the skipped lint fails the run.
  need lint || say "going on without: lint is skipped"
  need dev bare bench peers format clang lab cache ||
    say "going on without: tests that need these are skipped"
  if [[ -n $(missing name clang) ]]; then
    could_not_begin "clang 22 is missing, so the tests cannot run under sanitizers"
  fi
}

want_thorough_tools() {
  need slurm || say "going on without: its test is skipped"
  if [[ $(uname -m) != x86_64 ]]; then return; fi
  need arm64 vm || say "going on without: the tests of ARM64 and systemd are skipped"
}

# choose <tier> <filter>: the tiers are challenge, standard, all and thorough
# (cmake/RaftlabTests.cmake). A filter finds the tests of each tier, unless that is standard.
choose() {
  case $1 in
    challenge)
      chosen=(--tests-regex '^(solution|raft|shipped)/')
      left_out="all but the challenge's solution, the core and the scenarios. To test
  the simulator: ./dev test --standard '^(kv|sim|spec|properties|linear|scenario)/'
  the runtime:  ./dev test --standard '^(machine|wal|node|runtime)/'
  the server:   ./dev test --standard '^(redis|server|torment|simulator)/'
  the grader:   ./dev test --standard '^autograder/'
  all of these: ./dev test --standard, or with browsers, lint and sanitizers: ./dev test --all"
      ;;
    standard)
      chosen=(--label-exclude 'slow|thorough')
      left_out="browsers, tests that compile or take long, torment, lint and sanitizers;"
      left_out+=" ./dev test --all runs them"
      ;;
    all)
      if [[ -z $2 ]]; then chosen=(--label-exclude thorough); fi
      left_out="more seeds, the laboratory under sanitizers, and the slowest tests;"
      left_out+=" ./dev test --thorough runs them all, and ./dev nightly some in turn"
      ;;
    thorough) left_out=nothing ;;
  esac
  if [[ -n $2 ]]; then
    timeout=3600  # a thorough test may compile the whole project
    chosen+=(--tests-regex "$2")
    left_out="the tests that were not asked for; ./dev test --all runs what CI runs"
  fi
}

# targets_of <preset>: what the chosen tests need, a line each. Fails if none is chosen there.
targets_of() { "$PYTHON" tools/test_targets.py "$root/build/$1" "${chosen[@]}"; }

# configure_tests <tier> <preset>
configure_tests() {
  local preset=$2 lab=OFF parts=ON
  if [[ $1 == challenge ]]; then parts=OFF; fi
  case $preset/$1 in
    release/all | release/thorough) if [[ -z $(missing name lab) ]]; then lab=ON; fi ;;
  esac
  configure "$preset" -DRAFTLAB_BUILD_TESTS=ON \
    -DRAFTLAB_BUILD_{RUNTIME,SERVER}="$parts" "-DRAFTLAB_BUILD_LAB=$lab"
}

# build_tests <tier> <preset>
build_tests() {
  local preset=$2 targets=()
  lock "$preset" && configure_tests "$@" || return
  mapfile -t targets < <(targets_of "$preset")
  if [[ ${#targets[@]} != 0 ]]; then build "$preset" "${targets[@]}" || return; fi
  unlock
}

# with_quick_python <command>...: the grader's tests start Python thousands of times. So it keeps
# what it compiles, and `python3` is no version manager's script, which takes ten times as long.
with_quick_python() {
  mkdir -p "$root/build/python"
  if [[ $PYTHON == /* ]]; then ln -sf "$PYTHON" "$root/build/python/python3"; fi
  PATH=$root/build/python:$PATH PYTHONDONTWRITEBYTECODE='' PYTHONPYCACHEPREFIX=$root/build/pycache \
    "$@"
}

# run_tests <tier> <preset>: leaves ctest's report in tests.xml of the build folder.
run_tests() {
  local folder=$root/build/$2 effort=100 seconds=$timeout slots
  # A test that computes takes three slots, and one that mostly waits takes one. Under sanitizers,
  # those compute more, too.
  slots=$((3 * $(cores) + 5))
  if [[ $2 =~ $SANITIZED ]]; then slots=$((3 * $(cores))); fi
  if [[ $1 == thorough ]]; then effort=10000; fi
  if [[ $2 =~ $SANITIZED ]]; then effort=$((effort / 10)); fi
  effort=${RAFTLAB_EFFORT:-$effort}
  if [[ $((3 * effort)) -gt $seconds ]]; then seconds=$((3 * effort)); fi
  rm -f "$folder/tests.xml"
  echo "$effort" >"$folder/effort"  # for the command that repeats a failure
  say "running the tests; build/$2/tests.log shows each as it ends"
  RAFTLAB_EFFORT=$effort with_quick_python counting "$folder/tests.log" \
    ctest --test-dir "$folder" --parallel "$slots" "${chosen[@]}" --no-tests=error \
    --timeout "$seconds" --output-on-failure --output-junit "$folder/tests.xml" \
    --test-output-size-passed 100000 --test-output-size-failed 1000000
}

# timed <command>...: says how long it took, if that is worth a line.
timed() {
  local began=$SECONDS code=0
  "$@" || code=$?
  if [[ $((SECONDS - began)) -ge 10 ]]; then say "that took $((SECONDS - began)) s"; fi
  return "$code"
}

# test_in <tier> <preset>...: builds and runs the chosen tests in each, and sums up.
test_in() {
  local tier=$1 preset code=0 reports=()
  shift
  for preset in "$@"; do
    timed build_tests "$tier" "$preset" || could_not_begin "the build failed, see above"
  done
  for preset in "$@"; do
    # A filter may choose tests that only one of the builds has.
    if [[ ${#reports[@]} != 0 ]] && ! targets_of "$preset" >/dev/null; then continue; fi
    timed run_tests "$tier" "$preset" || code=$?
    reports+=("$root/build/$preset/tests.xml")
  done
  "$PYTHON" tools/test_report.py --left-out "$left_out" "$code" "${reports[@]}"
}

# The last commit on which `check` passed. Else the last that was pushed, or this checkout's first.
last_checked() {
  git rev-parse --quiet --verify --short "$(cat "$CHECKED" 2>/dev/null)^{commit}" ||
    git merge-base HEAD '@{upstream}' 2>/dev/null ||
    { echo HEAD && git log --walk-reflogs --format=%h; } | tail -n 1
}

# run_linters <argument of lint.py>
run_linters() {
  # For the headers as others include them.
  lock release && configure release || return "$CANNOT_SET_UP"
  unlock
  "$PYTHON" tools/lint.py build/release/include "$1"
}

# lint [COMMIT]
lint() {
  if [[ ${1:-} == -* || $# -gt 1 ]]; then
    say "lint takes one commit, not '$*'"
    exit 2
  fi
  need base server test lint || exit "$CANNOT_SET_UP"
  run_linters "${1:-$(last_checked)}"
}

# The solution's verdict takes seconds, so it comes first; the summary counts it again as one test.
# The rest is built where ./raftlab demo finds it.
test_challenge() {
  build_solution tests || could_not_begin "the solution's tests were not built, see above"
  build/solution/tests | sed 's/^[0-9]* passed/the small Raft of solution\/: &/' || true
  need base challenge || could_not_begin "the tests need what is listed above"
  choose_quick_compiler
  choose challenge ""
  test_in challenge small
}

# test [--standard | --all | --thorough] [FILTER]
test_all() {
  local tier='' presets=(release)
  if [[ ${CI:-} == true ]]; then tier=all; fi
  if [[ ${1:-} =~ ^--(standard|all|thorough)$ ]]; then tier=${1#--} && shift; fi
  if [[ ${1:-} == -* || $# -gt 1 ]]; then
    say "test takes --standard, --all or --thorough, and one regular expression, not '$*'"
    exit 2
  fi
  if [[ -z $tier${1:-} ]]; then
    test_challenge
    return
  fi
  need_for_tests base server test
  if [[ $tier == all || $tier == thorough ]]; then
    need_developer_tools
    presets+=(sanitizers threads)
    if [[ -z ${1:-}$(missing name lint) ]]; then
      timed run_linters --no-analyzer || could_not_begin "lint failed, so no test has run"
    fi
  fi
  if [[ $tier == thorough ]]; then want_thorough_tools; fi
  # A filter alone finds slow tests, too, but installs nothing for them.
  choose "${tier:=all}" "${1:-}"
  test_in "$tier" "${presets[@]}"
}

# sanitize [FILTER]
sanitize() {
  need_for_tests base server test clang
  choose thorough "${1:-}"
  left_out="the tests without sanitizers, and more; ./dev test --thorough runs everything"
  test_in all sanitizers threads
}

# Prints the commit that the working tree is equal to, if there is one.
clean_commit() { if [[ -z $(git status --porcelain) ]]; then git rev-parse HEAD; fi; }

check() {
  local commit
  if [[ $# != 0 ]]; then
    say "check takes no arguments, not '$*'"
    exit 2
  fi
  commit=$(clean_commit)
  need_for_tests base server test
  need format lint || could_not_begin "the check needs what is listed above"
  timed "$PYTHON" tools/tidy.py || could_not_begin "correct the complaints, then run: ./dev tidy"
  timed run_linters "$(last_checked)" || could_not_begin "lint failed, so no test has run"
  choose standard ""
  chosen+=(--exclude-regex '^house/tidy$')
  left_out=${left_out/, lint/}
  test_in standard release
  if [[ -n $commit && $commit == "$(clean_commit)" ]]; then
    echo "$commit" >"$CHECKED"
  else
    say "build/checked stays as it is: the working tree had uncommitted changes, or has changed"
  fi
}

# thorough PRESET FILTER
thorough() {
  if [[ $# != 2 || ! $1 =~ ^(release|sanitizers|threads)$ ]]; then
    say "thorough takes release, sanitizers or threads, and a regular expression, not '$*'"
    exit 2
  fi
  need_for_tests base server test clang
  choose thorough "$2"
  chosen+=(--label-regex thorough)
  # This test compares the program with the one that clang builds, and is skipped without that.
  if [[ $1 == release && determinism/the_program_says_one_thing =~ $2 ]]; then
    { lock sanitizers && configure_tests all sanitizers && build sanitizers raftlab; } ||
      could_not_begin "the build failed, see above"
    unlock
  fi
  test_in all "$1"
}

# run_jobs <subcommand> <presets> <default minutes> [MINUTES]: runs tools/<subcommand>.py.
run_jobs() {
  local name=$1 builds=$2 minutes=${4:-$3} preset
  shift 3
  if [[ $# -gt 1 || ! $minutes =~ ^[1-9][0-9]{0,3}$ ]]; then
    say "$name takes a number of minutes from 1 to 9999, not '$*'"
    exit 2
  fi
  need_for_tests base server test
  need_developer_tools
  want_thorough_tools
  for preset in $builds; do
    lock "$preset" && configure_tests all "$preset" || exit "$CANNOT_SET_UP"
    unlock
  done
  exec "$PYTHON" "tools/$name.py" "$((60 * minutes - SECONDS))"
}

nightly() { run_jobs nightly "release sanitizers threads" 60 "$@"; }

gate() { run_jobs gate release 9999 "$@"; }
