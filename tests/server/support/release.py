"""The real raftlab-server of an earlier release, built from git's history.

The program is kept in ~/.cache/raftlab/releases, so only the first run takes minutes.
"""

import contextlib
import fcntl
import os
import pathlib
import shutil
import subprocess
import unittest

from support.process import ROOT

COMMITS = {"0.5.0": "cc0c4748", "0.13.0": "165ce928", "0.14.0": "5ee2e9ea", "0.15.0": "963e937e",
           "0.16.0": "bce460a8"}
# No optimisation and no symbols, since the build takes far longer than the test.
OPTIONS = ("-GNinja", "-DCMAKE_BUILD_TYPE=None", "-DCMAKE_CXX_FLAGS=-w",
           "-DCMAKE_EXE_LINKER_FLAGS=-s", "-DRAFTLAB_BUILD_PROGRAM=OFF",
           "-DRAFTLAB_BUILD_RUNTIME=ON", "-DRAFTLAB_BUILD_SERVER=ON")
# Without optimisation, clang compiles faster than GCC.
if shutil.which("clang++-19") and not os.environ.get("CXX"):
    OPTIONS += ("-DCMAKE_CXX_COMPILER=clang++-19",)


def output_of(*command):
    """None if the command is missing or fails."""
    with contextlib.suppress(OSError, subprocess.CalledProcessError):
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout
    return None


def is_release(program, release):
    """False also for a program whose shared libraries the system has replaced."""
    return output_of(program, "--version") == f"raftlab-server {release}\n"


def is_debian_12():
    """The system for which these releases were made."""
    version = pathlib.Path("/etc/debian_version")
    return version.exists() and version.read_text("utf-8").startswith("12.")


def build(commit, program, lock):
    """The program appears whole or not at all. The children hold the lock, too."""
    work = program.with_name(f"{program.name}.unfinished")
    shutil.rmtree(work, ignore_errors=True)
    work.mkdir()
    jobs = os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or str(len(os.sched_getaffinity(0)))
    for command in (["git", "-C", ROOT, "archive", "--output", work / "sources.tar", commit],
                    ["tar", "-xf", "sources.tar"],
                    ["cmake", "-S", ".", "-B", "build", *OPTIONS],
                    ["cmake", "--build", "build", "-j", jobs, "--target", "raftlab-server"]):
        done = subprocess.run(command, cwd=work, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, errors="replace", check=False,
                              pass_fds=[lock.fileno()])
        if done.returncode != 0:
            print(done.stdout)
            if is_debian_12():
                raise AssertionError(f"commit {commit} does not build in {work}")
            raise unittest.SkipTest(f"commit {commit} was made for Debian 12, and does not build "
                                    "with this system's compiler and libraries")
    (work / "build" / "raftlab-server").replace(program)
    shutil.rmtree(work)


def server_of(release):
    """The program's path. Without the release's commit, the test is skipped."""
    commit = COMMITS[release]
    if output_of("git", "-C", ROOT, "cat-file", "-e", f"{commit}^{{commit}}") is None:
        raise unittest.SkipTest(f"git's history lacks release {release} (commit {commit})")
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    folder = pathlib.Path(cache, "raftlab", "releases").resolve()
    folder.mkdir(parents=True, exist_ok=True)
    program = folder / f"raftlab-server-{commit}"
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not is_release(program, release):
            build(commit, program, lock)
    if not is_release(program, release):
        raise AssertionError(f"{program} is not release {release}")
    return program
