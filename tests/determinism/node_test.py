#!/usr/bin/env python3
"""One seed of the node's simulator gives one run, whoever compiles it.

usage: node_test.py NODE_TEST OTHER_NODE_TEST [FIRST..LAST]

Compares the story, the counters and the fingerprint of each run. The fingerprint covers each byte
that a member sends, with its time. Skipped (exit 77) if the other program is missing. If it is
older than the sources, it is built again.
"""

import itertools
import os
import re
import shlex
import subprocess
import sys

RUN = re.compile(r"^0 ms: seed .* fingerprint \d+$", re.M | re.S)


def run(program, seed):
    """The lines that describe the run."""
    done = subprocess.run([program, "--gtest_filter=Seeded.NoRunFails"],
                          env=dict(os.environ, RAFTLAB_SEED=str(seed)),
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace")
    found = RUN.search(done.stdout)
    if done.returncode != 0 or not found:
        sys.exit(f"{done.stdout}{program} fails with RAFTLAB_SEED={seed}, or prints no fingerprint")
    return found[0].splitlines()


def main(one, other, seeds="1..30"):
    ends = re.fullmatch(r"(\d+)\.\.(\d+)", seeds)
    if not ends or int(ends[1]) > int(ends[2]):
        sys.exit(f"the seeds are '{seeds}': expected a rising range such as 1..500")
    if not os.path.exists(other):
        print(f"{other} is missing: `./dev sanitize '^node/'` builds it")
        return 77
    folder, target = os.path.split(os.path.normpath(other))
    subprocess.run(["cmake", "--build", folder, "--target", target], check=True)
    for seed in range(int(ends[1]), int(ends[2]) + 1):
        for a, b in itertools.zip_longest(run(one, seed), run(other, seed)):
            if a != b:
                print(f"seed {seed} gives two runs\n  {one}: {a}\n  {other}: {b}")
                print("Repeat it with: python3", shlex.join([*sys.argv[:3], f"{seed}..{seed}"]))
                return 1
    print(f"seeds {seeds} give the same runs")
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) in (3, 4) else __doc__)
