#!/usr/bin/env python3
"""A newcomer copies the smallest host from docs/embedding.md, and builds it as the page says.

usage: first_host_test.py PREFIX COMPILER     (Raftlab is installed below PREFIX)

Called by house/install_test.sh. Both ways to build it are tried: by hand and with CMake. For the
first one, the compiler searches PREFIX as it does /usr/local.
"""

import os
import pathlib
import subprocess
import sys
import tempfile

from support import manual


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, timeout=300, **options)
    if done.returncode != 0:
        sys.exit(f"docs/embedding.md: this failed: {command}\n{done.stdout}{done.stderr}")
    return done.stdout


def main(prefix, compiler):
    page = manual.page("embedding")
    block = {language: manual.code_in(language, page)[0] for language in ("cpp", "sh", "cmake")}
    flags = os.environ.get("CXXFLAGS", "")
    by_hand = block["sh"].replace("g++", f"{compiler} {flags}", 1)
    searched = {"CPATH": f"{prefix}/include", "LIBRARY_PATH": f"{prefix}/lib"}
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "smallest_host.cpp").write_text(block["cpp"], "utf-8")
        pathlib.Path(folder, "CMakeLists.txt").write_text(block["cmake"], "utf-8")
        run("sh", "-euc", by_hand, cwd=folder, env={**os.environ, **searched})
        run("cmake", "-S", ".", "-B", "build", f"-DCMAKE_PREFIX_PATH={prefix}",
            f"-DCMAKE_CXX_COMPILER={compiler}", cwd=folder)
        run("cmake", "--build", "build", cwd=folder)
        for program in ("./smallest_host", "build/smallest_host"):
            if run(program, cwd=folder).count("applies: hello") != 3:
                sys.exit(f"docs/embedding.md: {program} does not print what the page says")


if __name__ == "__main__":
    main(*sys.argv[1:])
