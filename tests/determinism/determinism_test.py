#!/usr/bin/env python3
"""One seed gives one run, to the byte, under every compiler and optimisation.

usage: determinism_test.py DIGESTS COMPILER

DIGESTS is main.cpp beside this file as the build made it, by g++ at -O3. COMPILER builds it and the
floors that it stands on: g++ not optimised, others at -O3. (What clang makes at lower levels is the
sanitizers' build, which program_test.py compares.) Both must print the same. Where they part, the
first step that differs is named.
Without the compiler the test is skipped (exit 77).
"""

import pathlib
import shutil
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
SOURCES = ROOT / "src"
FLAGS = ["-std=c++23", "-fno-exceptions", "-Isrc/core", "-Isrc/laboratory", "-I."]


def sources():
    floors = ("raft", "text", "trace", "sim")
    all_of_them = [path for floor in floors for path in SOURCES.glob(f"*/{floor}/*.cpp")]
    found = [f for f in all_of_them if not f.stem.endswith(("_test", "_test_support"))]
    return sorted(found) + [SOURCES / "laboratory/sim/chaos_test_support.cpp", HERE / "main.cpp"]


def build(compiler, level, scratch):
    """The program, built by this compiler at this level: as one source, which is faster."""
    program = scratch / f"{compiler}{level}"
    # All paths are the same in each checkout, so that a compiler cache knows them.
    unit = pathlib.Path("build", "checks", f"digests-{compiler}{level}.cpp")
    (ROOT / unit).parent.mkdir(parents=True, exist_ok=True)
    lines = (f'#include "{source.relative_to(ROOT)}"\n' for source in sources())
    (ROOT / unit).write_text("".join(lines))
    subprocess.run([shutil.which("ccache") or "env", compiler, level, *FLAGS, "-c", unit, "-o",
                    f"{program}.o"], cwd=ROOT, check=True)
    subprocess.run([compiler, f"{program}.o", "-o", program], check=True)
    return program


def output(program, *arguments):
    done = subprocess.run([program, *arguments], stdout=subprocess.PIPE, text=True)
    return done.returncode, done.stdout.splitlines()


def tell_first_difference(seed_line, one, other):
    seed = seed_line.split()[1].rstrip(":")
    trails = [output(program, seed)[1] for _, program in (one, other)]
    for a, b in zip(*trails):
        if a != b:
            print(f"  seed {seed} parts at\n    {one[0]}: {a}\n    {other[0]}: {b}")
            return
    print(f"  seed {seed}: one ends after {min(map(len, trails))} steps, the other goes on")


def same_output(built, name, program):
    """Whether `program` prints what `built` prints; names the first differences."""
    code, expected = output(built)
    if code != 0:
        print("\n".join([f"{built}:", *expected]))
        return False, len(expected)
    code, lines = output(program, "once")
    if lines == expected and code == 0:
        return True, len(expected)
    print(f"{name} differs from {built}:")
    parted = [(a, b) for a, b in zip(expected, lines) if a != b]
    print(f"  {len(parted)} of {len(expected)} seeds, the first of them:")
    for a, b in parted[:3]:
        print(f"  {built}: {a}\n  {name}: {b}")
        tell_first_difference(a, (built, built), (name, program))
    return False, len(expected)


def main(built, compiler):
    if not shutil.which(compiler.replace("clang++", "clang")):  # the first may be a wrapper
        print(f"{compiler} is not installed, so its runs are not compared")
        return 77
    level = "-O0" if compiler == "g++" else "-O3"
    with tempfile.TemporaryDirectory() as scratch:
        program = build(compiler, level, pathlib.Path(scratch))
        good, seeds = same_output(built, f"{compiler} {level}", program)
        if good:
            print(f"{seeds} seeds, each the same under {compiler} {level}")
        return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
