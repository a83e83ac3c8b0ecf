"""--cluster-enabled, and stock clients with the lines of docs/server/cluster-clients.md."""

import itertools
import re
import subprocess

from server.failover_test import FailoverTest
from server.support.examples import newer_redis_py
from server.support.npm import need_npm_packages
from server.support.servers import PATIENT, PROGRAM, ServerTest, paused
from support import manual, programs
from support.marks import SLOW, mark
from support.process import PATIENCE, until

redis = programs.module("redis")
PAGE = manual.page("server/cluster-clients")


def nodes_at(member):
    """The ports and IDs in CLUSTER SLOTS, with the primary first. Empty without a leader."""
    try:
        reply = member.call("CLUSTER", "SLOTS")
    except ConnectionError:
        return []
    return [] if isinstance(reply, str) else [(port, name) for _, port, name, _ in reply[0][2:]]


class Commands(ServerTest):
    def single(self, *flags):
        member = super().single("--cluster-enabled", *PATIENT, *flags)
        until(lambda: nodes_at(member), "a primary")
        return member

    def test_the_topology_follows_the_members(self):
        members = self.cluster("--cluster-enabled")
        until(lambda: all(map(nodes_at, members)), "a primary")
        ids = {each.port: each.call("CLUSTER", "MYID") for each in members}
        self.assertRegex(" ".join(set(ids.values())), r"^([0-9a-f]{40} ?){3}$")

        def all_agree():
            expected = {each.port: ids[each.port] for each in members.running()}
            return all(dict(nodes) == expected and nodes[0][0] == members.leader().port
                       for nodes in map(nodes_at, members.running()))

        until(all_agree, "three nodes")
        first = members.leader()
        first.kill()
        until(all_agree, "two nodes")
        members.leader().kill()
        until(lambda: "state:fail" in members.running()[0].call("CLUSTER", "INFO"), "a failure")
        self.assertRaises(ConnectionError, members.running()[0].call, "CLUSTER", "SLOTS")
        first.start()
        until(all_agree, "the same IDs after a restart")

    def test_the_replies_agree_with_redis(self):
        ours = self.single("--advertise", "localhost:1234").client()
        theirs = self.redis("--cluster-enabled", "yes", "--cluster-port", self.port()).client()
        theirs.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        keys = ["", *map("".join, itertools.product("{}é", repeat=5))]
        for words in (("INFO", "cluster"), ("CONFIG", "GET", "cluster-enabled"), ("READONLY",),
                      *(("CLUSTER", "KEYSLOT", key) for key in keys)):
            self.assertEqual(ours.typed(*words), theirs.typed(*words), words)
        self.assertEqual(ours.call("HELLO", 3)["mode"], theirs.call("HELLO", 3)["mode"])
        self.assertIn("redis_mode:cluster", ours.call("INFO"))
        got, expected = (each.call("CLUSTER", "SHARDS") for each in (ours, theirs))
        expected[0]["nodes"][0].pop("hostname", None)
        expected[0]["nodes"][0] |= {
            "id": ours.call("CLUSTER", "MYID"), "ip": "localhost", "endpoint": "localhost",
            "port": 1234, "replication-offset": got[0]["nodes"][0]["replication-offset"]}
        self.assertEqual(got, expected)

    def test_redis_py_finds_the_keys_of_each_kind_of_command(self):
        member = self.single()
        member.call("XADD", "s", "1-1", "f", "v")
        store = self.enterContext(
            redis.RedisCluster("127.0.0.1", member.port, decode_responses=True))
        self.assertEqual(store.pipeline().set("a", 1).incr("b").execute(), [True, 1])
        self.assertEqual(store.eval("return redis.call('get', KEYS[1])", 1, "a"), "1")
        self.assertEqual(store.xread({"s": 0}), [["s", [("1-1", {"f": "v"})]]])
        self.assertTrue(store.xgroup_create("s", "g"))
        self.assertEqual(store.zunionstore("{z}1", ["{z}2"]), 0)
        self.assertEqual(sorted(store.scan_iter()), ["a", "b", "s"])
        self.assertEqual(list(store.cluster_nodes()), [f"127.0.0.1:{member.port}"])

    def test_export_takes_a_member_for_a_whole_store(self):
        source, member, file = self.redis(), self.single(), self.folder / "backup"
        source.call("SET", "a", 1)
        for words in (("import", f"redis://127.0.0.1:{source.port}", file),
                      ("export", file, f"redis://127.0.0.1:{member.port}")):
            subprocess.run([PROGRAM, *words], check=True, timeout=PATIENCE)
        self.assertEqual(member.call("GET", "a"), "1")


@mark(tier=SLOW, sanitizers=False)
class Clients(FailoverTest):
    PYTHON = "python3", "py", "from append import append\nappend(store)\n"
    NODE = "node", "mjs", 'import { append } from "./append.mjs";\nawait append(store);\n'
    CLIENTS = {"redis-py": PYTHON, "ioredis": NODE, "node-redis": NODE}

    @classmethod
    def setUpClass(cls):
        need_npm_packages()

    def setUp(self):
        super().setUp()
        self.environment += f" {newer_redis_py(self.folder)}"

    def start_member(self, member):
        member.command.append("--cluster-enabled")
        member.start()

    def lines(self, client):
        """With a timeout of one second."""
        code = manual.blocks(manual.section(PAGE, client))[0].code
        code, count = re.subn(r"\btimeout = 6", "timeout = 1", code)
        self.assertEqual(count, 1)
        return self.with_ports(code)

    def acknowledged(self, client):
        self.assertEqual([each.child.args for each in self.processes
                          if not each.asked_to_end and each.child.poll() is not None], [])
        return (self.folder / f"{client}.acknowledged").read_text().split()

    def await_writes(self):
        for client in self.CLIENTS:
            goal = len(self.acknowledged(client)) + 5
            until(lambda: len(self.acknowledged(client)) >= goal, f"writes of {client}")

    def test_the_clients_lose_nothing_with_a_frozen_leader(self):
        """resending_test.py kills it."""
        until(lambda: all(len(nodes_at(each)) == 3 for each in self.members), "three nodes")
        for client, (program, suffix, loop) in self.CLIENTS.items():
            (self.folder / f"{client}.acknowledged").touch()
            (self.folder / f"client-{client}.{suffix}").write_text(self.lines(client) + loop)
            self.start(f"{self.environment} {program} client-{client}.{suffix} {client}")
        self.await_writes()
        for victim in self.members_in_use():
            self.let_lead(victim)
            with paused(victim):
                self.await_writes()
        for client in self.CLIENTS:
            numbers = set(self.acknowledged(client))
            stored = until(lambda: isinstance(got := self.home.call("SMEMBERS", client), list)
                           and got, "a read")
            self.assertEqual(numbers - set(stored), set(), client)

    def members_in_use(self):
        """A client may have come to a follower during an election."""
        for each in self.members:
            each.call("CONFIG", "RESETSTAT")
        self.await_writes()
        used = [each for each in self.members if "cmdstat_sadd" in each.info("commandstats")]
        self.assertTrue(used)
        return used

    def let_lead(self, member):
        def leads():
            member.call("RAFT", "TRANSFER", self.members.index(member) + 1)
            return self.members.leader() is member
        until(leads, "a transfer")
