"""A process that writes through an example of the manual, and what the store has of its writes."""

import collections
import itertools

# A counter's name is a number, so that a job can carry it. Nothing else looks like it.
COUNTER = rb"4242424242\d{4}"
NAMES = map(str, itertools.count(4242424242_0000))
# For each job library, the list of waiting jobs, and the hash and field with a job's arguments.
JOBS = {"Celery": ("celery",), "Sidekiq": ("queue:default",),
        "RQ": ("rq:queue:default", "rq:job:", "description"),
        "BullMQ": ("bull:jobs:wait", "bull:jobs:", "data")}


class Writer:
    """Drives failover/count.*. A write is an INCR, or a job with the counter as its argument."""

    def __init__(self, name, example, run, folder):
        self.name, self.run, self.file = name, run, folder / "outcomes"
        self.example, self.jobs = example, JOBS.get(example.heading)
        self.issued = collections.Counter()
        self.counter = None

    def begin(self, times=1):
        """Starts so many writes to a new counter. A job library has no pipeline."""
        self.counter = next(NAMES)
        self.write(1 if self.jobs else times)

    def write(self, times):
        self.issued[self.counter] += times
        self.run.child.stdin.write(f"{self.counter} {times}\n".encode())

    def outcomes(self):
        assert self.run.child.poll() is None, f"{self.name} has ended"
        return [line.split(" ") for line in self.file.read_text().split("\n")[:-1]]

    def is_idle(self):
        return len(self.outcomes()) == self.issued.total()

    def replies(self, counter):
        return [reply for name, reply in self.outcomes() if name == counter and reply]

    def goes_on(self):
        """Whether the counter has three acknowledged writes. Otherwise it writes when it can."""
        if not self.is_idle():
            return False
        if len(self.replies(self.counter)) >= 3:
            return True
        self.write(1)
        return False

    def applied(self, client, counter):
        if not self.jobs:
            return int(client.call("GET", counter) or 0)
        queue, *place = self.jobs
        jobs = client.call("LRANGE", queue, 0, -1)
        if place:
            jobs = [client.call("HGET", place[0] + job, place[1]) for job in jobs]
        return sum(counter in job for job in jobs)

    def faults(self, client):
        for counter, issued in self.issued.items():
            replies, applied = self.replies(counter), self.applied(client, counter)
            if not len(replies) <= applied <= issued:
                yield f"{self.name}: {issued} issued, {len(replies)} answered, {applied} applied"
            if len(set(replies)) < len(replies):
                yield f"{self.name}: a reply came twice in {replies}"
