"""Mistakes that show only in a short window: between two `store` lines, or during a lease.

Each fails with the default seeds, and the correct programs that resemble them pass.
"""
import sys
import unittest

from autograder.support import ROOT, add_case, grade
from support.marks import SLOW, THOROUGH, mark

PROGRAMS = ROOT / "tests/autograder/programs"
sys.path.insert(0, str(PROGRAMS))
import stores  # noqa: E402

MARK = mark(tier=SLOW, sanitizers=False)
WRONG_LEASES = ("VotesAtAnyTime", "ShortLease", "RenewedByReads", "ShortPromise",
                "RestartEndsPromise")
OF_CI = ("vote-then-term 3", "cut-then-end 2", "term-and-no-vote 2", "cut-at-a-conflict 3",
         "VotesAtAnyTime", "Sticky")


class Windows(unittest.TestCase):
    def check(self, command, test, advice):
        code, report = grade([sys.executable, *command], "--strict", "--topic", test)
        self.assertEqual(code, 1 if advice else 0, report)
        if advice:
            self.assertRegex(report["failure"]["advice"], advice, report["failure"])


def add(script, arguments, test, advice=None):
    case = add_case(Windows, f"{arguments} {'fails' if advice else 'passes'}", Windows.check,
                    [PROGRAMS / script, *arguments.split()], test, advice)
    if arguments not in OF_CI:
        mark(tier=THOROUGH)(case)


def add_a_test_for_each_program():
    for level in (2, 3):
        for name, (advice, *_) in stores.MISTAKES.items():
            add("stores.py", f"{name} {level}", "crash-in-step", advice)
        for name in stores.CORRECT:
            add("stores.py", f"{name} {level}", "crash-in-step")
    for name in WRONG_LEASES:
        add("leases.py", name, "deposed-read", "vote for nobody until it ends")
    add("leases.py", "Sticky", "deposed-read")


add_a_test_for_each_program()
