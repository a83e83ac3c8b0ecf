"""The grader passes correct programs, and names the rule that a wrong one breaks.

The programs are grading/python/reference.py and those in programs/. With RAFTLAB_EFFORT=10000
the reference runs on 200 seeds, and each variation on 50. Each program has a test of its own,
so that no test takes long.
"""
import os
import sys
import tempfile
import unittest

from autograder.support import GRADING, ROOT, add_case, grade, outcomes
from support.marks import QUICK, SLOW, THOROUGH, mark

PROGRAMS = ROOT / "tests/autograder/programs"
sys.path.insert(0, str(PROGRAMS))
import challenge  # noqa: E402
import mistakes  # noqa: E402
import variations  # noqa: E402

MARK = mark(tier=SLOW, sanitizers=False, each_alone=True)
EFFORT = int(os.environ.get("RAFTLAB_EFFORT", "100"))
REFERENCE = [sys.executable, GRADING / "python" / "reference.py"]
FEW_SEEDS = ("--seeds", "1..2") if EFFORT <= 100 else ()
SEEDS_AT_ONCE = 25  # so that no call comes near the patience of grade()
# These take long, and CI keeps another mistake for each of their rules.
SLOW_MISTAKES = ("7", "7b", "10", "15", "16", "18", "20", "23", "25", "26", "31", "32b", "34",
                 "34b")
# For these, CI runs only the first test that finds them, and a greater effort runs all.
FOUND_BY = {"9": "disorder", "13": "log-check", "14": "log-check", "17": "last-term",
            "19": "log-check", "22": "log-check", "29": "figure-8", "30": "stale-tail",
            "32": "restart", "33": "restart", "35": "last-term"}
# CI runs two of each level.
VARIATIONS_OF_CI = ("bare", "slow", "queued-awkward", "pre-candidate", "heartbeats", "pre-vote-key")
# The quickest of the solutions that lack a rule.
CHALLENGES_OF_CI = ("literal", "stair-3", "stair-4")


def program(script, *arguments):
    return [sys.executable, PROGRAMS / script, *arguments]


def batches(seeds):
    """The flags that together run the seeds from 1 to `seeds`."""
    return [("--seeds", f"{first}..{min(seeds, first + SEEDS_AT_ONCE - 1)}")
            for first in range(1, seeds + 1, SEEDS_AT_ONCE)]


class Verdicts(unittest.TestCase):
    def passes(self, command, *flags):
        code, report = grade(command, *flags)
        self.assertIsNone(report["failure"])
        self.assertEqual((code, report["verdict"]), (0, "passed"), outcomes(report))
        return report

    def fails(self, rules, command, *flags, folder=None):
        code, report = grade(command, *flags, folder=folder)
        self.assertEqual((code, report["verdict"]), (1, "failed"), report["cannotStart"])
        self.assertIn(report["failure"]["rule"], rules, report["failure"])
        return report


class Reference(Verdicts):
    def test_it_passes_every_test_at_level_3(self):
        for flags in [(), *batches(EFFORT // 50 if EFFORT > 100 else 0)]:
            report = self.passes(REFERENCE, *flags)
            self.assertEqual(set(outcomes(report).values()), {"passed"})
            self.assertEqual((report["level"], report["solvesChallenge"]), (3, True))

    def test_a_split_vote_that_never_happens_is_inconclusive(self):
        n3_never_stands = (f"import sys; sys.path.insert(0, {str(GRADING / 'python')!r})\n"
                           "import raftlab, reference\n"
                           "class Shy(reference.Raft):\n"
                           "    def become_candidate(self):\n"
                           "        if self.name != 'n3': super().become_candidate()\n"
                           "raftlab.run(Shy)")
        code, report = grade([sys.executable, "-c", n3_never_stands], "--topic", "split-vote")
        self.assertEqual((code, outcomes(report)), (3, {"split-vote": "inconclusive"}))


class Variations(Verdicts):
    def check(self, name, *topic):
        options = variations.VARIATIONS[name]
        for flags in batches(max(2, EFFORT // 200)):
            with self.subTest(flags=flags):
                report = self.passes(program("variations.py", name), *topic, *flags)
                self.assertEqual(report["level"], options.level())
                self.check_skipped(outcomes(report), options)

    def check_skipped(self, results, options):
        skipped = {name for name, outcome in results.items() if outcome == "skipped"}
        if "stable-leader" in results:
            self.assertEqual("stable-leader" in skipped, "role" not in options.keys)
        if "disorder" in results:
            self.assertEqual(bool(skipped - {"stable-leader"}), options.ordered, skipped)
        else:
            self.assertLessEqual(skipped, {"stable-leader"})


class Mistakes(Verdicts):
    def check(self, number):
        command, mistake = program("mistakes.py", number), mistakes.MISTAKES[number]
        topic = ("--topic", FOUND_BY[number]) if number in FOUND_BY and EFFORT <= 100 else ()
        with tempfile.TemporaryDirectory() as folder:
            failure = self.fails(mistake.rules, command, *topic, folder=folder)["failure"]
            self.assertEqual(failure["section"].lstrip("§"), mistake.section)
            self.assertEqual(failure["file"], "failure.yaml")
            self.fails([failure["rule"]], command, "--replay", failure["file"], folder=folder)


class Challenge(Verdicts):
    def check(self, name, next_rules):
        report = self.fails(next_rules, program("challenge.py", name), *FEW_SEEDS)
        self.assertTrue(report["solvesChallenge"])

    def test_without_state_it_solves_the_challenge_and_no_more(self):
        report = self.fails(["agreement"], program("challenge.py", "literal", "--level", "1"))
        self.assertEqual((report["level"], report["solvesChallenge"]), (1, True))


def add_a_test_for_each_program():
    for name, options in variations.VARIATIONS.items():
        if options.reusable:
            case = add_case(Variations, f"{name} passes", Variations.check, name)
            if name not in VARIATIONS_OF_CI:
                mark(tier=THOROUGH)(case)
            continue
        for topic in ("challenge", "paper"):  # each run starts new processes, which takes long
            case = add_case(Variations, f"{name} passes the {topic}", Variations.check, name,
                            "--topic", topic)
            if name not in VARIATIONS_OF_CI or topic == "paper":
                mark(tier=THOROUGH)(case)
    for number in mistakes.MISTAKES:
        case = add_case(Mistakes, f"{number} fails by its rule and replays", Mistakes.check, number)
        if number in SLOW_MISTAKES:
            mark(tier=THOROUGH)(case)
    told = [(name, "the log check in votes", ["up to date"]) for name in challenge.FLAVOURS]
    told += [(name, "its next rule", rules) for name, (_, rules, _) in challenge.STAIRS.items()]
    for name, what, rules in told:
        case = add_case(Challenge, f"{name} is told {what}", Challenge.check, name, rules)
        if name not in CHALLENGES_OF_CI:
            mark(tier=THOROUGH)(case)


@mark(tier=QUICK, sanitizers=True, each_alone=False)
class Quick(Verdicts):
    """One pass and one failure, few enough steps for a build with sanitizers."""

    def test_the_topic_challenge_passes_what_the_paper_fails(self):
        command = program("challenge.py", "literal")
        self.passes(command, "--topic", "challenge", "--seeds", "1..1")
        self.fails(["up to date"], command, "--seeds", "1..1")


add_a_test_for_each_program()
