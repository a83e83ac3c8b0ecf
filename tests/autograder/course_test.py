"""The grader's notes, its optional parts, and the mistakes that only one of its tests finds.

Each program runs only the test that aims at it. RAFTLAB_EFFORT=10000 runs the reference with both
parts on 100 seeds.
"""
import os
import pathlib
import sys
import tempfile
import unittest

from autograder.support import GRADING, ROOT, add_case, grade, outcomes
from support.marks import SLOW, THOROUGH, mark

PROGRAMS = ROOT / "tests/autograder/programs"
sys.path.insert(0, str(PROGRAMS))
import departures  # noqa: E402
import gaps  # noqa: E402
import parts  # noqa: E402

MARK = mark(tier=SLOW, sanitizers=False, each_alone=True)
SEEDS = f"1..{max(3, int(os.environ.get('RAFTLAB_EFFORT', '100')) // 100)}"
REFERENCE = [sys.executable, GRADING / "python" / "reference.py"]


def program(script, *arguments):
    return [sys.executable, PROGRAMS / script, *arguments]


class Course(unittest.TestCase):
    def fails(self, command, rule, test, words, *flags):
        """Asserts that `test` finds the mistake, and that the failure file repeats it."""
        with tempfile.TemporaryDirectory() as folder:
            for chosen in (("--topic", test, *flags), ("--replay", "failure.yaml")):
                code, report = grade(command, *chosen, folder=folder)
                self.assertEqual(code, 1, report)
                failure = report["failure"]
                self.assertEqual(failure["rule"], rule, failure)
                self.assertIn(words, failure["sentence"] + failure["advice"])

    def replay(self, command, text):
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "run.yaml").write_text(text, "utf-8")
            return grade(command, "--replay", "run.yaml", folder=folder)


class Gaps(Course):
    @mark(tier=THOROUGH)
    def test_each_fails_by_its_rule(self):
        for name, (rule, test, words, *_) in gaps.GAPS.items():
            with self.subTest(name):
                self.fails(program("gaps.py", name), rule, test, words)

    def test_keep_going_gives_each_test_its_own_points(self):
        code, report = grade(program("gaps.py", "half-commits"), "--keep-going", "--seeds", "2..2")
        self.assertEqual((code, report["solvesChallenge"]), (1, False))
        self.assertNotIn("not run", outcomes(report).values())
        self.assertEqual([outcomes(report)[name] for name in ("minority", "traffic")],
                         ["failed", "passed"])


@mark(tier=THOROUGH)
class Notes(Course):
    def test_each_departure_passes_with_its_note(self):
        for name, (_, test, words, *_) in departures.DEPARTURES.items():
            with self.subTest(name):
                code, report = grade(program("departures.py", name), "--topic", test)
                self.assertEqual(code, 0, report["failure"])
                note, = report["notes"]
                self.assertIn(words, note)

    def test_strict_fails_a_note_and_shows_its_run(self):
        for name in ("refusal-resets-the-timer", "refused-heartbeat-resets-no-timer",
                     "whole-log-every-time", "candidate-stays-unless-it-fits"):
            rule, test, words, *_ = departures.DEPARTURES[name]
            with self.subTest(name):
                self.fails(program("departures.py", name), rule, test, words, "--strict",
                           "--seeds", "1..3")


class Parts(Course):
    def test_the_reference_passes_all_strictly(self):
        code, report = grade(program("parts.py", "none"), "--strict", "--seeds", SEEDS)
        self.assertEqual((code, report["failure"], report["level"]), (0, None, 3))
        self.assertEqual({test["part"] for test in report["tests"]},
                         {"challenge", "paper", "snapshots", "clients"})

    def test_it_passes_without_state(self):
        for topic in ("snapshots", "clients"):
            code, report = grade(program("parts.py", "none", "--level", "1"), "--strict", "--topic",
                                 topic, "--seeds", "2..4")
            self.assertEqual((code, report["failure"], report["level"]), (0, None, 1))

    def test_it_passes_alone(self):
        commands = ", ".join(f"x={number}" for number in range(25))
        code, report = self.replay(program("parts.py", "none"), f"""servers: [n1]
steps:
  - {{at: 1 s, propose: [{commands}, y=]}}
  - {{at: 2 s, read: y -> n1}}
grader: {{rules: strict}}
""")
        self.assertEqual((code, report["failure"]), (0, None))

    def test_a_part_that_is_not_announced_is_skipped(self):
        code, report = grade(REFERENCE, "--topic", "snapshots")
        self.assertEqual((code, set(outcomes(report).values())), (3, {"skipped"}))

    def test_snapshots_that_are_not_announced_pass_with_a_note(self):
        code, report = grade(program("parts.py", "unannounced"), "--topic", "catch-up")
        self.assertEqual((code, report["failure"]), (0, None))
        self.assertIn("announce `snapshots`", report["notes"][0])

    def check_mistakes(self, rules):
        for name, (rule, test, words, *_) in parts.MISTAKES.items():
            if rule in rules:
                with self.subTest(name):
                    self.fails(program("parts.py", name), rule, test, words)

    @mark(tier=THOROUGH)
    def test_each_mistake_with_snapshots_fails_by_its_rule(self):
        self.check_mistakes(("snapshot", "stored first"))

    @mark(tier=THOROUGH)
    def test_a_store_that_grows_fails(self):
        self.check_mistakes(("size",))

    @mark(tier=THOROUGH)
    def test_each_mistake_with_clients_fails_by_its_rule(self):
        self.check_mistakes(("fresh read", "once", "answers", "reply"))


def add_a_test_for_each_subtle_mistake():
    quick = ("own-snapshot-not-stored", "read-counts-copies",
             "request-across-a-snapshot-is-shifted")
    for name, (rule, test, words, *_) in parts.SUBTLE.items():
        case = add_case(Parts, name, Parts.fails, program("parts.py", name), rule, test, words)
        if name not in quick:
            mark(tier=THOROUGH)(case)


add_a_test_for_each_subtle_mistake()
