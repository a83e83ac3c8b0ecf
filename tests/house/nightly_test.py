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

import gate
import nightly
import nightly_jobs
from support.marks import mark

MARK = mark(computes=False)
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

    def test_a_job_that_exceeds_its_limit_fails_and_the_night_goes_on(self):
        night = nightly.Night(600, self.folder)
        with mock.patch.object(nightly_jobs, "limit_of", {ENDLESS: 0, "true": 500}.get):
            night.rotate([ENDLESS, "true"], self.record)
        self.assertEqual([each.value for each in night.outcomes.values()], ["failed", "passed"])
        self.assertEqual(night.summary(), 1)

    def test_a_long_job_waits_for_a_night_that_has_time_for_it(self):
        job = ": lint_with_the_analyzer"
        self.assertEqual(self.night(job, "true")[1], ["true"])
        self.assertEqual(self.night("true", job, seconds=4 * 3600)[1], [job, "true"])

    def test_each_job_has_a_limit_and_the_mutants_have_the_last_tenth(self):
        given = []

        def use_up(command, limit):
            given.append((limit, night.seconds_left()))
            clock.return_value += night.seconds_left()
            night.outcomes[command] = nightly.Outcome.UNFINISHED
        with mock.patch("time.monotonic", return_value=0) as clock:
            for seconds in (3600, 600):
                night = nightly.Night(seconds, self.folder)
                night.run = use_up
                night.share_out(["test"], ["mutant"], self.record)
        self.assertEqual(given, [(1200, 3240), (1200, 360), (1200, 540), (1200, 60)])
        # In the short night, the endless test never reached its limit.
        self.assertEqual([each.value for each in night.outcomes.values()], ["failed", "unfinished"])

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


class Gates(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def gate(self, *commands, seconds=600, is_unchanged=True):
        """The exit code, and the jobs that began."""
        with contextlib.redirect_stdout(io.StringIO()) as out:
            code = gate.Gate(seconds, self.folder).pass_through(
                list(commands), self.folder / "passed", lambda: is_unchanged)
        return code, re.findall(r"^running: (.*)", out.getvalue(), re.M)

    def test_it_resumes_with_what_has_not_passed(self):
        jobs = [f"test -e '{self.folder}/mended'", "true"]
        self.assertEqual(self.gate(*jobs), (1, jobs))
        (self.folder / "mended").touch()
        self.assertEqual(self.gate(*jobs, seconds=0), (1, []))
        self.assertEqual(self.gate(*jobs), (0, jobs[:1]))
        self.assertEqual(self.gate(*jobs), (0, []))

    def test_one_skipped_case_closes_it_each_time(self):
        job = "echo 'skipped: a: no root'; echo 7 passed, 0 failed, 1 skipped"
        for _ in range(2):
            self.assertEqual(self.gate(job), (1, [job]))

    def test_it_does_not_pass_without_tests(self):
        self.assertEqual(self.gate(), (1, []))

    def test_a_pass_on_changed_sources_does_not_count(self):
        self.assertEqual(self.gate("true", is_unchanged=False), (1, ["true"]))
        self.assertEqual(self.gate("true"), (0, ["true"]))


class Jobs(unittest.TestCase):
    def test_the_server_comes_first_at_a_place_that_the_commit_decides(self):
        def tests(preset):
            return [f"{preset} '^{name}" for name in ("cli/a", "server/a", "server/b", "server/c")]
        with mock.patch.object(nightly_jobs, "thorough_tests", tests):
            nights = [nightly_jobs.in_rotation(str(commit)) for commit in range(20)]
            self.assertEqual(nightly_jobs.of_gate(), tests("release")[1:] + tests("release")[:1])
        self.assertEqual({jobs[0] for jobs in nights}, set(tests("release")[1:]))
        for jobs in nights:
            self.assertCountEqual(
                jobs, sum(map(tests, nightly_jobs.PRESETS), nightly_jobs.fuzzers()))

    def test_each_test_is_in_one_job(self):
        tests = ("server/upgrade", "server/upgrade.Back", "server/upgrade_from_version_1",
                 "scenario/Run.Ends", "scenario/Words.Fit", "scenario/tells", "house/g++_lower")
        filters = {nightly_jobs.filter_of(test) for test in tests}
        self.assertEqual(len(filters), 5)
        for test in tests:
            self.assertEqual(sum(bool(re.search(each, test)) for each in filters), 1, test)
