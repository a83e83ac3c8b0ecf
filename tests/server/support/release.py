"""The real raftlab-server of the oldest release that can be a peer, built from git's history.

The program is kept in ~/.cache/raftlab/releases, so only the first run takes minutes.
"""

import contextlib
import fcntl
import os
import pathlib
import shutil
import subprocess
import unittest

from support.programs import ROOT, compiler

RELEASE, COMMIT = "0.17.0", "ea1c093e"
# No optimisation and no symbols, since the build takes far longer than the test.
OPTIONS = ("-GNinja", "-DCMAKE_BUILD_TYPE=None", "-DCMAKE_CXX_FLAGS=-w",
           "-DCMAKE_EXE_LINKER_FLAGS=-s", "-DRAFTLAB_BUILD_PROGRAM=OFF",
           "-DRAFTLAB_BUILD_RUNTIME=ON", "-DRAFTLAB_BUILD_SERVER=ON")


def output_of(*command):
    """None if the command is missing or fails."""
    with contextlib.suppress(OSError, subprocess.CalledProcessError):
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout
    return None


def is_release(program):
    """False also for a program whose shared libraries the system has replaced."""
    return output_of(program, "--version") == f"raftlab-server {RELEASE}\n"


def build(program, lock):
    """The program appears whole or not at all. The children hold the lock, too."""
    work = program.with_name(f"{program.name}.unfinished")
    shutil.rmtree(work, ignore_errors=True)
    work.mkdir()
    jobs = os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or str(len(os.sched_getaffinity(0)))
    for command in (["git", "-C", ROOT, "archive", "--output", work / "sources.tar", COMMIT],
                    ["tar", "-xf", "sources.tar"],
                    ["cmake", "-S", ".", "-B", "build", f"-DCMAKE_CXX_COMPILER={compiler()}",
                     *OPTIONS],
                    ["cmake", "--build", "build", "-j", jobs, "--target", "raftlab-server"]):
        done = subprocess.run(command, cwd=work, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, errors="replace", check=False,
                              pass_fds=[lock.fileno()])
        if done.returncode != 0:
            raise AssertionError(f"release {RELEASE} does not build in {work}:\n{done.stdout}")
    (work / "build" / "raftlab-server").replace(program)
    shutil.rmtree(work)


def old_server():
    """The program's path. Without the release's commit, the test is skipped."""
    if output_of("git", "-C", ROOT, "cat-file", "-e", f"{COMMIT}^{{commit}}") is None:
        raise unittest.SkipTest(f"git's history lacks release {RELEASE} (commit {COMMIT})")
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    folder = pathlib.Path(cache, "raftlab", "releases").resolve()
    folder.mkdir(parents=True, exist_ok=True)
    program = folder / f"raftlab-server-{COMMIT}"
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not is_release(program):
            build(program, lock)
    if not is_release(program):
        raise AssertionError(f"{program} is not release {RELEASE}")
    return program
