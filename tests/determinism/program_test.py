#!/usr/bin/env python3
"""The program says the same, to the byte, whoever compiles it.

usage: program_test.py PROGRAM

Compares what PROGRAM says with what the program does that clang built for the sanitizers: of each
scenario that ships, of histories, and of the worlds that a hunt went through. Skipped (exit 77) if
that one is not of these sources: `./dev test --thorough` and `./dev sanitize` build it.
"""

import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
OTHER = ROOT / "build" / "sanitizers" / "raftlab"
# And how it ends.
SAYINGS = (
    (("run", "scenarios/challenge", "scenarios/paper"), 0),
    (("run", "scenarios", "--json", "--seed", "2"), 0),
    (("check", *sorted(map(str, (ROOT / "examples/histories").glob("*.*")))), 1),
    (("hunt", "--seeds", "1..100"), 0),
)
HOW_LONG_IT_TOOK = re.compile(r", in .* \(\d+ runs? a second\)")
DIFFERENCES_SHOWN = 5


def is_of_these_sources(program, stamp="built"):
    """Whether no source has changed since its build began (tools/setup.sh)."""
    built = program.parent / stamp
    if not program.exists() or not built.exists():
        return False
    return all(file.stat().st_mtime <= built.stat().st_mtime for file in (ROOT / "src").rglob("*"))


def said(program, saying):
    """Its exit code and its lines, but for how long a hunt took."""
    done = subprocess.run([program, *saying], cwd=ROOT, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True)
    return done.returncode, HOW_LONG_IT_TOOK.sub("", done.stdout).splitlines()


def same(program, saying, expected):
    """Whether both end as expected and say the same. Tells the first differences."""
    (code, one), (other_code, another) = said(program, saying), said(OTHER, saying)
    if (code, other_code, one) == (expected, expected, another):
        return True
    print(f"raftlab {' '.join(saying)}: exit codes {code} and, built by clang, {other_code}; "
          f"expected {expected}; {len(one)} and {len(another)} lines")
    parted = [(a, b) for a, b in zip(one, another) if a != b]
    for a, b in parted[:DIFFERENCES_SHOWN]:
        print(f"  {a}\n  built by clang: {b}")
    return False


def main(program):
    if not is_of_these_sources(OTHER):
        print("clang has built no program of these sources: `./dev sanitize` does")
        return 77
    good = [same(program, *saying) for saying in SAYINGS]
    print(f"{sum(good)} of {len(good)} said alike")
    return 0 if all(good) else 1


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1]).resolve()))
