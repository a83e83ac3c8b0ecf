"""Job queues on one cluster, as users with the rules of docs/server/users.md."""

import importlib.util
import re
import shlex
import shutil

from server.queues_test import QueueTest
from server.support.npm import PACKAGES, need_npm_packages
from support import manual
from support.marks import SLOW, mark
from support.process import until
from support.skips import need

MARK = mark(tier=SLOW, sanitizers=False, computes=True)
DATABASES = {"bullmq": 1, "sidekiq": 2, "celery": 3}


def rules_of(team):
    page, number = manual.page("server/users"), DATABASES[team]
    rules = re.search(r"acl setuser shop reset on .* (db=1 .*)", page)[1]
    if team == "celery":
        rules += re.search(r"acl setuser shop( .*celery.*)", page)[1]
    return shlex.split(re.sub(r"(?<=[=/])1", str(number), rules.replace("shop", team)))


class Teams(QueueTest):
    @classmethod
    def setUpClass(cls):
        need(shutil.which("sidekiq"), "Sidekiq (Debian: ruby-sidekiq)")
        need_npm_packages()

    def start_team(self, library, files, address, with_login, producer):
        """Starts the worker of the queues' guide as the team's user, and returns its producer."""
        team = library.lower()
        self.assertEqual(self.home.call("ACL", "SETUSER", team, "on", ">secret", *rules_of(team)),
                         "OK")
        worker = self.copy_section(library)
        for file in (self.folder / name for name in files):
            file.write_text(re.sub(self.with_ports(address), self.with_ports(with_login),
                                   file.read_text()))
        self.start(worker)
        return self.start(producer)

    def client_of(self, team):
        client = self.home.client()
        self.assertEqual(client.call("AUTH", team, "secret"), "OK")
        self.assertEqual(client.call("SELECT", DATABASES[team]), "OK")
        return client

    def assert_cannot_reach(self, team, other, key):
        client, own, theirs = self.client_of(team), DATABASES[team], DATABASES[other]
        self.assertEqual(client.call("SET", "mine", 1), "OK")
        for command in (("SELECT", theirs), ("MOVE", "mine", theirs), ("FLUSHALL",),
                        ("COPY", "mine", key, "DB", theirs, "REPLACE"),
                        ("SWAPDB", own, theirs), ("SWAPDB", theirs, own)):
            with self.subTest(team=team, command=command):
                self.assertRegex(client.call(*command), "^-NOPERM")
                self.assertRegex(client.call("EVAL", "return redis.call(unpack(ARGV))", 0,
                                             *command), "^-ERR ACL failure")
        self.assertRegex(client.call("PSUBSCRIBE", f"__keyspace@{theirs}__:*"), "^-NOPERM")
        # A script that ignores the denial stays in its own database, as the connection does.
        script = f"redis.pcall('SELECT', {theirs}) return redis.call(unpack(ARGV))"
        for way in ((), ("EVAL", script, 0)):
            self.assertEqual(client.call(*way, "ZRANGE", key, 0, -1), [])
            self.assertEqual(client.call(*way, "KEYS", key), [])
            self.assertEqual(client.call(*way, "SCAN", 0, "MATCH", key, "COUNT", 10_000), ["0", []])
            self.assertEqual(client.call(*way, "FLUSHDB"), "OK")

    def test_celery_runs_without_a_denial(self):
        need(importlib.util.find_spec("celery"), "Celery (Debian: python3-celery)")
        producer = self.start_team("Celery", ["tasks.py"], "127.0.0.1:7001/[01]",
                                   "celery:secret@127.0.0.1:7001/3", "python3 produce.py")
        producer.child.stdin.write(b"0 0\n1 1\n")
        self.await_runs(range(2))
        ping = self.start("python3 -m celery -A tasks inspect ping -t 5")
        ping.asked_to_end = True
        self.assertEqual(ping.child.wait(), 0)
        self.assertEqual(self.home.call("ACL", "LOG"), [])

    def test_both_complete_jobs_and_neither_reaches_the_others_data(self):
        (self.folder / "node_modules").symlink_to(PACKAGES / "node_modules")
        bullmq = self.start_team("BullMQ", ["tasks.mjs", "worker.mjs"], "7001",
                                 '7001, username: "bullmq", password: "secret", db: 1',
                                 "node produce.mjs")
        sidekiq = self.start_team("Sidekiq", ["tasks.rb"], "127.0.0.1:7001",
                                  "sidekiq:secret@127.0.0.1:7001/2", "ruby produce.rb")
        for job in range(20):
            (bullmq, sidekiq)[job % 2].child.stdin.write(b"%d 0\n" % job)
        self.await_runs(range(20))
        owner = self.client_of("bullmq")
        until(lambda: owner.call("ZCARD", "bull:jobs:completed") == 10, "BullMQ's completed jobs")
        self.assertEqual(self.home.call("DBSIZE"), 0)
        self.assertEqual({count for name, count in self.home.info("stats").items()
                          if name.startswith("acl_access_denied")}, {"0"})

        for team, other, producer, key in (("sidekiq", "bullmq", bullmq, "bull:jobs:delayed"),
                                           ("bullmq", "sidekiq", sidekiq, "schedule")):
            owner = self.client_of(other)
            producer.child.stdin.write(b"99 3600\n")
            delayed = until(lambda: owner.call("ZRANGE", key, 0, -1), "a delayed job")
            self.assert_cannot_reach(team, other, key)
            self.assertEqual(owner.call("ZRANGE", key, 0, -1), delayed)
