"""Looks for new faults for a given time (docs/testing.md).

usage: nightly.py SECONDS

The simulators and torment get new seeds for a third of the time. Mutants get a tenth, and the
other jobs of nightly_jobs.py the rest, least recently run first. Exit code 1: a job has failed or
exceeded its limit, or none has passed.
"""

from __future__ import annotations

import contextlib
import enum
import itertools
import json
import math
import os
import pathlib
import random
import re
import shutil
import signal
import subprocess
import sys
import time

import nightly_jobs
from nightly_jobs import ROOT

GRACE = 20  # seconds in which an interrupted job may clean up
HANG = 900  # a search that takes so many seconds more than its share has failed
INCONCLUSIVE = 3  # torment's exit code
# ctest and the seeded tests print this about a failure, and go on.
FAILURE = re.compile(r"Test +#\d+: .*\*\*\*|Repeat it with:? RAFTLAB_SEED")


class Outcome(enum.Enum):
    """In the order of the summary."""

    PASSED = "passed"
    NOT_REACHED = "not reached"
    UNFINISHED = "unfinished"
    SKIPPED = "skipped"
    FAILED = "failed"


class Job:
    """A running command, in a process group of its own."""

    def __init__(self, command: str, log: pathlib.Path) -> None:
        self.command = command
        self.log = log
        self.began = time.monotonic()
        self.code: int | None = None  # unless it has ended by itself
        with log.open("wb") as output:
            # With CI=true, a skip would be a failure.
            self.child = subprocess.Popen(
                ["bash", "-c", command], cwd=ROOT, env={**os.environ, "CI": ""},
                stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)

    def lines(self) -> list[str]:
        return self.log.read_text("utf-8", "replace").splitlines()

    def skips(self) -> list[str]:
        return [line for line in self.lines() if line.startswith("skipped: ")]

    def wait(self, deadline: float) -> None:
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.code = self.child.wait(max(0, deadline - time.monotonic()))

    def outcome(self) -> Outcome:
        if self.code is None:
            return Outcome.FAILED if any(map(FAILURE.search, self.lines())) else Outcome.UNFINISHED
        if self.code == INCONCLUSIVE and " torment " in self.command:
            return Outcome.SKIPPED
        if self.code != 0:
            return Outcome.FAILED
        has_run_none = any(line.startswith(("0 passed", "skipped: ")) for line in self.lines()[-1:])
        return Outcome.SKIPPED if has_run_none else Outcome.PASSED

    def stop(self) -> None:
        """As Ctrl-C does, so that tests stop their servers and unmount their disks."""
        end = time.monotonic() + GRACE
        with contextlib.suppress(ProcessLookupError):  # the group is empty
            os.killpg(self.child.pid, signal.SIGINT)
            while time.monotonic() < end:
                self.child.poll()
                os.killpg(self.child.pid, 0)
                time.sleep(0.05)
            os.killpg(self.child.pid, signal.SIGKILL)
        self.child.wait()


class Night:
    def __init__(self, seconds: float, logs: pathlib.Path) -> None:
        self.seconds = seconds
        self.deadline = time.monotonic() + seconds
        self.is_interrupted = False
        self.hogs: list[str] = []  # the jobs that took most of their rotation without ending
        self.logs = (logs / f"{number}.log" for number in itertools.count(1))
        self.outcomes: dict[str, Outcome] = {}

    def seconds_left(self) -> float:
        return 0 if self.is_interrupted else max(0, self.deadline - time.monotonic())

    def run(self, *commands: str, limit: float = math.inf) -> bool:
        """Runs these side by side, until the deadline at most. Returns whether all have passed.

        One that runs for `limit` seconds has failed.
        """
        if not self.seconds_left():
            self.outcomes |= dict.fromkeys(commands, Outcome.NOT_REACHED)
            return False
        print(*(f"running: {command}" for command in commands), sep="\n", flush=True)
        jobs = [Job(command, next(self.logs)) for command in commands]
        try:
            for job in jobs:
                job.wait(min(self.deadline, job.began + limit))
        except KeyboardInterrupt:
            self.is_interrupted = True
        with contextlib.ExitStack() as running:
            for job in jobs:
                running.callback(job.stop)
            for job in jobs:
                self.record(job)
        return all(self.outcomes[command] == Outcome.PASSED for command in commands)

    def outcome_of(self, job: Job) -> Outcome:
        return job.outcome()

    def record(self, job: Job) -> None:
        outcome = self.outcome_of(job)
        if outcome == Outcome.UNFINISHED and self.seconds_left():
            print(f"  it does not end within its limit: {job.command}")
            outcome = Outcome.FAILED
        self.outcomes[job.command] = outcome
        for line in job.lines()[-40:] if outcome == Outcome.FAILED else job.skips():
            print(f"  | {line}")
        print(f"  {outcome.value} after {time.monotonic() - job.began:.0f} s; its output is in "
              f"{os.path.relpath(job.log)}", flush=True)

    def search(self, seed: int) -> None:
        """Gives the simulators and torment the seeds from this one on."""
        if self.run(nightly_jobs.BUILD, limit=nightly_jobs.LONG_LIMIT):
            del self.outcomes[nightly_jobs.BUILD]  # the build examines nothing new
        elif self.seconds_left():
            print("no new seeds are tried, since that has failed")
            return
        share = max(1, int(self.seconds_left() / 15))
        self.run(nightly_jobs.hunt(seed, share), limit=share + HANG)
        # A minute covers each kind of fault.
        self.run(nightly_jobs.torment(seed, max(60, share)), limit=share + HANG)
        batches = nightly_jobs.batches(seed)
        end = time.monotonic() + 3 * share
        while self.run(*itertools.islice(batches, len(os.sched_getaffinity(0))), limit=HANG):
            if time.monotonic() > end:
                break

    def take_turn(self, command: str) -> None:
        limit = nightly_jobs.limit_of(command)
        if limit == nightly_jobs.USUAL_LIMIT or limit < self.seconds_left():
            self.run(command, limit=limit)
        else:  # a long job could take the rest of the night, and tell nothing
            self.outcomes[command] = Outcome.NOT_REACHED

    def rotate(self, commands: list[str], record: pathlib.Path) -> None:
        """Runs the least recently run first. `record` keeps when each had its turn."""
        turns = read_turns(record)
        half = self.seconds_left() / 2
        for command in sorted(commands, key=lambda each: turns.get(each, 0)):
            began = time.monotonic()
            self.take_turn(command)
            # The next night begins with the jobs that failed or did not finish. But one that takes
            # most of a night must not block the others.
            is_long = half > 0 and time.monotonic() - began > half
            if is_long and self.outcomes[command] == Outcome.UNFINISHED:
                self.hogs.append(command)
            if self.outcomes[command] in (Outcome.PASSED, Outcome.SKIPPED) or is_long:
                turns[command] = time.time()
                record.parent.mkdir(parents=True, exist_ok=True)
                record.write_text(json.dumps(turns, indent=1), "utf-8")

    def share_out(self, tests: list[str], mutants: list[str], record: pathlib.Path) -> None:
        """The mutants get the last tenth of the night, and what the tests leave."""
        self.deadline -= self.seconds / 10
        self.rotate(tests, record)
        for command in self.hogs:
            print(f"  it may be endless; run it alone, or give the night more minutes: {command}")
            self.outcomes[command] = Outcome.FAILED
        self.deadline += self.seconds / 10
        self.rotate(mutants, record)

    def summary(self, name: str = "nightly") -> int:
        """Names each job that has not passed, by the command that repeats it. The exit code."""
        jobs = {outcome: [command for command, its in self.outcomes.items() if its == outcome]
                for outcome in Outcome}
        for outcome, commands in jobs.items():
            for command in commands if outcome != Outcome.PASSED else ():
                print(f"{outcome.value}: {command}")
        if not jobs[Outcome.PASSED] and not jobs[Outcome.FAILED]:
            print(f"{name}: nothing was examined; give it more minutes")
        print(f"{name}:", ", ".join(f"{len(each)} {its.value}" for its, each in jobs.items()))
        return 1 if jobs[Outcome.FAILED] or not jobs[Outcome.PASSED] else 0


def read_turns(record: pathlib.Path) -> dict[str, float]:
    """Without a readable record, the rotation starts anew."""
    try:
        return {job: float(at) for job, at in dict(json.loads(record.read_bytes())).items()}
    except (OSError, ValueError, TypeError):
        return {}


def handle_signals() -> None:
    # A shell that starts this in the background has it ignore SIGINT, and the jobs would, too.
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:
        signal.signal(signal.SIGHUP, signal.default_int_handler)


def main(seconds: int) -> int:
    handle_signals()
    logs = ROOT / "build" / "nightly"
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir(parents=True)
    night = Night(seconds - GRACE - 5, logs)
    commit = nightly_jobs.git("rev-parse", "HEAD")
    tests, mutants = nightly_jobs.in_rotation(commit), nightly_jobs.planted_mistakes(commit)
    night.search(random.randrange(10**6, 10**12))
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    night.share_out(tests, mutants, pathlib.Path(cache, "raftlab", "nightly.json"))
    return night.summary()


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1])))
