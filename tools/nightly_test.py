"""Shows how `./dev nightly` takes turns, ends and sums up, with jobs that do next to nothing."""

import contextlib
import io
import pathlib
import re
import signal
import tempfile
import time
import unittest
from unittest import mock

import nightly
import nightly_jobs

ENDLESS = "sleep 600"
LONG = ": most of the night"
INTERRUPTED = "sleep 599"  # by Ctrl-C


class Nights(unittest.TestCase):
    def setUp(self):
        signal.signal(signal.SIGINT, signal.default_int_handler)
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.record = self.folder / "cache" / "nightly.json"

    def night(self, *commands, seconds=600):
        """The exit code, the jobs that began, and the output. Time is up when ENDLESS begins."""
        night, wait, clock = nightly.Night(seconds, self.folder), nightly.Job.wait, time.monotonic
        skipped = 0

        def wait_briefly(job, deadline):
            nonlocal skipped
            if job.command == INTERRUPTED:
                raise KeyboardInterrupt
            if job.command == LONG:
                skipped += 0.6 * seconds
            if job.command.endswith(ENDLESS):
                while job.command != ENDLESS and not job.lines():
                    time.sleep(0.01)
                skipped += night.seconds_left()
            return wait(job, deadline)
        with mock.patch.object(nightly.Job, "wait", wait_briefly), \
                mock.patch("time.monotonic", lambda: clock() + skipped), \
                contextlib.redirect_stdout(io.StringIO()) as out:
            night.rotate(list(commands), self.record)
            code = night.summary()
        return code, re.findall(r"^running: (.*)", out.getvalue(), re.M), out.getvalue()

    def test_the_least_recently_run_comes_first(self):
        self.night(": b", ": a")
        self.assertEqual(self.night(": a", ": b", ": new")[:2], (0, [": new", ": b", ": a"]))

    def test_it_names_what_it_did_not_reach_and_an_endless_job_blocks_no_other(self):
        jobs = (LONG, ENDLESS, ": b")
        self.assertIn(f"\nnot reached: : b\nunfinished: {ENDLESS}\n", self.night(*jobs)[2])
        self.assertEqual(self.night(*jobs)[1], [ENDLESS])
        self.assertEqual(self.night(*jobs)[1], [": b", LONG, ENDLESS])

    def test_an_endless_job_blocks_no_other_although_it_has_failed(self):
        jobs = (f"echo 'Repeat it with: RAFTLAB_SEED=7'; {ENDLESS}", ": a")
        self.night(*jobs)
        self.assertEqual(self.night(*jobs)[1][0], ": a")

    def test_an_interrupted_job_begins_the_next_night(self):
        self.night(INTERRUPTED, ": a")
        self.assertEqual(self.night(INTERRUPTED, ": a")[1], [INTERRUPTED])

    def test_a_failure_shows_its_output_and_its_command_and_the_night_goes_on(self):
        code, began, out = self.night("echo seed 7; false", "true")
        self.assertEqual((code, len(began)), (1, 2))
        self.assertRegex(out, r"(?s)\| seed 7\n.*\nfailed: echo seed 7; false\nnightly: 1 passed")

    def test_a_failed_job_begins_the_next_night(self):
        self.night("true", "false")
        self.assertEqual(self.night("true", "false")[1], ["false", "true"])

    def test_a_failure_counts_although_its_job_is_interrupted(self):
        for line in ("Repeat it with: RAFTLAB_SEED=7", "1/9 Test  #2: a/b ...***Failed"):
            self.assertRegex(self.night(f"echo '{line}'; {ENDLESS}")[2], "1 failed\n$")

    def test_a_search_that_hangs_has_failed(self):
        night = nightly.Night(600, self.folder)
        night.run(ENDLESS, limit=0)
        self.assertEqual(night.outcomes, {ENDLESS: nightly.Outcome.FAILED})

    def test_a_night_that_examined_nothing_fails(self):
        for job, seconds in (("true", 0), ("echo 0 passed, 0 failed, 1 skipped", 600),
                             ("echo skipped: a: no root", 600), (": torment ; exit 3", 600)):
            code, _, out = self.night(job, seconds=seconds)
            self.assertEqual(code, 1)
            self.assertIn("nothing was examined", out)

    def test_a_damaged_record_starts_the_rotation_anew(self):
        self.record.parent.mkdir()
        for text in ('{"true": 1', "[1]", '{"true": null}'):
            self.record.write_text(text)
            self.assertEqual(self.night("true")[:2], (0, ["true"]))


class Jobs(unittest.TestCase):
    def test_each_test_is_in_one_job(self):
        tests = ("server/upgrade", "server/upgrade.Back", "server/upgrade_from_version_1",
                 "scenario/Run.Ends", "scenario/Words.Fit", "scenario/tells", "house/g++_lower")
        filters = {nightly_jobs.filter_of(test) for test in tests}
        self.assertEqual(len(filters), 5)
        for test in tests:
            self.assertEqual(sum(bool(re.search(each, test)) for each in filters), 1, test)


if __name__ == "__main__":
    unittest.main()
