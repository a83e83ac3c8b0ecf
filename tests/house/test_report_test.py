"""Shows how runs of ctest are counted: what passed, failed, was skipped, could not even begin."""

import io
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import test_report

PASSED = '<testcase name="raft/A.B" status="run"><system-out/></testcase>'
FAILED = '<testcase name="raft/A.C" status="fail"><failure message="Failed"/></testcase>'
MISSING = ('<testcase name="sim_test_NOT_BUILT" status="notrun">'
           '<skipped message="Unable to find executable"/></testcase>')
SKIPPED_GTEST = ('<testcase name="raft/A.D" status="notrun"><skipped message="SKIP_REGULAR_EXPR"/>'
                 "<system-out>a.cpp:4: Skipped\nno clang\n[  SKIPPED ] 1</system-out></testcase>")
SKIPPED_SCRIPT = ('<testcase name="house/x" status="notrun">'
                  '<skipped message="SKIP_RETURN_CODE=77"/>'
                  "<system-out>looked around\nno shellcheck\n</system-out></testcase>")
DISABLED = '<testcase name="raft/A.E" status="disabled"><system-out/></testcase>'


def again(name, subcommand="test"):
    return f"  to repeat it: ./dev {subcommand} '^{name}$'"


def ended(name, output, status="run"):
    """A test with this output. `notrun`: it has exited with 77."""
    note = '<skipped message="SKIP_RETURN_CODE=77"/>' if status == "notrun" else ""
    return (f'<testcase name="{name}" status="{status}">{note}'
            f"<system-out>{output}</system-out></testcase>")


def summary(*cases, code=0, build="release", **options):
    """The exit code and the lines printed for such test cases."""
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder) / build / "tests.xml"
        path.parent.mkdir()
        if cases:
            path.write_text(f"<testsuite>{''.join(cases)}</testsuite>")
        out = io.StringIO()
        result = test_report.summary(code, [path], out, **options)
        return result, out.getvalue().splitlines()


class Summary(unittest.TestCase):
    def test_the_last_line_counts(self):
        self.assertEqual(summary(PASSED, PASSED), (0, ["2 passed, 0 failed"]))
        self.assertEqual(summary(PASSED, FAILED, code=8),
                         (1, ["FAILED: raft/A.C", again("raft/A.C"), "1 passed, 1 failed"]))

    def test_a_failure_shows_its_output_and_how_it_ended(self):
        late = ('<testcase name="a/b" status="fail"><failure message="Timeout"/>'
                "<system-out>it waits\n</system-out></testcase>")
        self.assertEqual(summary(ended("a/a", "quiet"), late, code=8),
                         (1, ["---- a/b ----", "it waits", "", "FAILED: a/b: Timeout", again("a/b"),
                              "1 passed, 1 failed"]))

    def test_what_was_skipped_says_why(self):
        self.assertEqual(
            summary(PASSED, SKIPPED_GTEST, SKIPPED_SCRIPT, DISABLED),
            (0, ["skipped: raft/A.D: no clang", "skipped: house/x: no shellcheck",
                 "skipped: raft/A.E: disabled", "1 passed, 0 failed, 3 skipped"]))

    def test_a_test_without_program_has_failed(self):
        self.assertEqual(
            summary(PASSED, MISSING, code=8),
            (1, ["FAILED: sim_test_NOT_BUILT: Unable to find executable",
                 again("sim_test_NOT_BUILT"), "1 passed, 1 failed"]))

    def test_a_run_that_left_nothing_has_failed(self):
        code, lines = summary(code=8)
        self.assertEqual((code, lines[-1]), (1, "0 passed, 1 failed"))

    def test_a_failure_of_ctest_alone_has_failed(self):
        self.assertEqual(summary(PASSED, code=8)[0], 1)
        self.assertEqual(summary(PASSED, code=8)[1][-1], "1 passed, 1 failed")

    def test_no_test_at_all_has_failed(self):
        self.assertEqual(
            summary("", code=8),
            (1, ["no test has a name that fits the filter", "0 passed, 1 failed"]))

    def test_two_builds_count_together(self):
        with tempfile.TemporaryDirectory() as folder:
            paths = [pathlib.Path(folder) / name / "tests.xml" for name in ("release", "other")]
            for path in paths:
                path.parent.mkdir()
                path.write_text(f"<testsuite>{PASSED}{FAILED}</testsuite>")
            out = io.StringIO()
            self.assertEqual(test_report.summary(8, paths, out), 1)
        self.assertEqual(out.getvalue().splitlines(),
                         ["FAILED: raft/A.C", again("raft/A.C"), "FAILED: other: raft/A.C",
                          again("raft/A.C", "sanitize"), "2 passed, 2 failed"])


class Skips(unittest.TestCase):
    TWO = "..s\nOK (skipped=2)\nSKIPPED: A.test_b: no jq\nSKIPPED: C: not installed: Go\n"
    TOLD = ["skipped: server/x A.test_b: no jq", "skipped: server/x C: not installed: Go"]

    def test_each_skipped_case_of_a_script_that_passes_is_counted(self):
        self.assertEqual(summary(ended("server/x", self.TWO)),
                         (0, [*self.TOLD, "1 passed, 0 failed, 2 skipped"]))

    def test_a_script_whose_cases_are_all_skipped_has_not_passed(self):
        self.assertEqual(summary(ended("server/x", self.TWO, "notrun")),
                         (0, [*self.TOLD, "0 passed, 0 failed, 2 skipped"]))

    def test_a_script_that_fails_tells_its_skips_too(self):
        self.assertEqual(summary(ended("server/x", self.TWO, "fail"), code=8),
                         (1, ["---- server/x ----", *self.TWO.split("\n"), *self.TOLD,
                              "FAILED: server/x", again("server/x"),
                              "0 passed, 1 failed, 2 skipped"]))

    def test_a_googletest_that_ctest_takes_for_a_pass_is_skipped(self):
        none = "[==========] 1 test ran.\n[  PASSED  ] 0 tests.\n"
        for output, reason in [(f"a.cpp:4: Skipped\nno ::1\n{none}[  SKIPPED ] 1 test.", "no ::1"),
                               (none, "its program has no such test")]:
            self.assertEqual(summary(ended("wal/A.B", output)),
                             (0, [f"skipped: wal/A.B: {reason}", "0 passed, 0 failed, 1 skipped"]))
        self.assertEqual(summary(ended("wal/A.B", "[  PASSED  ] 1 test.")),
                         (0, ["1 passed, 0 failed"]))

    def test_both_reporters_of_node_are_understood(self):
        for output, passed in [("ok 1 - a b # SKIP no x\nok 2 - c\n# pass 1\n", 1),
                               ("ok 1 - a b # SKIP no x\n# pass 0\n", 0),
                               ("&#xfe63; a b (2.6ms) # no x\n&#x2139; pass 0\n", 0)]:
            self.assertEqual(
                summary(ended("page/x", output)),
                (0, ["skipped: page/x a b: no x", f"{passed} passed, 0 failed, 1 skipped"]))


class InCi(unittest.TestCase):
    def test_a_skip_that_is_not_on_the_list_fails(self):
        self.assertEqual(
            summary(PASSED, SKIPPED_SCRIPT, ended("server/x", "SKIPPED: A.b: no jq"), in_ci=True),
            (1, ["FAILED: house/x: skipped, and not in tools/allowed_skips.txt: no shellcheck",
                 "FAILED: server/x A.b: skipped, and not in tools/allowed_skips.txt: no jq",
                 "2 passed, 2 failed"]))

    def test_a_row_holds_only_where_it_says(self):
        memory = ended("server/loading", "SKIPPED: Memory.test_a: why", "notrun")
        proxy = ended("server/sharding", "SKIPPED: Sharding.test_a: why", "notrun")
        for case, place in [(memory, {"build": "sanitizers"}), (proxy, {"has_systemd": True})]:
            code, lines = summary(PASSED, case, in_ci=True, **place)
            self.assertEqual((code, lines[-1]), (0, "1 passed, 0 failed, 1 skipped"))
            self.assertEqual(summary(PASSED, case, in_ci=True)[0], 1)

    def test_the_list_is_short_and_each_row_says_why(self):
        rows = test_report.allowed_skips(test_report.ALLOWED_SKIPS.read_text("utf-8"))
        self.assertLessEqual(len(rows), 20)
        for where, name, why in rows:
            self.assertIn(where, ("anywhere", "sanitizers", "systemd", "outside GitHub"))
            self.assertRegex(name, r"^\w+/")
            self.assertRegex(why, r"\w \w.*\.$")

    def test_the_variable_ci_turns_it_on(self):
        with tempfile.TemporaryDirectory() as folder:
            path = pathlib.Path(folder) / "tests.xml"
            path.write_text(f"<testsuite>{PASSED}{SKIPPED_SCRIPT}</testsuite>")
            codes = [subprocess.run([sys.executable, test_report.__file__, "0", path],
                                    env={**os.environ, "CI": ci}, capture_output=True,
                                    check=False).returncode for ci in ("", "true")]
        self.assertEqual(codes, [0, 1])
