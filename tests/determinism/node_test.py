#!/usr/bin/env python3
"""One seed of the node's simulator gives one run, whoever compiles it.

usage: node_test.py NODE_TEST OTHER_NODE_TEST [FIRST..LAST]

Compares the story, the counters and the fingerprint of each run. The fingerprint covers each byte
that a member sends, with its time. Skipped (exit 77) if the other program is missing, or is not of
these sources.
"""

import itertools
import os
import pathlib
import re
import shlex
import subprocess
import sys

from program_test import is_of_these_sources

RUN = re.compile(r"^0 ms: seed .*? fingerprint \d+$", re.M | re.S)


def run(program, seed):
    """The lines that describe the run."""
    done = subprocess.run([program, "--gtest_filter=Seeded.NoRun*"],
                          env=dict(os.environ, RAFTLAB_SEED=str(seed)),
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace")
    found = RUN.findall(done.stdout)
    if done.returncode != 0 or not found:
        sys.exit(f"{done.stdout}{program} fails with RAFTLAB_SEED={seed}, or prints no fingerprint")
    return "\n".join(found).splitlines()


def main(one, other, seeds="1..10"):
    ends = re.fullmatch(r"(\d+)\.\.(\d+)", seeds)
    if not ends or int(ends[1]) > int(ends[2]):
        sys.exit(f"the seeds are '{seeds}': expected a rising range such as 1..500")
    if not is_of_these_sources(pathlib.Path(other), "built.node_test"):
        print(f"{other} is missing, or older than the sources: `./dev sanitize` builds it")
        return 77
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
