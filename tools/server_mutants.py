"""Plants mistakes in the real server, one at a time: does `torment` find each?

usage: server_mutants.py [NAME...] [--seed N] [--time TIME]    build and torment each, or all
       server_mutants.py --check                               whether each patch still applies

The mutants are the files of tests/mutants/server/, and two of runtime/. Torment draws all kinds
of faults. A mistake counts as found only if the run fails with its symptom. One needs power cuts,
and is skipped without root. Exit code 1: a mutant is not found, or a patch does not apply.
"""
import argparse
import os
import pathlib
import shutil
import subprocess
import sys
import time

import mutants
import runtime_mutants

PATCHES = [*sorted((mutants.PATCHES / "server").glob("*.patch")),
           runtime_mutants.PATCHES / "read-without-confirmation.patch",
           runtime_mutants.PATCHES / "repetition-applied.patch"]
# In torment's verdict. For the other mutants, a history is not linearizable.
SYMPTOMS = {"job-stays-with-a-client-that-left": "Failed. In queue:",
            "subscriber-survives-a-snapshot": "Failed. The subscription"}
NEEDS_POWER_CUTS = "reply-before-the-sync"
TREE = mutants.WORK / "server"  # a copy of the sources, with its own build folder
BUILD = TREE / "build" / "release"
RUNS = mutants.WORK / "server-runs"  # what torment keeps


def build(patch: pathlib.Path) -> None:
    mutants.copy_sources(TREE)
    if wrong := runtime_mutants.git_apply(patch, TREE):
        sys.exit(f"mutants: {patch.stem} does not apply:\n{wrong}")
    runtime_mutants.cmake("--preset", "release", "-DRAFTLAB_BUILD_SERVER=ON",
                          f"-DCMAKE_CXX_COMPILER={os.environ.get('CXX', 'g++')}",
                          f"-DCMAKE_CXX_COMPILER_LAUNCHER={shutil.which('ccache') or ''}",
                          tree=TREE)
    runtime_mutants.cmake("--build", str(BUILD), "--target", "raftlab-server", tree=TREE)


def is_missed(patch: pathlib.Path, seed: str, length: str) -> bool:
    build(patch)
    out = RUNS / patch.stem
    shutil.rmtree(out, ignore_errors=True)
    began = time.monotonic()
    done = subprocess.run(
        [str(BUILD / "raftlab-server"), "torment", "--seed", seed, "--time", length, "--out", out],
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
    found = done.returncode == 1 and SYMPTOMS.get(patch.stem, "is not linearizable") in done.stdout
    left_out = {line for line in done.stdout.splitlines() if line.startswith("Left out")}
    if patch.stem == NEEDS_POWER_CUTS and not found and "power" in "".join(left_out):
        print(*left_out, f"skipped: {patch.stem}: it needs power cuts", sep="\n", flush=True)
        return False
    print(f"{patch.stem}: {'found' if found else 'NOT FOUND'} with seed {seed}, after "
          f"{time.monotonic() - began:.0f} s", *left_out, done.stdout.rpartition("\n\n")[2],
          sep="\n", flush=True)
    return not found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*")
    parser.add_argument("--seed", default="1")
    parser.add_argument("--time", default="3min")
    parser.add_argument("--check", action="store_true")
    arguments = parser.parse_args()
    known = {patch.stem: patch for patch in PATCHES}
    for name in set(arguments.names) - set(known):
        sys.exit(f"mutants: there is no mutant '{name}'; expected one of {', '.join(known)}")
    chosen = [known[name] for name in arguments.names or known]
    if arguments.check:
        sys.exit(0 if runtime_mutants.check(chosen) else 1)
    missed = [is_missed(patch, arguments.seed, arguments.time) for patch in chosen]
    sys.exit(1 if any(missed) else 0)


if __name__ == "__main__":
    main()
