"""Each client of the guides, in each mode, beside a cut-off member and through a lost quorum.

Each runs as `default` and as a named user, with commands, a subscription and a blocking pop.
"""

import fcntl
import itertools
import re
import time

from server import failover_test as failover
from server import queues_test as queues
from server.support.examples import ADDRESS_LINES, newer_redis_py
from server.support.servers import encode, listens
from support import manual
from support.marks import SLOW, THOROUGH, mark
from support.process import until

MARK = mark(sanitizers=False)
ENDINGS = {"py": "from follow import follow\nfollow(store)\n",
           "mjs": 'import { follow } from "./follow.mjs";\nawait follow(store);\n',
           "rb": 'require_relative "follow"\nfollow(store)\n'}
USER = "ACL SETUSER app on >secret ~* &* +@all -@admin +role +client|list".split()
GLIDE = """import { GlideClient } from "@valkey/valkey-glide";
const store = await GlideClient.createClient({ addresses: [{ host: "127.0.0.1", port: PORT }],
  credentials: { password: "secret" }, requestTimeout: 6000 });
"""


def as_named_user(code):
    """Puts the user's name beside each password."""
    for pattern, name in (('(?="password":)', '"username": "app", '),
                          (r"(?<!quote\()(?<!: )(?=\bpassword[:,])", 'username: "app", '),
                          ("(?=sentinelPassword)", 'sentinelUsername: "app", '),
                          (r"(?<=\? \{ )(?=password )", 'username: "app", '),
                          ('(?<=//)(?=:secret)|(?<=login = ")', "app")):
        code = re.sub(pattern, name, code)
    assert "app" in code, code
    return code


class SetUp(failover.FailoverTest):
    def test_a_cut_off_member_closes_and_keeps_what_needs_no_quorum(self):
        member = self.others(self.home)[0]
        self.assertEqual(member.call(*USER), "OK")
        with self.cut_off(member):
            for command in ("AUTH", "app", "secret"), ("SUBSCRIBE", "a"), ("PSUBSCRIBE", "a"):
                with member.connect() as client, self.assertRaises(ConnectionError):
                    client.call(*command)
            with member.connect() as client:
                client.send(encode("SELECT", 1) + encode("CLIENT", "SETNAME", "a") + encode("PING"))
                self.assertEqual([client.read().plain() for _ in range(2)], ["OK", "OK"])
                self.assertRegex(client.read().plain(), "^-CLUSTERDOWN")
            with member.connect() as client, self.assertRaises(ConnectionError):
                client.call("HELLO", 3)
            self.assertEqual(member.info("replication")["role"], "slave")
            self.assertIn("recover", member.info()["raft_problem"])
            self.assertNotIn("recover", member.call("GET", "a"))

    def test_client_kill_user_reaches_every_member(self):
        self.assertEqual(self.home.call(*USER), "OK")
        clients = [member.client() for member in self.members]
        self.assertEqual({each.call("AUTH", "app", "secret") for each in clients}, {"OK"})
        self.assertEqual(self.home.call("CLIENT", "KILL", "USER", "app"), 1)
        for client in clients:
            self.assertRaises(ConnectionError, client.read)


class Outages:
    """For a FailoverTest. `home` is the member that stays, but cannot serve."""

    outage_seconds = 15
    has_failover = True

    def test_all_clients_recover(self):
        self.assertEqual(self.home.call(*USER), "OK")
        # GLIDE and Sidekiq end if their first connection times out, as it does while the clients
        # of all these tests start at once. So the tests take turns.
        with open(__file__, "rb") as turn:
            fcntl.flock(turn, fcntl.LOCK_EX)
            self.start_all()
            self.expect_round("at the start")
        with self.cut_off(self.home):
            time.sleep(self.outage_seconds)
            if self.has_failover:
                self.expect_round("beside the cut-off member")
        self.expect_round("after the cut")
        for member in self.others(self.home):
            member.kill()
        time.sleep(self.outage_seconds)
        for member in self.others(self.home):
            member.start()
        self.members.leader()
        self.expect_round("after the lost quorum")


class Mode(Outages):
    """For a ClientsTest."""

    CLIENTS = failover.ClientsTest.CLIENTS | {"ioredis5": "mjs"}
    works = "get", "subscribe", "pop"

    def code_of(self, client):
        if client == "ioredis5":
            return self.lines("ioredis").replace('"ioredis"', '"ioredis5"')
        if client == "glide":
            return GLIDE.replace("PORT", self.url.rpartition(":")[2])
        return self.lines(client)

    def start_all(self):
        self.clients = {}
        for client, user, work in itertools.product(self.CLIENTS, ("default", "app"), self.works):
            name, language = f"{client.split()[-1]}-{user}-{work}", self.CLIENTS[client]
            program, code = self.LANGUAGES[language][0], self.code_of(client)
            code = code if user == "default" else as_named_user(code)
            (self.folder / f"{name}.{language}").write_text(code + ENDINGS[language], "utf-8")
            self.clients[name] = self.start(
                f"{self.environment} LIST={name} {program} {name}.{language} {work}")

    def expect_round(self, text):
        def lacking():
            return [name for name, run in self.clients.items() if text not in run.log.read_text()]

        def offer():
            witness = self.others(self.home)[0]
            witness.call("SET", "round", text)
            witness.call("PUBLISH", "rounds", text)
            for name in lacking():
                witness.call("LPUSH", name, text)
            time.sleep(0.2)
            return all(self.clients[name].child.poll() is not None for name in lacking())

        try:
            until(offer, text)
        finally:
            self.assertEqual(lacking(), [], text)


@mark(tier=THOROUGH)
class OneAddress(Mode, failover.OneAddressTest):
    CLIENTS = Mode.CLIENTS | {"glide": "mjs"}
    password, has_failover = "secret", False

    def setUp(self):
        super().setUp()
        self.home = self.others(self.home)[0]
        self.url = f"redis://:secret@127.0.0.1:{self.home.port}"


@mark(tier=SLOW)
class Subscribers(OneAddress):
    outage_seconds, works = 3, ["subscribe"]


@mark(tier=THOROUGH)
class Sentinel(Mode, failover.ClientsTest):
    lines = failover.Sentinel.lines


@mark(tier=THOROUGH)
class SentinelPort(Mode, failover.ClientsTest):
    lines, start_member = failover.SentinelPort.lines, failover.SentinelPort.start_member


@mark(tier=THOROUGH)
class HAProxy(Mode, failover.OneAddressTest):
    CLIENTS, password = OneAddress.CLIENTS, "secret"

    def setUp(self):
        failover.HAProxy.setUpClass()
        super().setUp()
        port = failover.configure_haproxy(self, self.members)
        self.start(f"{failover.HAPROXY} -f haproxy.cfg")
        until(lambda: listens(port), "HAProxy")
        self.url = f"redis://:secret@127.0.0.1:{port}"


@mark(tier=THOROUGH)
class Cluster(Mode, failover.ClientsTest):
    CLIENTS = {"redis-py": "py", "ioredis": "mjs", "ioredis5": "mjs", "node-redis": "mjs",
               "Valkey GLIDE": "mjs"}

    def setUp(self):
        super().setUp()
        self.environment += f" {newer_redis_py(self.folder)}"

    def start_member(self, member):
        member.command.append("--cluster-enabled")
        member.start()

    def lines(self, client):
        section = manual.section(manual.page("server/cluster-clients"), client)
        return self.with_ports(manual.blocks(section)[0].code)


@mark(tier=THOROUGH)
class Jobs(Outages, failover.FailoverTest):
    """A worker and a producer of each job library, with the lines for Sentinel."""

    PRODUCERS = {"Celery": "python3 repeat.py", "Sidekiq": "ruby repeat.rb",
                 "BullMQ": "node repeat.mjs"}
    user = "default"

    @classmethod
    def setUpClass(cls):
        for library in cls.PRODUCERS:
            getattr(queues, library).setUpClass()

    def connected(self, library, text):
        lines = self.with_ports(failover.lines_of(library))
        return re.sub(rf"(?m)^{ADDRESS_LINES[library]}.*\n", lambda _: lines, text)

    def with_login(self, library, text):
        changed = self.connected(library, text)
        return changed if changed == text or self.user == "default" else as_named_user(changed)

    def start_all(self):
        self.workers = {}
        for library, producer in self.PRODUCERS.items():
            worker, folder = self.copy_section(library), self.folder / library
            folder.mkdir()
            for file in self.folder.glob("*"):
                if file.suffix in (".py", ".rb", ".mjs"):
                    (folder / file.name).write_text(self.with_login(library, file.read_text()))
            (folder / "round").write_text("0")
            (folder / "runs").touch()
            self.start(f"env -C {library} {self.environment} {producer}")
            self.workers[library] = self.start(
                f"env -C {library} {self.environment} {self.with_login(library, worker)}")

    def expect_round(self, text):
        def lacking():
            return [library for library in self.workers
                    if str(self.round) not in (self.folder / library / "runs").read_text().split()]

        self.round += 1
        for library in self.workers:
            (self.folder / "next").write_text(str(self.round))
            (self.folder / "next").replace(self.folder / library / "round")
        try:
            until(lambda: all(self.workers[it].child.poll() is not None for it in lacking()), text)
        finally:
            self.assertEqual(lacking(), [], text)


@mark(tier=THOROUGH)
class JobsOfUser(Jobs):
    user = "app"


@mark(tier=THOROUGH)
class JobsAtOneAddress(Jobs):
    has_failover = False

    def connected(self, _, text):
        return (text.replace("redis://", "redis://:secret@")
                .replace("{ host:", '{ password: "secret", host:'))


@mark(tier=THOROUGH)
class JobsOfUserAtOneAddress(JobsAtOneAddress):
    user = "app"


@mark(tier=THOROUGH)
class IdleRQ(JobsAtOneAddress):
    """Only between its jobs does a worker survive a restart of Redis."""

    PRODUCERS = {"RQ": "python3 each_round.py"}

    def expect_round(self, text):
        super().expect_round(text)
        until(lambda: self.home.info("clients")["blocked_clients"] == "1", "an idle worker")


@mark(tier=THOROUGH)
class IdleRQOfUser(IdleRQ):
    user = "app"
