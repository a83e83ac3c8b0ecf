"""The workers of docs/server/queues.md, with the files and commands of that page, across failovers.

Each run of a job is recorded in a file, outside the store.
"""

import atexit
import collections
import contextlib
import functools
import importlib.util
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import sys

from server.support.npm import PACKAGES, need_npm_packages
from server.support.reader import Reader
from server.support.servers import PATIENT, Run, ServerTest
from support import manual
from support.marks import SLOW, mark
from support.process import PATIENCE, ROOT, until
from support.skips import need

MARK = mark(sanitizers=False)
PAGE = manual.page("server/queues")
FIRST_SECTION = "An at-least-once worker"


def section(heading):
    return manual.section(PAGE, heading, subsections=False)


class QueueTest(ServerTest):
    """The workers use `home`, which is a follower."""

    def setUp(self):
        super().setUp()
        self.members = self.cluster(*PATIENT)
        until(lambda: all((info := each.info())["raft_version"] == info["raft_known_version"]
                          for each in self.members), "the latest version")
        self.home = self.members.followers()[0]
        (self.folder / "runs").touch()

    def with_ports(self, text):
        ports = [self.home.port, *(each.port for each in self.members if each is not self.home)]
        return re.sub(r"\b700([123])\b", lambda found: str(ports[int(found[1]) - 1]), text)

    def copy_section(self, heading):
        """Writes its files, with the job that records its runs. Returns its last command."""
        for step in manual.steps(section(heading))[0]:
            if isinstance(step, manual.File):
                file = self.folder / step.name
                file.write_text(self.with_ports("\n".join(step.lines)))
                # Python tells a changed module only by its size and its second.
                pathlib.Path(importlib.util.cache_from_source(file)).unlink(missing_ok=True)
            else:
                command = self.with_ports(step.text)
        shutil.copytree(ROOT / "tests/server/queues", self.folder, dirs_exist_ok=True)
        return command

    def start(self, command):
        """Starts a process that ends with the test, as do its children."""
        words = [sys.executable if word == "python3" else word for word in shlex.split(command)]
        log = self.next_log()
        with log.open("w") as output:
            child = subprocess.Popen(words, cwd=self.folder, stdin=subprocess.PIPE, bufsize=0,
                                     stdout=output, stderr=output, start_new_session=True)
        # Ctrl-C does not reach its session, and unittest then runs no cleanup.
        end = atexit.register(functools.partial(self.kill_group, child))
        self.addCleanup(atexit.unregister, end)
        self.addCleanup(end)
        self.processes.append(Run(child, log))
        return self.processes[-1]

    def kill_group(self, child):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(child.pid, signal.SIGKILL)

    def runs(self):
        """How often each job has begun."""
        return collections.Counter(map(int, (self.folder / "runs").read_text().split("\n")[:-1]))

    def await_runs(self, wanted):
        """Fails only if no job has run for a long time, or if a process has ended."""
        def progress():
            self.assertEqual([each.child.args for each in self.processes
                              if not each.asked_to_end and each.child.poll() is not None], [])
            return (self.folder / "runs").stat().st_size > size

        size = 0
        while missing := collections.Counter(wanted) - self.runs():
            until(progress, f"{len(missing)} jobs, such as {min(missing)}")
            size = (self.folder / "runs").stat().st_size

    @contextlib.contextmanager
    def holding(self, job):
        """The job does not end within this block."""
        (self.folder / f"hold-{job}").touch()
        yield
        (self.folder / f"hold-{job}").unlink()

    def leader_elsewhere(self):
        def attempt():
            leader = self.members.leader()
            if leader is self.home:
                leader.call("RAFT", "TRANSFER")
            return leader is not self.home and leader
        return until(attempt, "another leader than the workers' member")

    def await_no_keys(self, keys):
        until(lambda: self.members.running()[0].call("EXISTS", *keys) == 0, f"the end of {keys}")


class SmallQueue(QueueTest):
    JOBS = range(200)

    def test_no_job_is_lost_with_the_leader_or_with_the_workers_member(self):
        self.copy_section(FIRST_SECTION)
        workers = [self.start(f"python3 worker.py {name}") for name in ("anna", "ben")]
        lists = ["jobs", "taken:anna", "taken:ben"]
        with self.holding(50):
            self.assertEqual(self.home.call("LPUSH", "jobs", *self.JOBS), len(self.JOBS))
            self.await_runs([50])
            leader = self.leader_elsewhere()
            leader.kill()
        self.await_runs(self.JOBS)
        self.await_no_keys(lists)
        self.assertEqual(self.runs(), collections.Counter(self.JOBS))
        self.assertEqual([each.log.read_text() for each in workers], ["", ""])

        # One worker has a job, which it cannot remove at its member. The other worker waits.
        leader.start()
        with self.holding(1000):
            self.home.call("LPUSH", "jobs", 1000)
            self.await_runs([1000])
            self.home.kill()
        self.assertEqual(leader.call("LPUSH", "jobs", 1001), 1)
        self.await_no_keys(lists)
        self.assertEqual(self.runs(), collections.Counter([*self.JOBS, 1000, 1000, 1001]))


class Manual(Reader):
    def test_the_first_section_does_what_it_shows(self):
        self.follow(section(FIRST_SECTION))
        self.interrupt(self.terminals["1"])


class Library:
    """For a QueueTest with the name of a section. `keys` hold the jobs that are not done."""

    JOBS = range(1000)
    FAILING = JOBS[3::20]  # at their first attempt
    DELAYED = JOBS[7::10]
    workers = 1

    def enqueue(self, producer, jobs):
        producer.child.stdin.write(
            "".join(f"{job} {int(job in self.DELAYED)}\n" for job in jobs).encode())

    def kill_leader_amid(self, producer, jobs):
        """At the kill, at least one job runs, and the producer has just got more to enqueue."""
        held = next(job for job in jobs[len(jobs) // 4:] if job not in self.DELAYED)
        self.leader_elsewhere()
        with self.holding(held):
            self.enqueue(producer, jobs[:len(jobs) // 2])
            self.await_runs([held])
            leader = self.leader_elsewhere()
            self.enqueue(producer, jobs[len(jobs) // 2:])
            leader.kill()
        self.members.leader()
        leader.start()

    def test_each_job_runs_once_while_the_leader_is_killed_three_times(self):
        command = self.copy_section(type(self).__name__)
        for job in self.FAILING:
            (self.folder / f"fail-{job}").touch()
        workers = [self.start(command) for _ in range(self.workers)]
        producer = self.start(self.producer)
        for jobs in (self.JOBS[:333], self.JOBS[333:666], self.JOBS[666:]):
            self.kill_leader_amid(producer, jobs)
        wanted = collections.Counter([*self.JOBS, *self.FAILING])
        self.await_runs(wanted)
        producer.asked_to_end = True
        producer.child.stdin.close()
        self.assertEqual(producer.child.wait(PATIENCE), 0)

        # A second copy of a job would now have run, or still be in the store.
        self.await_no_keys(self.keys)
        for worker in workers:
            worker.asked_to_end = True
            worker.child.terminate()
        self.assertEqual([each.child.wait(PATIENCE) for each in workers], [0] * len(workers))
        self.assertEqual(self.home.call("EXISTS", *self.keys), 0)
        self.assertEqual(self.runs() - wanted, {})
        for each in (producer, *workers):  # a library may only log an error of the server
            self.assertNotRegex(each.log.read_text(), r"\bERR\b|ResponseError|ConnectionError")


@mark(tier=SLOW, computes=True)
class Celery(Library, QueueTest):
    producer = "python3 produce.py"
    keys = ["celery", "unacked"]

    @classmethod
    def setUpClass(cls):
        need(importlib.util.find_spec("celery"), "Celery (Debian: python3-celery)")


@mark(tier=SLOW, computes=True)
class RQ(Library, QueueTest):
    producer = "python3 produce.py"
    keys = [f"rq:{kind}:default" for kind in ("queue", "scheduled", "wip", "failed")]
    workers = 3  # each runs one job at a time

    @classmethod
    def setUpClass(cls):
        need(importlib.util.find_spec("rq") and shutil.which("rq"), "RQ (Debian: python3-rq)")


@mark(tier=SLOW, computes=True)
class Sidekiq(Library, QueueTest):
    producer = "ruby produce.rb"
    keys = ["queue:default", "schedule", "retry", "dead"]

    @classmethod
    def setUpClass(cls):
        need(shutil.which("sidekiq"), "Sidekiq (Debian: ruby-sidekiq)")


@mark(tier=SLOW, computes=True)
class BullMQ(Library, QueueTest):
    producer = "node produce.mjs"
    keys = [f"bull:jobs:{kind}" for kind in ("wait", "active", "delayed", "failed")]

    @classmethod
    def setUpClass(cls):
        need_npm_packages()

    def setUp(self):
        super().setUp()
        (self.folder / "node_modules").symlink_to(PACKAGES / "node_modules")
