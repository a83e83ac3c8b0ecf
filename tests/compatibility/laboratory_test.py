"""Gives `raftlab` the scenarios, histories and records of each release."""
import json
import os
import pathlib
import re
import shlex
import shutil
import sys
import tempfile
import unittest

from compatibility.support import (CORRECT, TESTS, broken_promises, json_lines, missing_lines,
                                   releases_with, run, shape_of)
from support import skips
from support.programs import program

WITHOUT_LAB = "built without the lab"
REFERENCE = TESTS.parent / "grading/python/reference_parts.py"
FORGETFUL = """
import raftlab, reference
class Forgetful(reference.Raft):
    def store_term_and_vote(self):
        pass
raftlab.run(Forgetful)
"""


def raftlab(*words, **options):
    return run([program("raftlab"), *words], timeout=300, **options)


def files(folder, pattern):
    return [file for release in releases_with(folder) for file in (release / folder).glob(pattern)]


class ScratchTest(unittest.TestCase):
    def scratch(self):
        return pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def expect_none(self, complaints, subject):
        self.assertEqual(list(complaints), [], f"\n{subject}\n{CORRECT}")


class Files(ScratchTest):
    def test_commands_read_them(self):
        for release in releases_with("commands.json"):
            copy = shutil.copytree(release, self.scratch() / "copy")  # the commands write files
            for case in json.loads((release / "commands.json").read_text("utf-8")):
                subject = f"release {release.name}: raftlab {case['run']}"
                done = raftlab(*shlex.split(case["run"]), cwd=copy, input=case.get("input", ""))
                if WITHOUT_LAB in done.stderr:
                    skips.report(subject, f"the program was {WITHOUT_LAB}")
                else:
                    self.expect_none(broken_promises(case, done, copy), subject)

    def test_their_scenarios_still_give_facts_with_the_stored_fields(self):
        for file in files("facts", "*"):
            today = raftlab("run", file.parents[1] / f"scenarios/{file.stem}.yaml", "--json").stdout
            shapes = [shape_of(fact, "kind") for fact in json_lines(file.read_text("utf-8"))]
            self.expect_none(missing_lines(today, shapes), file)

    def test_stored_facts_fit_the_schema(self):
        try:
            import jsonschema
        except ImportError:
            self.skipTest("python3-jsonschema is missing")
        schema = json.loads((TESTS.parent / "docs/trace.schema.json").read_text("utf-8"))
        validator = jsonschema.Draft202012Validator(schema)
        for file in files("facts", "*"):
            facts = json_lines(file.read_text("utf-8"))
            self.expect_none((fact for fact in facts if not validator.is_valid(fact)), file)


class Grader(ScratchTest):
    def replay(self, file, *command, folder=None):
        """The exit code, and the report."""
        environment = {**os.environ, "PYTHONPATH": str(REFERENCE.parent),
                       "PYTHONDONTWRITEBYTECODE": "1"}
        done = raftlab("grade", "--replay", file, "--json", "--", *command,
                       cwd=folder or self.scratch(), env=environment)
        self.assertIn(done.returncode, (0, 1), f"\n{file}\n{done.stdout}{done.stderr}{CORRECT}")
        return done.returncode, json.loads(done.stdout)

    def test_a_correct_program_passes_each_stored_run(self):
        for file in files("grading", "*.yaml"):
            code, report = self.replay(file, sys.executable, REFERENCE)
            name = re.search(r"\{test: ([\w-]+)", file.read_text("utf-8"))[1]
            self.assertEqual((code, [test["name"] for test in report["tests"]]), (0, [name]), file)

    def test_a_stored_failure_repeats(self):
        file, = files("grading", "failure.yaml")
        code, report = self.replay(file, sys.executable, "-c", FORGETFUL)
        self.assertEqual((code, report["failure"]["rule"]), (1, "stored"))

    def test_both_sides_write_each_line_of_a_transcript_with_its_keys(self):
        for file in files("grading", "transcript.jsonl"):
            folder = self.scratch()
            spy = 'tee "$0/grader.$$" | "$1" "$2" | tee "$0/program.$$"'
            code, _ = self.replay(file.with_suffix(".yaml"), "sh", "-c", spy, folder,
                                  sys.executable, REFERENCE, folder=folder)
            self.assertEqual(code, 0, file)
            steps = json_lines(file.read_text("utf-8"))
            self.check_lines(folder.glob("grader.*"), [step["grader"] for step in steps])
            self.check_lines(folder.glob("program.*"),
                             [line for step in steps for line in step["program"]])

    def check_lines(self, notes, stored):
        # A crash may have cut the last line. Lines that are no objects are debug output.
        lines = [line for file in notes for line in file.read_text("utf-8").split("\n")[:-1]
                 if line.startswith('{"')]
        shapes = {line["type"]: shape_of(line, "type") for line in stored}
        self.expect_none(missing_lines("\n".join(lines), shapes.values()), "the protocol")
