"""Holds the grader and raftlab.py to what each release promised (tests/released/README.md)."""
import json
import pathlib
import shutil
import sys
import tempfile
import unittest

from compatibility.support import (CORRECT, TESTS, check_commands, end_if_any, fits, json_lines,
                                   missing_lines, releases_with, run, shape_of)
from support import programs


def transcript_in(folder):
    return json_lines((folder / "transcript.jsonl").read_text("utf-8"))


def check_answers(folder):
    """The module answers the recorded lines of the grader as it did then."""
    steps = transcript_in(folder)
    done = run([sys.executable, "reference.py"], cwd=folder, timeout=300,
               input="".join(json.dumps(step["grader"]) + "\n" for step in steps))
    answers = iter(json_lines(done.stdout.strip()))
    for number, step in enumerate(steps, 1):
        for line in step["program"]:
            if not fits(answer := next(answers, None), line):
                yield f"transcript.jsonl:{number}: {answer} in place of {line}\n{done.stderr}"
                return


def check_lines_of_the_grader(program, folder):
    """The grader still writes each type of line, with its keys."""
    done = run([program, "grade", "--replay", "transcript.yaml", "--", "sh", "-c",
                'tee "$0/heard.$$" | python3 reference.py', folder], cwd=folder, timeout=300)
    if done.returncode != 0:
        yield f"the replay of transcript.yaml fails:\n{done.stdout}{done.stderr}"
    # A crash may have cut the last line.
    heard = [line for file in folder.glob("heard.*")
             for line in file.read_text("utf-8").split("\n")[:-1]]
    shapes = {step["grader"]["type"]: shape_of(step["grader"], "type")
              for step in transcript_in(folder)}
    for complaint in missing_lines("\n".join(heard), shapes.values()):
        yield f"the grader {complaint}"


def check_release(program, release, scratch):
    # Users who have upgraded only the grader still have the release's module.
    old = shutil.copytree(release / "grading", scratch / "old")
    shutil.copytree(old / "module", old, dirs_exist_ok=True)
    for complaint in (*check_commands(program, old), *check_lines_of_the_grader(program, old)):
        yield f"with its own raftlab.py: {complaint}"

    new = shutil.copytree(release / "grading", scratch / "new")
    run([program, "grade", "--new", "python"], cwd=scratch, timeout=300).check_returncode()
    shutil.copy(scratch / "raftlab.py", new)
    shutil.copy(TESTS.parent / "grading" / "python" / "raftlab_parts.py", new)
    for complaint in (*check_commands(program, new), *check_answers(new)):
        yield f"with today's raftlab.py: {complaint}"


class Grading(unittest.TestCase):
    def test_it_is_as_each_release_promised(self):
        for release in releases_with("grading"):
            with tempfile.TemporaryDirectory() as scratch:
                complaints = check_release(programs.program("raftlab"), release,
                                           pathlib.Path(scratch))
                end_if_any((f"release {release.name}, {each}" for each in complaints), CORRECT)
