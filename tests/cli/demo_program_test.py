#!/usr/bin/env python3
"""The small program that the first `./raftlab demo` builds prints what the whole program does.

Usage: demo_program_test.py <path of raftlab> <path of raftlab-demo>
"""
import subprocess
import sys


def output(program: str, *words: str) -> bytes:
    """Both run under one name, as ./raftlab runs them."""
    return subprocess.run(["./raftlab", *words], executable=program, check=True, timeout=300,
                          stdout=subprocess.PIPE).stdout


if __name__ == "__main__":
    if output(sys.argv[1], "demo") != output(sys.argv[2]):
        sys.exit("raftlab-demo does not print what `raftlab demo` prints")
