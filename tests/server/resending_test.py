"""No example of the manual sends a write again, and each goes on after a kill.

All examples share one cluster, which they reach through doors. So a kill surely comes between a
write and its reply. Each kill has its own counters: later failures cannot hide a second write.
"""

import re
import shutil
import signal
from types import SimpleNamespace

from server import queues_test
from server.failover_test import HAPROXY, ClientsTest, configure_haproxy
from server.support.counting import COUNTER, Writer
from server.support.doors import REPLIES, REQUESTS, Door
from server.support.examples import examples, newer_redis_py
from server.support.npm import PACKAGES
from server.support.servers import PATIENT, STEADY, Cluster, listens
from support.marks import SLOW, mark
from support.process import ROOT, until
from support.skips import need

MARK = mark(tier=SLOW, sanitizers=False)
LANGUAGES = {"python": ("python3", "py"), "js": ("node", "mjs"), "ruby": ("ruby", "rb")}
PIPELINE = 16


def has_failover(example):
    return "7002" in example.code or (HAPROXY and "7000" in example.code)


class Examples(queues_test.QueueTest):
    @classmethod
    def setUpClass(cls):
        for each in (ClientsTest, queues_test.Celery, queues_test.RQ, queues_test.Sidekiq):
            each.setUpClass()

    def cluster(self, *_):
        peers = sorted(self.address() for _ in range(3))
        members = Cluster(self.member_behind_a_door(peer, peers) for peer in peers)
        members.leader()
        return members

    def member_behind_a_door(self, peer, peers):
        port, http = self.port(), self.port()
        member = self.member("--cluster", ",".join(peers), "--advertise", f"127.0.0.1:{port}",
                             "--http", f"127.0.0.1:{http}", "--cluster-enabled", *PATIENT, *STEADY,
                             peer=peer)
        member.http, member.door = http, Door(port, member, COUNTER)
        member.door.open()
        self.addCleanup(member.door.close)
        return member.start()

    def start_haproxy(self):
        """Returns its port. Without HAProxy, the examples for one address use a member."""
        with self.subTest("HAProxy"):
            need(HAPROXY, "HAProxy (Debian: haproxy)")
            port = configure_haproxy(self, [SimpleNamespace(port=each.door.port, http=each.http)
                                            for each in self.members])
            self.start(f"{HAPROXY} -f haproxy.cfg")
            until(lambda: listens(port), "HAProxy")
            return port
        return self.home.door.port

    def releases(self, example):
        """A name, the environment and the code for each release of its library that is here."""
        if example.block.language == "python":
            yield f"{example.heading}, conda's redis-py", newer_redis_py(self.folder), example.code
        if '"ioredis"' in example.code:
            yield "ioredis 5", "", example.code.replace('"ioredis"', '"ioredis5"')
        if not example.needs_newer_redis_py:
            yield example.heading, "", example.code

    def start_writer(self, example, release, environment, code):
        self.assertIn(example.block.language, LANGUAGES, f"{example.place} needs a count.*")
        program, suffix = LANGUAGES[example.block.language]
        folder = self.folder / f"writer-{len(self.processes)}"
        shutil.copytree(ROOT / "tests/server/queues", folder)
        shutil.copy(ROOT / f"tests/server/failover/count.{suffix}", folder)
        code = re.sub(r"\b700([0-3])\b", lambda found: str(self.entries[int(found[1])]), code)
        if suffix == "mjs" and "export " not in code:
            code += "export { store };\n"
        (folder / f"example.{suffix}").write_text(code, "utf-8")
        (folder / "outcomes").touch()
        run = self.start(f"env -C {folder} {environment} {program} count.{suffix}")
        return Writer(f"{example.place} ({release})", example, run, folder)

    def start_writers(self):
        """One at a time, because some libraries give up if their first connection is slow."""
        (self.folder / "node_modules").symlink_to(PACKAGES / "node_modules")
        members = [self.home, *(each for each in self.members if each is not self.home)]
        self.entries = [self.start_haproxy(), *(each.door.port for each in members)]
        self.writers = []
        for example in examples():
            for release in self.releases(example):
                self.writers.append(self.start_writer(example, *release))
                self.go_on(self.writers[-1:])

    def await_all(self, writers, condition, what):
        waiting = list(writers)

        def is_done():
            waiting[:] = [each for each in waiting if not condition(each)]
            return not waiting

        try:
            until(is_done, what)
        finally:
            self.assertEqual([each.name for each in waiting], [], what)

    def go_on(self, writers):
        self.await_all(writers, Writer.is_idle, "the outcome of each write")
        for each in writers:
            each.begin()
        self.await_all(writers, Writer.goes_on, "acknowledged writes")

    def holder(self, writer):
        return next((each for each in self.members if writer.counter in each.door.held), None)

    def hold_writes(self, direction, times):
        for member in self.members:
            member.door.hold(direction)
        for writer in self.writers:
            writer.begin(times)
        self.await_all(self.writers, lambda it: self.holder(it) or it.is_idle(), "held writes")

    def release(self):
        for member in self.members:
            member.door.release()

    def kill(self, member):
        member.kill()
        member.door.close()
        self.release()
        self.go_on([each for each in self.writers if has_failover(each.example)])
        member.start()
        member.door.open()
        self.members.leader()
        self.go_on(self.writers)

    def hold_replies(self, times):
        self.hold_writes(REPLIES, times)
        with self.members.leader().connect() as client:
            self.await_all(self.writers, lambda it: it.is_idle() or it.applied(client, it.counter),
                           "applied writes")

    def break_the_connections(self):
        """Only here does a second attempt get through, if it comes at once to the same member."""
        self.hold_replies(times=1)
        for member in self.members:
            member.door.break_connections()
        self.release()
        self.go_on(self.writers)

    def kill_after_the_writes(self, spared, times):
        """Kills the member with the most of these writers. Returns those that lost a reply."""
        self.hold_replies(times)
        places = {each: self.holder(each) for each in spared if not each.is_idle()}
        victim = max(self.members, key=list(places.values()).count)
        self.kill(victim)
        return {writer for writer, member in places.items() if member is victim}

    def kill_each_writers_member(self, times):
        spared = set(self.writers)
        for _ in range(10):
            spared -= self.kill_after_the_writes(spared, times)
            if not spared:
                return
        self.fail(f"no kill has hit {[each.name for each in spared]}")

    def kill_the_leader_before_the_writes(self):
        """The writers at other members keep their connections."""
        leader = self.leader_elsewhere()
        self.go_on(self.writers)
        self.hold_writes(REQUESTS, PIPELINE)
        leader.run.child.send_signal(signal.SIGSTOP)
        self.release()
        self.kill(leader)

    def test_each_write_is_applied_at_most_once_through_kills(self):
        self.start_writers()
        self.break_the_connections()
        self.kill_each_writers_member(times=1)
        self.kill_the_leader_before_the_writes()
        self.kill_each_writers_member(times=PIPELINE)
        client = self.members.leader().client()
        faults = [fault for each in self.writers for fault in each.faults(client)]
        if faults:
            self.fail("\n".join(["", *faults]))
