"""What the grader says about a failure is true of the run, and its story has the cause.

With RAFTLAB_EFFORT above 100, it tries each mistake of programs/first_hour.py and programs/blame.py
at two levels.
"""
import os
import re
import sys
import unittest

from autograder.support import ROOT, add_case, grade
from support.marks import THOROUGH, mark

PROGRAMS = ROOT / "tests/autograder/programs"
sys.path.insert(0, str(PROGRAMS))
import blame  # noqa: E402
import first_hour  # noqa: E402

MARK = mark(tier=THOROUGH, sanitizers=False)
EFFORT = int(os.environ.get("RAFTLAB_EFFORT", "100"))
# Each with the test that finds it, and the seeds.
USUAL = {
    "ignores-messages": ("election", "1"),
    "answers-itself": ("election", "1"),
    "wrong-response-type": ("election", "1"),
    "timeout-in-seconds": ("election", "1"),
    "timeout-of-minutes": ("election", "1"),
    "wall-clock": ("election", "1"),
    "raw-wall-clock-wake": ("election", "1"),
    "deposed-without-timer": ("partitions", "1..3"),
    "deposed-keeps-sending": ("stopped-leader", "1..3"),
    "applies-the-entry": ("command", "1"),
}
# A server that sends every 2 s of its CLOCK. In the end, it tells the length of a tick.
TICKING = """\
import json, sys
for line in sys.stdin:
    event = json.loads(line)
    if event["type"] == "init":
        print(json.dumps({"type": "ready", "reusable": True, "election": [1500, 3000]}))
        others = [name for name in event["nodes"] if name != event["node"]]
        ticks, last, deadline = 0, 0, 2000
    elif event["type"] == "time":
        ticks, gap, last = ticks + 1, event["now"] - last, event["now"]
        if event["now"] > 13000:
            sys.exit(f"tick {gap}")
        if CLOCK >= deadline:
            deadline = CLOCK + 2000
            print(json.dumps({"type": "send", "to": others[0], "body": 0}))
    print(json.dumps({"type": "done"}))
"""


def failure_of(script, name, level, *flags):
    _, report = grade([sys.executable, PROGRAMS / script, name, "--level", level], *flags)
    return report["failure"]


def story_of(failure):
    return "\n".join(event["sentence"] for event in failure["events"])


class Advice(unittest.TestCase):
    def check(self, name, level, *flags):
        failure = failure_of("first_hour.py", name, level, *flags)
        self.assertRegex(f"{failure['sentence']} {failure['advice']}", first_hour.SLIPS[name].says)

    def test_a_program_without_state_is_told_that_nobody_answers(self):
        self.check("raw-ignores-messages", 1, "--topic", "election", "--seeds", "1")


class Blame(unittest.TestCase):
    def check(self, name: str, level: int) -> None:
        _, test, says, *_ = blame.MISTAKES[name]
        failure = failure_of("blame.py", name, level, "--topic", *test.split(), "--seeds", "2..4")
        self.assertRegex(f"{failure['sentence']} {failure['advice']}", says)

    def test_the_story_shows_the_false_message(self) -> None:
        # Earlier in this run, a server answers and then starts an election in one step.
        failure = failure_of("blame.py", "prev-term-not-refetched", 3, "--topic", "log-check")
        claim = re.search(r"`prevLogIndex` (\d+) and `prevLogTerm` (\d+)", failure["sentence"])
        self.assertIn("after entry {} of term {}".format(*claim.groups()), story_of(failure))


class Stories(unittest.TestCase):
    def test_a_vote_for_the_same_candidate_in_a_new_term_is_a_vote(self):
        story = story_of(failure_of("first_hour.py", "wrong-response-type", 2, "--seeds", "1"))
        self.assertIn("votes for", story)
        self.assertNotIn("still has", story)

    def test_it_has_each_old_vote_that_was_counted(self):
        failure = failure_of("mistakes.py", "10", 2, "--topic", "old-messages", "--seeds", "3..5")
        # The candidate counts two old votes. The first changes nothing that it reports.
        self.assertEqual(story_of(failure).count("receives a copy of a vote"), 2, failure)


class Ticks(unittest.TestCase):
    def tick_of(self, clock):
        program = [sys.executable, "-S", "-c", TICKING.replace("CLOCK", clock)]
        _, report = grade(program, "--topic", "election", "--seeds", "1")
        return report["failure"]["lastWords"]

    def test_they_scale_for_a_program_that_reads_now(self):
        self.assertEqual(self.tick_of('event["now"]'), ["tick 100"])

    def test_they_stay_for_a_program_that_counts_them(self):
        self.assertEqual(self.tick_of("10 * ticks"), ["tick 10"])


def add_a_test_for_each_mistake():
    for name, (topic, seeds) in USUAL.items():
        add_case(Advice, name, Advice.check, name, 2, "--topic", topic, "--seeds", seeds)
    for name in blame.MISTAKES:
        for level in (2, 3) if EFFORT > 100 else (3,):
            add_case(Blame, f"{name} at level {level}", Blame.check, name, level)
    for name in first_hour.SLIPS if EFFORT > 100 else ():
        for level in (2, 3):
            add_case(Advice, f"{name} at level {level}", Advice.check, name, level)


add_a_test_for_each_mistake()
