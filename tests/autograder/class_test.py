"""The flags with which a teacher grades a class: --time, --gradescope and --user."""
import json
import os
import pathlib
import pwd
import shutil
import sys
import tempfile
import unittest
from xml.etree import ElementTree

from autograder.support import GRADING, grade, outcomes, run
from support.marks import THOROUGH, mark

REFERENCE = (sys.executable, GRADING / "python" / "reference.py")
SKELETON = (sys.executable, GRADING / "python" / "my_raft.py")
# A stopped process neither computes nor sleeps, so no limit of a step ends it soon.
HANGING = ("sh", "-c", "kill -STOP $$")

# The keys that we use of https://gradescope-autograders.readthedocs.io/en/latest/specs/
TOP_KEYS = {"score": int, "output": str, "output_format": str, "extra_data": dict, "tests": list}
TEST_KEYS = {"name": str, "score": int, "max_score": int, "output": str, "tags": list}


def types_in(values):
    return {key: type(value) for key, value in values.items()}


class InAFolder(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def results(self, command, expected_code, *flags):
        done = run("--gradescope", "results.json", *flags, "--", *command, folder=self.folder)
        self.assertEqual(done.returncode, expected_code, done.stdout + done.stderr)
        results = json.loads((self.folder / "results.json").read_text("ascii"))
        self.assertEqual((types_in(results), results["output_format"]), (TOP_KEYS, "text"))
        for test in results["tests"]:
            self.assertEqual(types_in(test), TEST_KEYS)
            self.assertEqual(test["score"], 0 if test["output"] else test["max_score"])
        self.assertEqual(results["score"], sum(test["score"] for test in results["tests"]))
        return results

    def assert_refused(self, words, *flags):
        done = run(*flags, "--", "true", folder=self.folder)
        self.assertEqual(done.returncode, 2)
        self.assertIn(words, done.stderr)


class Time(InAFolder):
    def test_each_format_says_why_a_test_did_not_finish(self):
        results = self.results(HANGING, 3, "--time", "300ms", "--junit", "results.xml")
        errors = ElementTree.parse(self.folder / "results.xml").findall(".//error")
        self.assertEqual((results["score"], len(errors)), (0, len(results["tests"])))
        text = run("--time", "300ms", "--", *HANGING, folder=self.folder).stdout
        for each in (text, results["output"], *(test["output"] for test in results["tests"]),
                     *(error.get("message") for error in errors)):
            self.assertIn("time limit of 300 ms before the first test", each)

    def test_a_test_earns_nothing_for_some_of_its_seeds(self):
        code, report = grade(REFERENCE, "--time", "1s", "--seeds", "1..1000000")
        self.assertEqual((code, report["verdict"], report["failure"]), (3, "inconclusive", None))
        self.assertEqual(set(outcomes(report).values()), {"not run"})
        # On a busy machine, the time may end before the first run does.
        when = "in the test election" if report["tests"][0]["runs"] else ""
        self.assertIn(f"time limit of 1 s {when}", report["tests"][0]["note"])

    def with_bug(self, statement):
        """The command of a solution that runs `statement` when it should cut its log."""
        source = REFERENCE[1].read_text("utf-8").replace("del self.log[index - 1:]", statement)
        (self.folder / "bug.py").write_text(source, "utf-8")
        shutil.copy(GRADING / "python" / "raftlab.py", self.folder)
        return sys.executable, self.folder / "bug.py"

    @mark(tier=THOROUGH, sanitizers=False)
    def test_later_hangs_get_less_time_and_cost_no_other_test(self):
        flags = ("--keep-going", "--seeds", "1..3")
        _, hung = grade(self.with_bug("while True: pass"), *flags)
        _, exited = grade(self.with_bug("raise SystemExit(1)"), *flags)
        self.assertEqual(outcomes(hung), outcomes(exited))
        failed = [test for test in hung["tests"] if test["outcome"] == "failed"]
        self.assertIn("computed for 1 s", failed[-1]["sentence"])

    def test_a_limit_that_is_not_reached_changes_nothing(self):
        self.assertEqual(grade(SKELETON, "--time", "1200s"), grade(SKELETON))


class Gradescope(InAFolder):
    def test_a_passed_test_has_its_point(self):
        results = self.results(REFERENCE, 0, "--topic", "election", "--seeds", "1")
        self.assertEqual((results["score"], results["extra_data"]),
                         (1, {"verdict": "passed", "level": 3}))

    def test_a_failure_is_explained_without_the_files_of_the_grader(self):
        results = self.results(SKELETON, 1)
        self.assertIn("Set an election timer", results["output"])
        self.assertIn("--topic election --seeds 1", results["tests"][0]["output"])
        self.assertIn("an earlier test failed", results["tests"][1]["output"])
        self.assertNotIn("failure.yaml", str(results))

    def test_a_program_that_does_not_start_sees_its_error(self):
        results = self.results(("sh", "-c", r"printf 'oops \377\033' >&2"), 2)
        self.assertEqual(results["score"], 0)
        self.assertRegex(results["output"], r"(?s)submit again.*oops")

    def test_the_file_must_be_writable_and_no_other_output(self):
        self.assert_refused("--junit and --gradescope both", "--junit", "x", "--gradescope", "x")
        self.assert_refused("--gradescope: ", "--gradescope", "missing/x")


class User(InAFolder):
    def test_the_user_must_exist_and_have_no_privileges(self):
        self.assert_refused("no such user", "--user", "no-such-user")
        self.assert_refused("this user is root", "--user", "root")

    def test_only_root_runs_a_program_as_a_user_who_has_just_its_directory(self):
        if os.geteuid() != 0:
            self.assert_refused("only root can", "--user", "nobody")
            return
        script = r"""exec >&2; id -u; id -G
            directory=$(head -n 1 | sed 's/.*"directory":"\([^"]*\)".*/\1/')
            exec 2>/dev/null
            touch "$directory/log" && echo stores
            mv "$directory" "$directory.old" || echo cannot move
            touch result || echo cannot write
            kill -0 $PPID || echo cannot signal"""
        _, report = grade(("sh", "-c", script), "--user", "nobody", TMPDIR="/tmp")
        nobody = pwd.getpwnam("nobody")
        self.assertEqual(report["cannotStart"]["lastWords"],
                         [str(nobody.pw_uid), str(nobody.pw_gid), "stores", "cannot move",
                          "cannot write", "cannot signal"])
