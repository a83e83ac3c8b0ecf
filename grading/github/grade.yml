# Grades each push. Copy this file to .github/workflows/ in the students' template repository.
# A student can edit it, so its result is feedback and no grade (docs/teaching.md).
name: Grade
on: [push, workflow_dispatch]
permissions:
  contents: read
env:
  ARCHIVE_URL: "" # where the teacher serves raftlab-VERSION-linux-x86_64.tar.gz
  GRADE_PACKAGES: python3
  GRADE_BUILD: "true"
  GRADE_RUN: python3 my_raft.py
  GRADE_FLAGS: --time 480s
jobs:
  grade:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Grade
        shell: sudo -E bash -euo pipefail {0}
        run: |
          mkdir -p /autograder/{source,results}
          cp -RP . /autograder/submission
          cd /autograder/source
          curl -fsSL -o raftlab-archive.tar.gz "${ARCHIVE_URL:?set it in this workflow}"
          tar -xzf raftlab-archive.tar.gz --strip-components=5 --wildcards '*/grading/gradescope/*'
          bash setup.sh
          bash run_autograder >/dev/null
          cd ../results
          jq -r '(.tests[]? | "\(.score)/1 \(.name)\n\(.output)"), .output' results.json
          # Optional parts are extra credit, or a student would pass by not announcing them.
          jq -e '[.tests[]? | select(.tags[0] == "challenge" or .tags[0] == "paper")] as $required
            | .extra_data.verdict == "passed"
              or (([$required[].score] | min) == 1 and any(.tests[]; .score == 0))' results.json
