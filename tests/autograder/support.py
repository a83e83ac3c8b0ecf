"""What the tests of `raftlab grade` share."""
import json
import os
import re
import subprocess
import tempfile

from support.programs import ROOT, program

PROGRAM = str(program("raftlab"))
GRADING = ROOT / "grading"
PATIENCE = 1200  # seconds; only a grader that hangs needs them


def run(*arguments, folder, **environment):
    """The finished process of `raftlab grade ARGUMENTS` in `folder`. Its output must be UTF-8."""
    # Python must not compile its modules at each start, nor leave them beside a test's files.
    env = {**os.environ, "PYTHONDONTWRITEBYTECODE": "",
           "PYTHONPYCACHEPREFIX": str(ROOT / "build" / "pycache"), **environment}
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
    """Gives the class `tests` a test of its own that calls its method `check`. Returns it."""
    method = "test_" + re.sub(r"\W", "_", name)
    assert not hasattr(tests, method), method
    setattr(tests, method, lambda self: check(self, *arguments))
    return getattr(tests, method)
