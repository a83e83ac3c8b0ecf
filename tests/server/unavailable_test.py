"""Each client of the guides, in each mode, beside a cut-off member and through a lost quorum.

Each runs as `default` and as a named user, with commands, a subscription and a blocking pop.
"""

import itertools
import re
import time

from server import failover_test as failover
from server.support.servers import encode, listens
from support import manual
from support.marks import SLOW, THOROUGH, mark
from support.process import until

MARK = mark(sanitizers=False)
ENDINGS = {"py": "from follow import follow\nfollow(store)\n",
           "mjs": 'import { follow } from "./follow.mjs";\nawait follow(store);\n',
           "rb": 'require_relative "follow"\nfollow(store)\n'}
USER = "ACL", "SETUSER", "app", "on", ">secret", "~*", "&*", "+@all", "-@admin", "+role"


def as_named_user(code):
    """Puts the user's name beside each password."""
    for pattern, name in (('(?="password":)', '"username": "app", '),
                          (r"(?=\bpassword[:,])", 'username: "app", '),
                          ("(?=sentinelPassword)", 'sentinelUsername: "app", '),
                          ("(?<=//)(?=:secret)", "app")):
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
                self.assertEqual([client.read().plain() for _ in range(3)], ["OK", "OK", "PONG"])

    def test_client_kill_user_reaches_every_member(self):
        self.assertEqual(self.home.call(*USER), "OK")
        clients = [member.client() for member in self.members]
        self.assertEqual({each.call("AUTH", "app", "secret") for each in clients}, {"OK"})
        self.assertEqual(self.home.call("CLIENT", "KILL", "USER", "app"), 1)
        for client in clients:
            self.assertRaises(ConnectionError, client.read)


class Mode:
    """For a ClientsTest. `home` is the member that stays, but cannot serve."""

    outage_seconds = 15
    works = "get", "subscribe", "pop"
    has_failover = True

    def start_all(self):
        self.assertEqual(self.home.call(*USER), "OK")
        self.clients = {}
        for client, user, work in itertools.product(self.CLIENTS, ("default", "app"), self.works):
            name, language = f"{client}-{user}-{work}", self.CLIENTS[client]
            program = self.LANGUAGES[language][0]
            code = self.lines(client) if user == "default" else as_named_user(self.lines(client))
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

    def test_all_clients_recover(self):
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


@mark(tier=THOROUGH)
class OneAddress(Mode, failover.OneAddressTest):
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
    password = "secret"

    def setUp(self):
        failover.HAProxy.setUpClass()
        super().setUp()
        port = failover.configure_haproxy(self, self.members)
        self.start(f"{failover.HAPROXY} -f haproxy.cfg")
        until(lambda: listens(port), "HAProxy")
        self.url = f"redis://:secret@127.0.0.1:{port}"


@mark(tier=THOROUGH)
class Cluster(Mode, failover.ClientsTest):
    CLIENTS = {"redis-py": "py", "ioredis": "mjs", "node-redis": "mjs"}

    def start_member(self, member):
        member.command.append("--cluster-enabled")
        member.start()

    def lines(self, client):
        section = manual.section(manual.page("server/cluster-clients"), client)
        return self.with_ports("".join(each.code for each in manual.blocks(section)))
