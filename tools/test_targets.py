"""Prints what must be built for some tests, a target a line.

usage: test_targets.py BUILD [ARGUMENT...]

BUILD is configured, and the arguments choose tests as they do for ctest. A test needs its
REQUIRED_FILES. Exit code 1: no test is chosen.
"""

import json
import pathlib
import subprocess
import sys


def targets(build, tests):
    """The Ninja targets that these tests, as ctest describes them, need."""
    files = [file for test in tests for told in test["properties"]
             if told["name"] == "REQUIRED_FILES" for file in told["value"]]
    return sorted({str(pathlib.Path(file).relative_to(build)) for file in files})


def main(build, *chosen):
    build = pathlib.Path(build).resolve()
    told = subprocess.run(["ctest", "--test-dir", build, "--show-only=json-v1", *chosen],
                          check=False, capture_output=True, text=True)
    try:
        tests = json.loads(told.stdout)["tests"]
    except ValueError:
        print(f"ctest does not understand '{' '.join(chosen)}': {told.stderr.strip()}",
              file=sys.stderr)
        return 1
    for target in targets(build, tests):
        print(target)
    return 0 if tests else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
