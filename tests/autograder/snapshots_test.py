"""What the grader tells and draws of snapshots. These tests also run under the sanitizers."""
import base64
import gzip
import re
import sys

from autograder import class_test
from autograder.support import GRADING, ROOT, grade, run

sys.path.insert(0, str(ROOT / "tests/autograder/programs"))
import mistakes  # noqa: E402

REFERENCE = sys.executable, GRADING / "python/reference_parts.py"
WRONG_TERM = ("            self.compact(snapshot, self.log[index:] if matches else [])\n",
              '            self.compact(snapshot := snapshot | {"term": 99}, [])\n')
# The first message of a later term that n3 gets is a snapshot.
LATE_SNAPSHOT = f"""servers: [n1, n2, n3]
steps:
  - {{at: 1 s, crash: [n1, n2, n3]}}
  - {{at: 2 s, restart: [n1, n2]}}
  - {{at: 3 s, propose: [{", ".join(f"x={number}" for number in range(25))}]}}
  - {{at: 4 s, restart: n3}}
"""


class Snapshots(class_test.InAFolder):
    def test_the_page_of_a_passing_run_draws_no_violation(self):
        done = run("--watch", "snapshot", "--seeds", "2..4", "--", *REFERENCE, folder=self.folder)
        self.assertEqual(done.returncode, 0, done.stderr)
        page = (self.folder / "snapshot.html").read_text("utf-8")
        runs = gzip.decompress(base64.b64decode(re.search(r'id="runs">([^<]*)', page)[1])).decode()
        self.assertEqual(('"snapshotChanged"' in runs, '"violation"' in runs), (True, False))

    def test_a_server_with_an_unknown_snapshot_is_not_said_to_stay_in_its_term(self):
        source = mistakes.source_with([WRONG_TERM], "reference_parts.py")
        (self.folder / "run.yaml").write_text(LATE_SNAPSHOT, "utf-8")
        _, report = grade([sys.executable, "-c", source], "--replay", "run.yaml",
                          folder=self.folder, PYTHONPATH=str(GRADING / "python"))
        self.assertRegex(report["failure"]["sentence"], "^n3 has a snapshot that ends with entry")
        self.assertRegex(report["failure"]["events"][-1]["sentence"], "It moves to term")
