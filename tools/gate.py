"""The gate for a release: all thorough tests of the release build (docs/testing.md).

usage: gate.py SECONDS

It remembers what has passed on this commit, so the next run resumes. Exit code 1: a test has
failed, was skipped, or was not reached.
"""

from __future__ import annotations

import pathlib
import sys
import tempfile
from collections.abc import Callable

import nightly_jobs
from nightly import Job, Night, Outcome, handle_signals
from nightly_jobs import ROOT, git


class Gate(Night):
    def outcome_of(self, job: Job) -> Outcome:
        """One skipped case is enough to close the gate."""
        outcome = job.outcome()
        return Outcome.SKIPPED if outcome == Outcome.PASSED and job.skips() else outcome

    def pass_through(self, commands: list[str], record: pathlib.Path,
                     is_unchanged: Callable[[], bool]) -> int:
        """Runs those that `record` does not list as passed. Returns the exit code."""
        passed = record.read_text("utf-8", "replace").splitlines() if record.exists() else []
        for command in commands:
            if command in passed:
                self.outcomes[command] = Outcome.PASSED
            elif self.run(command, limit=nightly_jobs.LONG_LIMIT):
                if not is_unchanged():
                    print("gate: the sources have changed meanwhile; commit, and run it again")
                    return 1
                with record.open("a", encoding="utf-8") as file:
                    print(command, file=file)
        self.summary("gate")
        if set(self.outcomes.values()) == {Outcome.PASSED}:
            return 0
        print("gate: not passed; ./dev gate resumes with the jobs that are listed above")
        return 1


def clean_commit() -> str:
    """Empty if the working tree differs from its commit, or has none."""
    return "" if git("status", "--porcelain") else git("rev-parse", "HEAD")


def main(seconds: int) -> int:
    handle_signals()
    commit = clean_commit()
    if not commit:
        print("gate: it judges a commit; commit or remove what `git status` lists", file=sys.stderr)
        return 2
    folder = ROOT / "build" / "gate" / commit
    folder.mkdir(parents=True, exist_ok=True)
    gate = Gate(seconds, pathlib.Path(tempfile.mkdtemp(prefix="logs-", dir=folder)))
    return gate.pass_through(nightly_jobs.of_gate(), folder / "passed",
                             lambda: clean_commit() == commit)


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1])))
