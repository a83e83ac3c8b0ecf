#!/bin/sh
# Grades each directory or file in submissions/, and prints a table as CSV (docs/teaching.md).
# usage: sh grade-all.sh [--no-sandbox] [FLAGS OF raftlab grade]

fail() {
  echo "grade-all.sh: $1" >&2
  exit 2
}

# Lists the files below $1 that match $2, topmost first, without the grader's own. A line break in a
# name would forge a path, which could lead through a link.
programs_in() {
  find "$1/" \( -name '.*' -o -name __MACOSX -o -name '*[[:cntrl:]]*' \) -prune -o \
    -name "$2" ! -name 'raftlab*' ! -type d -print |
    awk -F/ '{ print NF, $0 }' | sort -n | sed 's/^[0-9]* //'
}

# Lists what may be the main file of the directory $1, the likeliest first. A lab counts as a whole.
mains_of() {
  only=$(programs_in "$1" '*.py')
  [ "$(programs_in "$1" '*.py' | wc -l)" -eq 1 ] || only=
  programs_in "$1" my_raft.py
  programs_in "$1" my_raft.sh
  [ ! -f "$only" ] || grep -l raftlab "$only"
  for skeleton in my_raft.js my_raft.cpp my_raft.go MyRaft.java; do programs_in "$1" $skeleton; done
  if grep -Erqs --include='*.go' '^func (Make|StartKVServer)\(' "$1/"; then echo "$1/."; fi
  printf '%s\n' "$only"
}

# Copies the submission $1 into the directory $2. Of a directory, the main file's part counts.
# Links inside a submission are not followed.
copy_submission() {
  if [ ! -d "$1" ]; then
    case $1 in
      *.py | *.js | *.cpp | *.go) cp -P "$1" "$2/my_raft.${1##*.}" ;;
      *.java) cp -P "$1" "$2/MyRaft.java" ;;
      *) false ;;
    esac
    return
  fi
  main=$(mains_of "$1" | sed -n 1p)
  case $main in "$1"/*) cp -RP "${main%/*}/." "$2" ;; *) return 1 ;; esac
  case $main in */my_raft.py) ;; *.py) cp -P "$main" "$2/my_raft.py" ;; esac
}

remove_old_results() {
  rm -f "$results"/failure.*
  previous=
  for word; do
    case $previous in --html | --junit | --gradescope) word=$previous=$word ;; esac
    case $word in --html=* | --junit=* | --gradescope=*) rm -f "$results/${word#*=}" ;; esac
    previous=$word
  done
}

run_grader() {
  if [ -n "$sandbox" ]; then exec raftlab grade "$sandbox" "$@"; fi
  exec env -i PATH="$PATH" HOME="${HOME:-}" TMPDIR="${TMPDIR:-}" LANG=C.UTF-8 raftlab grade "$@"
}

# Grades $copy. The results go to $new, where no file or link is the student's. The grader refuses a
# flag, or to go on without a sandbox, by exit code 2 without a report.
grade() {
  chmod -R u+w,go=rX "$copy"
  ln -s "$copy" "$new/submission"
  (cd "$new" && run_grader --fair --keep-going --json "$@" -- ./submission >report.json)
  if [ $? -eq 2 ] && [ ! -s "$new/report.json" ]; then
    rm -rf "$copy" "$new"
    fail "the grader has refused, see above; the earlier results are kept"
  fi
  rm "$new/submission"
}

[ -d submissions ] || fail "there is no directory 'submissions' here; put the students' work in one"
for tool in raftlab jq; do
  command -v $tool >/dev/null || fail "$tool is not in PATH; install it"
done

# The grader runs in another directory.
sandbox=--sandbox
previous=
for word; do
  shift
  case $previous:$word in
    *:--no-sandbox) sandbox= && continue ;;
    --skeleton:[!/]*) word=$PWD/$word ;;
    *:--skeleton=[!/]*) word=--skeleton=$PWD/${word#*=} ;;
  esac
  previous=$word
  set -- "$@" "$word"
done

echo 'name,verdict,level,points,of,rule'
for submission in submissions/*; do
  [ -e "$submission" ] || continue
  # NAME.json beside the directory NAME is a report, and no student.
  case $submission in
    *.json) [ -f "$submission" ] && [ -d "${submission%.json}" ] && continue ;;
  esac
  name=${submission#submissions/}
  results=results/$name
  mkdir -p "$results" && copy=$(mktemp -d) && new=$(mktemp -d results/.new.XXXXXX) || exit
  report=$results/report.json
  if copy_submission "$submission" "$copy"; then
    grade "$@"
  else
    echo "grade-all.sh: $submission: expected a program as in docs/teaching.md" >&2
    echo '{"verdict":"no program found","points":0}' >"$new/report.json"
  fi
  remove_old_results "$@"
  mv "$new"/* "$results"
  rm -rf "$copy" "$new"
  [ -s "$report" ] || echo '{"verdict":"no result","points":0}' >"$report"
  case $name in
    *.py) name=${name%.*} ;;
    *.js | *.cpp | *.go | *.java) [ -d "$submission" ] || name=${name%.*} ;;
  esac
  jq -r --arg name "$name" \
    '[$name, .verdict, .level, .points, .requiredPoints, .failure.rule] | @csv' "$report"
done
