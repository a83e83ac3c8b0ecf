"""Runs each subcommand that shares its work among threads, on little work: for ThreadSanitizer.

usage: threads_test.py RAFTLAB [unittest's arguments]
"""

import json
import sys
import unittest

from cli_test_support import ELECTION, FAILS, ROOT, Cli, run


class Threads(Cli):
    def says(self, code, words, *arguments):
        done = run(*arguments, PYTHONDONTWRITEBYTECODE="1")
        self.assertNotIn("Sanitizer", done.stderr)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertRegex(done.stdout, words)

    def test_seeds_of_scenarios(self):
        self.says(1, "8 of 8 seeds failed", "run", ELECTION, self.file("fails.yaml", FAILS),
                  "--seeds", "1..8")

    def test_a_hunt(self):
        self.says(0, "nothing found", "hunt", "--seeds", "1..8")

    def test_a_measurement(self):
        self.says(0, r"\nlatency +[1-9]", "measure", "measure/leader-crash", "--seeds", "1..8")

    def test_the_keys_of_a_history(self):
        events = [{"process": 0, "type": kind, "f": f, "key": key, "value": value}
                  for key in range(20) for value in range(20) for f in ("write", "read")
                  for kind in ("invoke", "ok")]
        history = self.file("keys.jsonl", "\n".join(map(json.dumps, events)))
        self.says(0, "20 keys", "check", history)

    def test_a_grading(self):
        self.says(0, '"verdict": ?"passed"', "grade", "--json", "--topic", "election", "--seeds",
                  "1..4", "--", sys.executable, ROOT / "grading" / "python" / "reference.py")


if __name__ == "__main__":
    unittest.main()
