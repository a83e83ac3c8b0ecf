#!/bin/sh
# Grades each directory or file in submissions/, and prints a table as CSV (docs/grading.md).
# usage: sh grade-all.sh [FLAGS OF raftlab grade]

fail() {
  echo "grade-all.sh: $1" >&2
  exit 2
}

# Copies the submission $1 into the directory $2. Of a directory, the part with the topmost
# my_raft.py counts. Links inside a submission are not followed.
copy_submission() {
  if [ -d "$1" ]; then
    main=$(find "$1/" \( -name '.*' -o -name __MACOSX \) -prune -o -name my_raft.py -print |
      awk -F/ '{ print NF, $0 }' | sort -n | sed -n '1s/^[0-9]* //p')
    case $main in "$1"/*my_raft.py) cp -RP "${main%my_raft.py}." "$2" ;; *) return 1 ;; esac
  else
    case $1 in *.py) cp -P "$1" "$2/my_raft.py" ;; *) return 1 ;; esac
  fi
}

[ -d submissions ] || fail "there is no directory 'submissions' here; put the students' work in one"
for tool in raftlab jq; do
  command -v $tool >/dev/null || fail "$tool is not in PATH; install it"
done

echo 'name,verdict,level,points,of,rule'
for submission in submissions/*; do
  [ -e "$submission" ] || continue
  name=${submission#submissions/}
  results=results/$name
  mkdir -p "$results" && copy=$(mktemp -d) || exit
  (cd "$copy" && raftlab grade --new python >/dev/null && rm my_raft.py) || exit
  copy_submission "$submission" "$copy" ||
    echo "grade-all.sh: $submission: expected a .py file, or a directory with my_raft.py" >&2
  chmod -R u+w,go=rX "$copy"
  rm -f "$results"/failure.* "$copy/failure.yaml" "$copy/failure.txt"
  report=$results/report.json
  (cd "$copy" && raftlab grade --fair --keep-going --json "$@" -- python3 my_raft.py) >"$report"
  mv "$copy"/failure.* "$results" 2>/dev/null
  rm -rf "$copy"
  [ -s "$report" ] || echo '{"verdict":"no result","points":0}' >"$report"
  # Optional parts are extra credit, so that announcing one never lowers a student's percentage.
  jq -r --arg name "${name%.py}" '
    ([.tests[]? | select(.part == "challenge" or .part == "paper")] | length) as $required
    | [$name, .verdict, .level, .points, if $required > 0 then $required else .maxPoints end,
       .failure.rule] | @csv' "$report"
done
