# shellcheck shell=bash
# How long a build takes: its work, from the sizes of its sources, times this machine's speed.
# setup.sh sources this. Work is in seconds of one core of a 2 GHz Xeon. To renew the constants
# below, compare build/*/plan with `./dev times`, and time the probe on the same machine.

: "${root:?is set by the caller}"

readonly PROBE_MS=1750  # what compile_probes() takes there
readonly LINK_WORK=3

# plan_of <folder> <target>...: a line for each object that must be compiled: its work and its name.
plan_of() {
  local folder=$1
  shift
  # With build.ninja itself, a dry run ends at the step that may run CMake again.
  echo "include build.ninja" >"$folder/dry_run.ninja"
  { ninja -C "$folder" -f dry_run.ninja -n -v "$@" 2>/dev/null || true; } |
    FOLDER=$folder SOURCES=$root/src/laboratory awk '
    # The bytes of a source and of the sources that it includes. Generated text compiles at once.
    function size(file,   line, part, bytes) {
      while ((getline line < file) > 0) {
        if (index(file, ENVIRON["FOLDER"] "/") != 1) bytes += length(line) + 1
        if (line !~ /^#include ".*\.cpp"/) continue
        split(line, part, "\"")
        bytes += size(part[2] ~ /^\// ? part[2] : ENVIRON["SOURCES"] "/" part[2])
      }
      close(file)
      return bytes
    }
    function compile(source, object,   per_kb, bytes) {
      gsub(/^["\047]|["\047]$/, "", source)
      per_kb = ($0 ~ / -O0 / ? 0.16 : 0.22) * ($0 ~ /clang\+\+/ ? 0.5 : 1)
      if ((bytes = size(source)) > 0) printf "%d %s\n", 5 + per_kb * bytes / 1000, object
    }
    match($0, / -o [^ ]+ -c /) {
      compile(substr($0, RSTART + RLENGTH), substr($0, RSTART + 4, RLENGTH - 8))
    }
    # The commands of cmake/RaftlabLab.cmake. Its linker optimises the whole program.
    /--target=wasm32/ && match($0, /\/lab\/[a-z]+\.cpp/) {
      unit = substr($0, RSTART + 1, RLENGTH - 5)
      compile(ENVIRON["FOLDER"] "/" unit ".cpp", unit ".o")
    }
    / wasm-opt / { print 50, "lab/core.wasm" }'
}

# compile_probes <count>: so many compilers translate a fixed source at once. Together they also
# reveal shared cores, a container's quota, and other load.
compile_probes() {
  local i
  for ((i = 0; i < $1; ++i)); do
    printf '%s\n' '#include <'{functional,map,regex}'>' \
      'std::map<std::string, std::function<void()>> table{{"a", [] {}}};' |
      compiler -std=c++23 -O1 -S -o - -x c++ - >/dev/null 2>&1 &
  done
  wait
}

# slowness <compilers>: how long a second of work takes here, in percent.
slowness() {
  local TIMEFORMAT=%3R taken
  taken=$({ time compile_probes "$1"; } 2>&1)
  echo "$((100 * 10#${taken//[^0-9]/} / PROBE_MS))"
}

# announce <plan>: says how long the file of plan_of() will take, and prints the seconds.
# TESTS_WORK is the work of the tests that follow, and MEANWHILE a further sentence.
announce() {
  local work total=0 longest=0 jobs=0 percent=100 most seconds text
  most=$(compilers)
  while read -r work _; do
    total=$((total + work))
    longest=$((work > longest ? work : longest))
    jobs=$((jobs < most ? jobs + 1 : jobs))
  done <"$1"
  if [[ $jobs == 0 ]]; then echo 0 && return; fi
  seconds=$((LINK_WORK + (total > jobs * longest ? total / jobs : longest)))
  # A short build is not worth the probe.
  if [[ $seconds -ge 20 ]]; then percent=$(slowness "$jobs"); fi
  seconds=$((seconds * percent / 100))
  text="building; this takes about $seconds s"
  if is_there ccache; then text+=" unless it is cached"; fi
  if [[ -n ${TESTS_WORK:-} ]]; then
    text+=", and the tests another $((TESTS_WORK * percent / 100 / $(cores))) s"
  fi
  say "$text${MEANWHILE:-}"
  echo "$seconds"
}

# percent_done <plan> <log>: Ninja names each object in <log> when it is finished.
percent_done() {
  awk 'FILENAME == ARGV[1] { total += work[$2] = $1; next }
       /^\[/ { done += work[$NF] }
       END { printf "%d\n", total ? 100 * done / total : 0 }' "$1" "$2"
}

# progress <plan> <log> <seconds>: tells how far the build is, and how long it will take: on a
# terminal each second, else a line every tenth. Runs beside the build, and no longer than this
# shell.
progress() {
  local began=$SECONDS percent told=0 now left text
  while sleep 1 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
    percent=$(percent_done "$1" "$2")
    now=$((SECONDS - began))
    # A cache may have done some of the work at once. The pace so far omits the running compilers,
    # so it counts only once the estimate has passed.
    left=$(($3 - (100 * now > percent * $3 ? now : percent * $3 / 100)))
    if ((now >= $3 && percent > 0)); then left=$((100 * now / percent - now)); fi
    text="building: $percent %"
    if [[ $left -gt 0 ]]; then text+=", about $left s left"; fi
    if [[ -t 2 ]]; then
      printf '\r\033[K%s: %s' "${0##*/}" "$text" >&2
    elif [[ $((percent / 10)) -gt $told ]]; then
      told=$((percent / 10))
      say "$text"
    fi
  done
}
