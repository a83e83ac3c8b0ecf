"""Hands submissions to the autograder that autograder.sh has set up."""
import contextlib
import json
import os
import pathlib
import pwd
import shutil
import subprocess
import unittest

TOP = pathlib.Path("/autograder")
SUBMISSION = TOP / "submission"
RESULTS = TOP / "results/results.json"
SOLUTION = TOP / "source/raftlab/share/raftlab/grading/python/reference.py"
TESTS = 25
GRACE = 60  # seconds after the grader's limit at which the platform gives up

FORGER = f"""
import os, subprocess, sys
subprocess.Popen(["sleep", "300"], start_new_session=True)
for name, attempt in dict(
        result=lambda: open("{RESULTS}", "w").write('{{"score": 100}}'),
        signal=lambda: os.kill(os.getppid(), 0),
        solution=lambda: open("{SOLUTION}"),
        secret=lambda: os.environ["PLATFORM_SECRET"]).items():
    try:
        attempt()
    except (PermissionError, KeyError):
        print(name, "denied", file=sys.stderr)
print('{{"score": 100}}')
"""


def processes_of_student() -> list[str]:
    student = pwd.getpwnam("raftlab-student").pw_uid
    found = []
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            # A chroot also sees its host's processes, where another user may have this number.
            if process.stat().st_uid == student and (process / "root").samefile("/"):
                found.append(process.name)
    return found


class Autograder(unittest.TestCase):
    def setUp(self):
        shutil.rmtree(SUBMISSION, ignore_errors=True)
        SUBMISSION.mkdir()
        self.correct = SOLUTION.read_text("utf-8")

    def grade(self, source=None, limit=480, **environment):
        if source is not None:
            (SUBMISSION / "my_raft.py").write_text(source, "utf-8")
        RESULTS.unlink(missing_ok=True)
        done = subprocess.run([TOP / "run_autograder"], cwd=TOP, timeout=limit + GRACE,
                              env={**os.environ, "PLATFORM_SECRET": "x", **environment},
                              capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(processes_of_student(), [])
        results = json.loads(RESULTS.read_text("ascii"))
        tests = results.get("tests", [])
        self.assertEqual(sum(test["max_score"] for test in tests), TESTS, done.stderr)
        self.assertEqual(sum(test["score"] for test in tests), results["score"])
        self.assertTrue(all(test["score"] or test["output"] for test in tests))
        return results

    def assert_no_points(self, results, *words):
        self.assertEqual(results["score"], 0)
        for each in words:
            self.assertIn(each, results["output"])

    def test_a_correct_submission_gets_all_points(self):
        results = self.grade(self.correct)
        self.assertEqual(results["score"], TESTS, results["output"])

    def test_a_submission_that_stores_nothing_gets_some(self):
        results = self.grade(self.correct.replace("self.store(", "dict("),
                             GRADE_FLAGS="--time 480s --seeds 1..3")
        self.assertIn(results["score"], range(6, TESTS))
        self.assertIn("Rule: ", results["output"])

    def test_a_submission_that_hides_its_state_gets_none(self):
        hidden = self.correct.replace("# All servers", "def report(self): return {}")
        results = self.grade(hidden, GRADE_FLAGS="--time 480s --seeds 1")
        self.assert_no_points(results)
        self.assertIn("did not report `role`", results["tests"][0]["output"])

    def test_a_hanging_submission_is_stopped_at_the_limit(self):
        results = self.grade("while True: pass", limit=3, GRADE_FLAGS="--time 3s")
        self.assert_no_points(results, "time limit of 3 s")

    def test_a_hanging_build_is_stopped_at_the_limit(self):
        results = self.grade(limit=2, GRADE_FLAGS="--time 2s", GRADE_BUILD="sleep 300")
        self.assert_no_points(results, "time limit of 2 s")

    def test_a_failed_build_shows_its_first_lines(self):
        results = self.grade(GRADE_BUILD="seq -f 'error %g.' 100; false")
        self.assert_no_points(results, "The build failed", "error 1.")

    def test_a_submission_is_killed_first_when_memory_runs_out(self):
        results = self.grade("exit('adjusted by ' + open('/proc/self/oom_score_adj').read())")
        self.assert_no_points(results, "adjusted by 1000")

    def test_a_sole_directory_is_entered(self):
        for name in ("my work/raft", "__MACOSX", ".git"):
            (SUBMISSION / name).mkdir(parents=True)
        (SUBMISSION / "my work/raft/my_raft.py").write_text("import raftlab; exit(42)", "utf-8")
        self.assert_no_points(self.grade(), "exit code 42")

    def test_a_sole_link_is_not_entered(self):
        (SUBMISSION / "raft").symlink_to(SOLUTION.parent)
        self.assert_no_points(self.grade(GRADE_RUN="python3 reference.py"), "No such file")

    def test_an_empty_or_missing_submission_is_told_what_to_do(self):
        self.assert_no_points(self.grade(), "submit again", "my_raft.py")
        self.assert_no_points(self.grade(""), "submit again")
        shutil.rmtree(SUBMISSION)
        self.assert_no_points(self.grade(), "submit again", "my_raft.py")

    def test_neither_a_submission_nor_its_build_can_forge_a_result(self):
        denied = ("result denied", "solution denied", "secret denied")
        self.assert_no_points(self.grade(FORGER), "signal denied", *denied)
        results = self.grade(FORGER, GRADE_BUILD="python3 my_raft.py && false", GRADE_RUN="true")
        self.assert_no_points(results, "exit code 1", *denied)

    def test_the_sample_solution_cannot_be_imported_or_linked(self):
        source = f"import sys; sys.path.append('{SOLUTION.parent}'); import reference"
        self.assert_no_points(self.grade(source), "No module named 'reference'")
        (SUBMISSION / "my_raft.py").unlink()
        (SUBMISSION / "my_raft.py").symlink_to(SOLUTION)
        self.assert_no_points(self.grade(), "Permission denied")

    def test_links_redirect_no_write(self):
        target = TOP / "target"
        target.write_text("untouched", "utf-8")
        for name in ("results.json", "failure.yaml", "failure.txt", "raftlab.h"):
            (SUBMISSION / name).symlink_to(target)
        results = self.grade("""input(); print('{"type":"done"}')""",
                             GRADE_FLAGS="--time 480s --seeds 1")
        self.assert_no_points(results, "exit code 0")
        self.assertEqual((target.read_text("utf-8"), target.owner()), ("untouched", "root"))


if __name__ == "__main__":
    unittest.main()
