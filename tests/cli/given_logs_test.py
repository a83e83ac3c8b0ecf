"""`raftlab why` on a file that only gives logs, as in an exam."""
import json

from support.cli import Cli, run

FIGURE_8_C = """servers: [S1, S2, S3, S4, S5]
start:
  S1: {term: 4, votedFor: S1, log: [1, 2, 4]}
  S2: {term: 4, votedFor: S1, log: [1, 2]}
  S3: {term: 4, votedFor: S1, log: [1, 2]}
  S4: {term: 4, votedFor: S1, log: [1]}
  S5: {term: 3, log: [1, 3]}
"""
FIGURE_8_E = FIGURE_8_C.replace("[1, 2]", "[1, 2, 4]")


class GivenLogs(Cli):
    def why(self, scenario, *words):
        done = run("why", self.file("exam.yaml", scenario), *words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return " ".join(done.stdout.split())

    def test_the_logs_answer_first(self):
        for logs, question, answer in (
                (FIGURE_8_C, "Is entry 2 committed?", "entry 2 is not committed"),
                (FIGURE_8_C, "entry 2 is committed", "entry 2 is not committed"),
                (FIGURE_8_C, "Can entry 2 be overwritten?", "entry 2 is not committed"),
                (FIGURE_8_C, "Is entry 3 committed?", "entry 3 is not committed"),
                (FIGURE_8_C, "Is entry 1 committed?", "entry 1 is safe to apply"),
                (FIGURE_8_C, "Which entries are committed?", "the log up to 1^1 is safe to apply"),
                (FIGURE_8_C, "the logs agree", "the logs do not agree"),
                (FIGURE_8_E, "Is entry 2 committed?", "entry 2 is committed"),
                (FIGURE_8_E, "Why is entry 3 not committed?", "entry 3 is committed"),
                (FIGURE_8_E, "Which entries are committed?", "the log up to 3^4 is committed"),
                (FIGURE_8_E, "Is entry 2 of term 3 committed?",
                 "entry 2 of term 3 is not committed")):
            with self.subTest(question):
                first = self.why(logs, question).split("At ")[1].split(":")[0]
                self.assertEqual(first, f"0 ms, with the given logs, {answer}")

    def test_it_names_who_could_overwrite_the_entry_and_then_tells_the_run(self):
        self.assertRegex(self.why(FIGURE_8_C, "Is entry 2 committed?"),
                         "S5 could be elected by S2, S3, S4 and S5.*one possible run.*At 1 s")

    def test_a_time_a_step_or_an_election_asks_about_the_run_alone(self):
        for logs, *words in ((FIGURE_8_C, "Is entry 2 committed?", "--at", "1s"),
                             (FIGURE_8_C, "Who won term 5?"),
                             (FIGURE_8_C, "When did S4 append entry 2?"),
                             (FIGURE_8_C + "steps: [{at: 1 ms, crash: S5}]\n", "the logs agree")):
            self.assertNotIn("given logs", self.why(logs, *words))

    def test_at_0_ms_the_logs_answer_alone(self):
        told = self.why(FIGURE_8_E, "entry 2 is committed", "--at", "0ms")
        self.assertRegex(told, "^At 0 ms, with the given logs, entry 2 is committed")
        self.assertNotIn("does not hold", told)

    def test_json_gains_a_key(self):
        told = json.loads(self.why(FIGURE_8_C, "Is entry 2 committed?", "--json"))
        self.assertEqual((told["time"], told["start"]["verdict"]),
                         (1_000_000, "entry 2 is not committed"))
