# shellcheck shell=bash
# What ./raftlab and ./dev share: installing what is missing, and building. To be sourced by bash;
# the caller has set `root`, the folder of the checkout. All talk goes to stderr. What ./raftlab
# calls also works with bash 3.2 and without GNU's tools, as on macOS.

: "${root:?is set by the caller}"

# The exit code when nothing can be run at all: the program itself has 0, 1 and 2.
# shellcheck disable=SC2034
readonly CANNOT_SET_UP=3
readonly OTHER_WAYS="docs/installing.md has other ways: conda, which needs no root, or a container"
readonly HOW_TO_UPGRADE="Please install a newer one, or micromamba, which then fetches it."

# Debian's own Python, where there is Debian: its modules come as packages. Without that, conda's.
PYTHON=python3
if command -v apt-get >/dev/null; then PYTHON=/usr/bin/python3; fi
if [[ ! -x $PYTHON && -x ${CONDA_PREFIX:-/none}/bin/python3 ]]; then PYTHON=python3; fi

# shellcheck source=tools/needs.sh
source "$root/tools/needs.sh"

# Without the first, ccache refuses each source that uses a precompiled header. With the others,
# checkouts in different places share what they compile.
export CCACHE_SLOPPINESS=${CCACHE_SLOPPINESS:-pch_defines,time_macros}
export CCACHE_BASEDIR=${CCACHE_BASEDIR:-$root}
export CCACHE_PCH_EXTSUM=1

say() { printf '%s: %s\n' "${0##*/}" "$*" >&2; }

cores() { nproc 2>/dev/null || getconf _NPROCESSORS_ONLN; }

# How many compilers run at once: each needs a core, and about 1.5 GB.
compilers() {
  local kb most
  kb=$(sed -n 's/^MemAvailable: *\([0-9]*\) kB/\1/p' /proc/meminfo 2>/dev/null || true)
  most=$((${kb:-1000000000} / 1500000))
  if [[ $most -gt $(cores) ]]; then most=$(cores); fi
  echo "${CMAKE_BUILD_PARALLEL_LEVEL:-$((most > 1 ? most : 1))}"
}

# CXX may have several words, such as `ccache g++`.
compiler() { ${CXX:-g++} "$@"; }

# holds <condition> [<flag>...]: asks the preprocessor, which looks where CMake would.
holds() {
  local prefixes=${CMAKE_PREFIX_PATH:+$CMAKE_PREFIX_PATH:}${CONDA_PREFIX:+$CONDA_PREFIX:}
  printf '#include <utility>\n#if !(%s)\n#error\n#endif\n' "$1" |
    CPATH=${prefixes//://include:}${CPATH:-} compiler "${@:2}" -E -x c++ - >/dev/null 2>&1
}

# clang takes the C++ library of the system's GCC, which may be older than clang.
has_recent_compiler() {
  holds '__GNUC__ >= 16 || __clang_major__ >= 22' &&
    holds '_GLIBCXX_RELEASE >= 16 || _LIBCPP_VERSION >= 220000'
}

# version_of <program>: nothing if it is missing, or names none.
version_of() {
  "$1" --version 2>/dev/null | sed -n '1s/^[^0-9]*\([0-9]*\.[0-9.]*\).*/\1/p' || true
}

# is_older <program> <major> <minor>
is_older() {
  local major minor
  IFS=. read -r major minor _ <<<"$(version_of "$1")"
  [[ -n $major ]] && ((major < $2 || (major == $2 && minor < $3)))
}

# upgrade gcc|cmake|node: takes conda-forge's for the rest of this script. Fails without conda.
# With that GCC, clang++-22 takes its C++ library.
upgrade() {
  local folder
  folder=$("$root/tools/conda.sh" "$1") || return
  PATH=$folder:$PATH
  # ccache would know the compiler by the time of its file, which differs at each fetch.
  if [[ $1 == gcc ]]; then export CCACHE_COMPILERCHECK='cat %compiler%; %compiler% --version'; fi
}

# choose_quick_compiler: for build/small, which clang compiles in half the time. That saves more
# than its download costs. But conda's environments come with other libraries, and a build that has
# begun keeps its compiler.
choose_quick_compiler() {
  if [[ -n ${CXX:-}${CONDA_PREFIX:-} ]] ||
    grep -qs '^RAFTLAB_TOOLS:INTERNAL=g++,' "$root/build/small/CMakeCache.txt"; then
    return
  fi
  if ! is_there clang-22 && installs_unasked clang-22; then
    install_missing quick || say "going on with g++, which takes longer"
  fi
  if CXX=clang++-22 has_recent_compiler; then export CXX=clang++-22; fi
}

# installs_unasked <package>: whether apt has it, and needs no password for it.
installs_unasked() { { [[ $(id -u) == 0 ]] || sudo -n true; } && apt-cache show "$1"; } &>/dev/null

is_there() {
  case $1 in
    '<'*) holds "__has_include($1)" ;;
    /*) [[ -e $1 ]] ;;
    module:*) "$PYTHON" -c "import ${1#*:}" 2>/dev/null ;;
    *) command -v "$1" >/dev/null ;;
  esac
}

# missing package|name <group>...: what of these groups is not there, a line each.
missing() {
  local column=$1 its package sign name wanted
  shift
  while read -r its package sign name; do
    wanted=" (${its//,/|}) "
    if [[ -z $its || ! " $* " =~ $wanted ]] || is_there "$sign"; then continue; fi
    if [[ $column == package ]]; then echo "$package"; else echo "  $name"; fi
  done <<<"$NEEDS"
}

# in_place <text>: on a terminal, replaces the last line, and cuts what does not fit there.
in_place() { if [[ -t 2 ]]; then printf '\r\033[K\033[?7l%s\033[?7h' "$1" >&2; fi; }

# quietly <log> <command>...: keeps the command's output in <log>, of which a terminal shows the
# last line meanwhile. If the command fails, all of it is shown, and its exit code returned.
quietly() {
  local log=$1 code=0 line
  shift
  if [[ -t 2 ]]; then
    "$@" </dev/null 2>&1 | tee "$log" | while IFS= read -r line; do in_place "$line"; done
    code=${PIPESTATUS[0]}
    in_place ""
  else
    "$@" </dev/null >"$log" 2>&1 || code=$?
  fi
  if [[ $code != 0 ]]; then cat "$log" >&2; fi
  return "$code"
}

# counting <log> <command>...: keeps the output of Ninja or ctest in <log>, and shows the lines with
# their counter: on a terminal each in place of the last, and elsewhere one in ten seconds. The line
# of a failed test always stays, so that an interrupted run has named it.
counting() (
  set -o pipefail
  "${@:2}" </dev/null 2>&1 | tee "$1" | show_counter
)

show_counter() {
  local line
  SECONDS=0
  while IFS= read -r line; do
    if [[ ! $line =~ ^[[\ ]*[0-9]+/[0-9]+ || $line == *'***Skipped'* ]]; then continue; fi
    if [[ $line == *'***'* ]] || [[ ! -t 2 && $SECONDS -ge 10 ]]; then
      in_place "" && say "$line" && SECONDS=0
    else
      in_place "$line"
    fi
  done
  in_place ""
}

# apt_install <package>...: the lists of packages may be missing or too old; only then fetch them.
apt_install() {
  local as_root=()
  if [[ $(id -u) != 0 ]]; then as_root=(sudo); fi
  apt() {
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive \
      apt-get -q -y -o DPkg::Lock::Timeout=600 "$@"
  }
  apt install --no-install-recommends "$@" && return
  apt update && apt install --no-install-recommends "$@"
}

# install_missing <group>...: fails if that cannot be done, having said why.
install_missing() {
  local packages log code=0
  # shellcheck disable=SC2207  # no name of a package has a blank
  packages=($(missing package "$@"))
  if [[ ${#packages[@]} == 0 ]]; then return; fi
  if ! command -v apt-get >/dev/null; then
    say "this system has no apt-get. Please install, by the names that your system has for them:"
    missing name "$@" >&2
    return 1
  fi
  if [[ $(id -u) != 0 ]] && ! command -v sudo >/dev/null; then
    say "packages are missing, you are not root, and there is no sudo. Please run as root:"
    say "  apt-get install ${packages[*]}"
    return 1
  fi
  say "installing from the distribution's packages: ${packages[*]}"
  log=$(mktemp)
  quietly "$log" apt_install "${packages[@]}" || code=$?
  rm -f "$log"
  if [[ $code != 0 ]]; then
    say "apt-get failed, see above. It needs the network and the right to install. Or install"
    say "these packages by other means, then run this again: ${packages[*]}"
    return 1
  fi
}

# need <group>...: installs what is missing. Fails if a build cannot begin, having said why.
need() {
  if [[ $1 == base || $1 == server ]]; then need_to_build "$@"; else install_missing "$@"; fi ||
    return
  if [[ " $* " == *" clang "* ]]; then CXX=clang++-22 check_compiler || return; fi
  if [[ " $* " =~ \ (dev|lab|lint|peers)\  ]]; then check_node; fi
}

need_to_build() {
  if has_tools || [[ ${CXX:-g++} != g++ ]]; then check_versions || return; fi
  if install_missing "$@"; then
    check_versions
    return
  fi
  # A library may be where only CMake finds it: with the tools there, CMake has the last word.
  say "$OTHER_WAYS"
  has_tools && say "going on, in case that CMake finds the libraries elsewhere"
}

has_tools() { is_there cmake && is_there ninja && compiler --version >/dev/null 2>&1; }

# These upgrade a tool that is too old. If they cannot, they say what to install.
check_versions() { { check_cmake && check_compiler; } || { say "$OTHER_WAYS" && return 1; }; }

check_cmake() {
  if ! is_older cmake 4 4 || upgrade cmake; then return; fi
  say "Raftlab needs CMake 4.4 or later, and this is $(version_of cmake). $HOW_TO_UPGRADE"
  return 1
}

check_compiler() {
  local version
  if has_recent_compiler; then return; fi
  case ${CXX:-g++} in
    g++ | clang++-22) if upgrade gcc && has_recent_compiler; then return; fi ;;
  esac
  version=$(compiler --version 2>/dev/null | sed -n 1p || true)
  say "Raftlab needs GCC 16, or clang 22 with that GCC's library, and ${CXX:-g++} is:" \
    "${version:-missing}"
  say "Please install GCC 16 or later, and name it, such as: CXX=g++-16 $0 ..."
  say "If CXX is not set, micromamba is enough, which then fetches it."
  return 1
}

check_node() {
  if ! is_older node 26 0 || upgrade node; then return; fi
  say "the lab and the tests need Node.js 26 or later, and this is $(version_of node)." \
    "$HOW_TO_UPGRADE"
  return 1
}

# lock <preset>: until unlock, no other call builds in build/<preset>.
lock() {
  if ! mkdir -p "$root/build/$1"; then
    say "building needs a folder in the checkout that can be written: $root/build"
    return 1
  fi
  if ! { : >>"$root/build/$1/lock"; } 2>/dev/null; then
    say "you may not write to $root/build. If root has built there, remove it:"
    say "  sudo rm -r '$root/build'"
    return 1
  fi
  if ! command -v flock >/dev/null; then return; fi
  exec 9>"$root/build/$1/lock"
  flock -n 9 || { say "waiting for another build to end" && flock 9; }
}

unlock() { exec 9>&-; }

# tell_failure <log>: what was wrong, without the steps that went well; and what to do where the
# sources are not to blame.
tell_failure() {
  local log=$1 free
  if grep -q '^FAILED: ' "$log"; then
    sed -n '/^FAILED: /,$ { /^\[[0-9]*\/[0-9]*\] /d; p; }' "$log" >&2
  else
    cat "$log" >&2
  fi
  # On a full disk the log may be cut short, too.
  free=$(df -Pm "$root/build" 2>/dev/null | sed -n '2s/.* \([0-9][0-9]*\)  *[0-9]*%.*/\1/p')
  if [[ ${free:-1000} -lt 10 ]] || grep -qE 'No space left|quota exceeded' "$log"; then
    say "a disk is full. The program needs 300 MB in $root/build, all tests need 2 GB,"
    say "a fetched GCC and CMake 1.2 GB, and the compiler needs room in ${TMPDIR:-/tmp}."
    say "Make room and run this again: it continues where it stopped."
  elif grep -qE 'Killed signal|out of memory|virtual memory exhausted' "$log"; then
    say "the compiler ran out of memory. To compile one source at a time, run this again with"
    say "CMAKE_BUILD_PARALLEL_LEVEL=1 in the environment."
  fi
}

# configure <preset> [<cmake argument>...]: prepares build/<preset>. What is left there of another
# commit, another place or a run that was broken off does not matter.
configure() {
  local folder=$root/build/$1 log=$root/build/$1/configure.log tools
  # g++, which is what was looked for, even where c++ is something else.
  local -x CXX=${CXX:-g++}
  check_versions || return
  set -- "$@" "-DCMAKE_CXX_COMPILER_LAUNCHER=$root/tools/try-ccache"
  # CMake would refuse a checkout that was moved, and keep to the compiler and libraries it knows.
  tools="RAFTLAB_TOOLS:INTERNAL=$CXX,$(command -v g++ || true),${CMAKE_PREFIX_PATH:-}"
  set -- "$@" "-D$tools"
  if grep -qsxF "CMAKE_HOME_DIRECTORY:INTERNAL=$root" "$folder/CMakeCache.txt" &&
    ! grep ^RAFTLAB_TOOLS: "$folder/CMakeCache.txt" | grep -qvxF "$tools" &&
    cmake -S "$root" --preset "$@" </dev/null >"$log" 2>&1; then
    return
  fi
  # Without what CMake remembers. The objects stay, so that a mistake in a CMake file costs little.
  rm -rf "$folder/CMakeCache.txt" "$folder"/CMakeFiles/[0-9]*/
  if ! cmake -S "$root" --preset "$@" </dev/null >"$log" 2>&1; then
    tell_failure "$log"
    return 1
  fi
}

# build <preset> <target>...: builds these in build/<preset>, which is configured. If the program is
# among them, the file `built` is newer than all that it was built of, and names this checkout: by
# that ./raftlab knows. The same holds for `built.server`, `built.small` and `built.node_test`.
build() {
  local folder=$root/build/$1 log=$root/build/$1/build.log target
  say "building in build/$1, which takes minutes the first time${MEANWHILE:-}"
  shift
  echo "$root" >"$folder/built.new"
  if ! counting "$log" cmake --build "$folder" --parallel "$(compilers)" --target "$@"; then
    tell_failure "$log"
    return 1
  fi
  for target in "$@"; do
    case $target in
      raftlab) cp -p "$folder/built.new" "$folder/built" ;;
      node_test) cp -p "$folder/built.new" "$folder/built.$target" ;;
      raftlab-server | raftlab-small) cp -p "$folder/built.new" "$folder/built.${target#*-}" ;;
    esac
  done
}

# build_solution main|tests: compiles that source of solution/ into build/solution, if anything has
# changed. It needs only the compiler.
build_solution() {
  local program=$root/build/solution/$1
  if [[ -x $program && -z $(find "$root/solution" -newer "$program") ]]; then return; fi
  if [[ ${CXX:-g++} == g++ ]]; then install_missing solution || return; fi
  check_compiler || { say "$OTHER_WAYS" && return 1; }
  lock solution || return
  say "compiling solution/$1.cpp"
  compiler -std=c++23 -o "$program.new" "$root/solution/$1.cpp" || return
  mv "$program.new" "$program"
  unlock
}
