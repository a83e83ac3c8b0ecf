"""What the tests of `raftlab grade` share. Each is called with the path of raftlab first."""
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = str(pathlib.Path(sys.argv.pop(1)).resolve())
GRADING = ROOT / "grading"
SKIPPED = 77  # the exit code; the last line says why
PATIENCE = 1200  # seconds; only a grader that hangs needs them


def run(*arguments, folder, **environment):
    """The finished process of `raftlab grade ARGUMENTS` in `folder`. Its output must be UTF-8."""
    env = {**os.environ, "PYTHONDONTWRITEBYTECODE": "1", **environment}
    return subprocess.run([PROGRAM, "grade", *map(str, arguments)], cwd=folder, env=env,
                          stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8",
                          timeout=PATIENCE, check=False)


def grade(command, *flags, folder=None, **environment):
    """The exit code and the parsed JSON of `raftlab grade --json FLAGS -- COMMAND`.

    It runs in `folder`, or else in a temporary one: then the command needs absolute paths.
    """
    with tempfile.TemporaryDirectory() as scratch:
        done = run("--json", *flags, "--", *command, folder=folder or scratch, **environment)
    if not done.stdout:
        raise AssertionError(f"no report, and exit code {done.returncode}: {done.stderr}")
    return done.returncode, json.loads(done.stdout)


def outcomes(report):
    """The outcome of each test of a report, by its name."""
    return {test["name"]: test["outcome"] for test in report["tests"]}


def add_case(tests, name, check, *arguments):
    """Gives the class `tests` a test of its own that calls its method `check`."""
    method = "test_" + re.sub(r"\W", "_", name)
    assert not hasattr(tests, method), method
    setattr(tests, method, lambda self: check(self, *arguments))


def main():
    """Runs the tests, or with --list names them: CMake makes each a test of ctest."""
    if sys.argv[1:] == ["--list"]:
        for suite in unittest.defaultTestLoader.loadTestsFromModule(sys.modules["__main__"]):
            for test in suite:
                print(test.id().removeprefix("__main__."))
        return
    result = unittest.main(exit=False).result
    for _, reason in result.skipped:
        print(reason)
    sys.exit(1 if not result.wasSuccessful() else SKIPPED if result.skipped else 0)
