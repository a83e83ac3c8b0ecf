#!/usr/bin/env bash
# Draws the curves of the README and of docs/measure.md anew: curves.sh <path of raftlab>
set -euo pipefail

cd "$(dirname -- "${BASH_SOURCE[0]}")/.."
program=$1
scratch=$(mktemp -d)
trap 'rm -r "$scratch"' EXIT
seeds=1..5000

measure() { "$program" measure "$@" >/dev/null; }

# Figure 16, and the paper's own curves beside ours.
measure scenarios/measure/figure-16.yaml --seeds "$seeds" --csv "$scratch/all.csv" \
  --vary "election timeout: [150..155 ms, 150..200 ms, 150..300 ms]"
sed -E 's/^"?election timeout: ([^",]*)"?/"\1, Raftlab"/' "$scratch/all.csv" >"$scratch/ours.csv"
sed -E -n '1p; s/^(150[^,]*)/"\1, the paper"/p' tests/figure-16.csv >"$scratch/theirs.csv"
measure --merge "$scratch/ours.csv" "$scratch/theirs.csv" --svg docs/figure-16.svg

measure scenarios/measure/wide-area.yaml --seeds "$seeds" --svg docs/timeouts-wide-area.svg \
  --vary 'election timeout: [150..300 ms, 500..1000 ms, 1000..2000 ms]'
measure scenarios/measure/leader-crash.yaml --seeds 1..1000 --over-time p90 \
  --svg docs/timeouts-clients.svg --vary 'election timeout: [150..300 ms, 500..1000 ms]'
measure scenarios/measure/one-way-link.yaml --seeds 1..1000 --over-time p90 \
  --svg docs/timeouts-pre-vote.svg --vary 'pre-vote: [off, on]'
