"""Caching clients and expiring fields, which need a newer Redis and redis-py than Debian has."""

import random

from runtime.support import Process
from server.agreement.generator import FUTURE
from server.support.npm import CLIENTS, PACKAGES, need_npm_packages
from server.support.rescue import run
from server.support.servers import PATIENT, ServerTest
from server.support.transfer import TransferTest, pipeline, url
from support.conda import installed
from support.marks import SLOW, mark
from support.process import PATIENCE, until

MARK = mark(tier=SLOW, sanitizers=False)


class Caches(ServerTest):
    def expect_cached(self, client, member, value):
        def read():
            client.child.stdin.write(b"k\n")
            client.child.stdin.flush()
            return client.lines.get(timeout=PATIENCE)

        until(lambda: read() == value, f"the value {value}")
        hits = int(member.info("stats")["keyspace_hits"])
        self.assertEqual({read() for _ in range(50)}, {value})
        self.assertLess(int(member.info("stats")["keyspace_hits"]), hits + 5)

    def test_they_work_through_a_killed_leader(self):
        need_npm_packages()
        commands = [["node", CLIENTS / "cache.mjs", PACKAGES],
                    [installed("redis") / "python", "-I", CLIENTS / "cache.py"]]
        members = self.cluster(*PATIENT)
        leader, (follower, writer) = members.leader(), members.followers()
        clients = [(Process([*map(str, command), str(member.port)], self.folder, self.next_log()),
                    member) for command in commands for member in (leader, follower)]
        self.processes += [client for client, _ in clients]
        for value in ("first", "second", "unheard", "last"):
            if value == "unheard":
                leader.kill()
                members.leader()
            self.assertEqual(writer.call("SET", "k", value), "OK")
            if value == "unheard":
                leader.start()
            for client, member in clients:
                self.expect_cached(client, member, value)


def command_on_fields(chance):
    """Each deadline is in the past, or years ahead."""
    key, names = chance.choice("gh"), chance.sample("abcd", chance.randint(1, 3))
    fields = ["FIELDS", len(names), *names]
    time = chance.choice([1, FUTURE, FUTURE + 1, FUTURE + 2])
    condition = chance.choice([[], ["NX"], ["XX"], ["GT"], ["LT"]])
    expiry = [[], ["EXAT", time], ["PXAT", time * 1000 + 1], ["EX", 0]]
    return chance.choice([
        ["HSET", key, names[0], 1], ["HINCRBY", key, names[0], 1], ["HDEL", key, names[0]],
        ["HEXPIREAT", key, time, *condition, *fields], ["HEXPIRE", key, 0, *condition, *fields],
        ["HPEXPIREAT", key, time * 1000, *condition, *fields], ["HPERSIST", key, *fields],
        ["HEXPIRETIME", key, *fields], ["HPEXPIRETIME", key, *fields], ["HGETDEL", key, *fields],
        ["HGETEX", key, *chance.choice([*expiry, ["PERSIST"]]), *fields], ["HLEN", key],
        ["HSETEX", key, *chance.choice([[], [], ["FNX"], ["FXX"]]),
         *chance.choice([*expiry, ["KEEPTTL"]]), *fields[:2], *" 5 ".join(names).split(), 5],
        ["COPY", "g", "h", "REPLACE"], ["EXISTS", key], ["HINCRBYFLOAT", key, names[0], 1]])


class Fields(TransferTest):
    def newer_redis(self):
        return self.redis(path=installed("redis") / "redis-server")

    def test_random_commands_get_the_replies_of_redis(self):
        ours, theirs = self.single(*PATIENT).client(), self.newer_redis().client()
        chance = random.Random(1)
        for _ in range(3000):
            words = command_on_fields(chance)
            self.assertEqual(ours.call(*words), theirs.call(*words), words)

    def test_deadlines_arrive_and_return(self):
        old, new = self.newer_redis(), self.newer_redis()
        pipeline(old.client(), [("HSETEX", "h", "EXAT", FUTURE + n, "FIELDS", 1, n, n) if n % 3
                                else ("HSET", "h", n, n) for n in range(3000)])
        self.expect(run("import", url(old), self.file), 0)
        member = self.restored()
        self.expect(run("admin", "--server", f"127.0.0.1:{member.port}", "backup", self.file), 0)
        self.expect(run("export", self.file, url(new)), 0)
        self.assertEqual(self.expect_equal(old, member, new), 1)
        for each in (member, new):
            self.assertEqual(each.call("HEXPIRETIME", "h", "FIELDS", 3000, *range(3000)),
                             [FUTURE + n if n % 3 else -1 for n in range(3000)])
