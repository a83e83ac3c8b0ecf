"""With --fair, a program earns no more points by reporting less."""
import sys
import unittest

from autograder.support import GRADING, ROOT, grade
from support.marks import SLOW, THOROUGH, mark

sys.path.insert(0, str(ROOT / "tests/autograder/programs"))
import mistakes  # noqa: E402

MARK = mark(tier=SLOW, sanitizers=False)
VOTE_NOT_STORED = mistakes.MISTAKES["32"].changes


def reporting(expression):
    """The change by which the reference reports this instead of its whole `state`."""
    return ("    # All servers\n", "    def report(self):\n        state = super().report()\n"
                                   f"        return {expression}\n")


def result_of(test, *changes, source="reference.py", flags=("--fair", "--seeds", "1")):
    command = [sys.executable, "-c", mistakes.source_with(changes, source)]
    _, report = grade(command, "--topic", test, *flags, PYTHONPATH=str(GRADING / "python"))
    return report["tests"][0]


class Fair(unittest.TestCase):
    def assert_no_point(self, result, words):
        self.assertEqual((result["outcome"], result["points"]), ("inconclusive", 0), result)
        self.assertIn(words, result["note"])

    def test_a_hidden_vote_pays_only_without_the_flag(self):
        hidden = (*VOTE_NOT_STORED, reporting('{"role": self.role}'))
        self.assertEqual(result_of("restart", *hidden, flags=("--seeds", "1"))["points"], 1)
        self.assert_no_point(result_of("restart", *hidden), "`term`, `votedFor`, `log` and")

    def test_each_step_must_report_the_state_in_use(self):
        for expression, words in (("{} if self.now else state", "did not report `role`"),
                                  ('{**state, "log": [], "committed": 0}', "`committed` is 0"),
                                  ('{**state, "role": "follower"}', "has been leader")):
            with self.subTest(expression):
                self.assert_no_point(result_of("catch-up", reporting(expression)), words)

    def test_the_challenge_needs_roles_but_no_log(self):
        no_log = reporting('{key: state[key] for key in ("role", "term", "votedFor")}')
        self.assertEqual(result_of("command", no_log)["points"], 1)
        self.assert_no_point(result_of("stable-leader", mistakes.NO_STATE), "`role`")

    def test_ordered_links_skip_no_test(self):
        ordered = ('messages="paper"', 'links="ordered"')
        self.assertEqual(result_of("late-request", ordered), result_of("late-request"))

    @mark(tier=THOROUGH)
    def test_messages_and_links_change_no_result(self):
        late_vote = mistakes.MISTAKES["34"].changes
        flags = ("--fair",)
        result = result_of("crash-in-step", *late_vote, flags=flags)
        self.assertEqual(result["outcome"], "failed")
        ordered = ('messages="paper"', 'links="ordered"')
        self.assertEqual(result_of("crash-in-step", *late_vote, ordered, flags=flags), result)

    def test_replies_count_only_where_they_are_demanded(self):
        early = ("self.waiting[len(self.log)] = command", "self.reply(command)")
        self.assertEqual(result_of("conflict", early, flags=("--seeds", "1"))["rule"], "reply")
        self.assertEqual(result_of("conflict", early)["points"], 1)
        early = ('self.writes.add(request["id"])', "self.answer(request)")
        self.assertIn(result_of("read", early, source="reference_parts.py")["rule"],
                      ("reply", "fresh read"))

    def test_snapshots_must_be_announced(self):
        sends = ("        self.cancel_timer(\"election\")\n",
                 "        self.cancel_timer(\"election\")\n"
                 "        self.send(self.peers[0], {'type': 'InstallSnapshot', 'term': 0})\n")
        self.assert_no_point(result_of("catch-up", sends), "Announce `snapshots`")
