"""--sentinel-no-password: what a guest of the Sentinel port gets, and what it cannot take."""

import shutil
import subprocess

from server.sentinel_port_test import ADDRESS, FAILOVER, PortTest, switch
from server.support.servers import PATIENT, Client, listens
from support.marks import THOROUGH, mark
from support.process import PATIENCE, until
from support.skips import need

SPARE_PLACES = 64  # as in src/server/serve/limits.h
PREDIS = r"""
require 'Predis/Autoloader.php';
Predis\Autoloader::register();
$store = new Predis\Client(array_slice($argv, 1), ['replication' => 'sentinel',
    'service' => 'raftlab', 'parameters' => ['password' => 'secret']]);
$store->getConnection()->setSentinelTimeout(30);
$store->getConnection()->setUpdateSentinels(true);
echo $store->get('visits'), ' ', $store->incr('visits');
"""


class Guests(PortTest):
    password = "secret"

    def setUp(self):
        super().setUp()
        (self.folder / "password").write_text(self.password + "\n")
        (self.folder / "password").chmod(0o600)
        self.flags = (*PATIENT, "--password-file", "password", "--sentinel-no-password")

    def one(self, *flags):
        member = self.with_port(*flags)
        until(lambda: listens(member.sentinel.port), "an open port")
        return member

    def test_they_get_discovery_and_nothing_else(self):
        member = self.one(*self.flags)
        guest = member.sentinel.client()
        self.assertEqual(guest.call("HELLO", 3)["mode"], "sentinel")
        self.assertEqual(guest.call("RESET"), "RESET")
        self.assertEqual(guest.call(*ADDRESS), ["127.0.0.1", str(member.port)])
        for line in ("PING", "ROLE", "SENTINEL MASTERS", "SENTINEL MASTER raftlab",
                     "SENTINEL SLAVES raftlab", "SENTINEL SENTINELS raftlab", "CLIENT SETNAME a"):
            self.assertNotEqual(guest.typed(*line.split()).kind, "-", line)
        for line in ("SENTINEL FAILOVER raftlab", "GET x", "SET x 1", "MULTI", "PUBLISH a b",
                     "INFO", "CONFIG GET *", "RAFT STATUS", "CLIENT LIST", "CLIENT KILL ID 1",
                     "SUBSCRIBE +sdown news",
                     "PSUBSCRIBE n*", "PSUBSCRIBE * n*", "SSUBSCRIBE +sdown"):
            self.assertRegex(guest.call(*line.split()), "^-NOAUTH", line)
        self.assertRegex(guest.call("AUTH", "wrong"), "^-WRONGPASS")
        self.assertEqual(guest.call("AUTH", self.password), "OK")
        self.assertIn("redis_mode:sentinel", guest.call("INFO"))

    def test_they_need_the_switch_and_the_sentinel_port(self):
        for server in (self.one(*self.flags), self.one("--password-file", "password").sentinel):
            with Client(server.port) as client:
                for words in (ADDRESS, ("HELLO", 3), ("PSUBSCRIBE", "*")):
                    self.assertRegex(client.call(*words), "^-NOAUTH")
        done = subprocess.run([*self.member().command, "--sentinel-no-password"], text=True,
                              capture_output=True, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, 2)
        self.assertIn("add --sentinel-listen", done.stderr)

    @mark(tier=THOROUGH)
    def test_subscribers_outlast_the_time_to_log_in_and_get_only_events(self):
        cluster = self.three(*self.flags, "--election-timeout", "1s", "--idle-timeout", "5s")
        old, asked = cluster.leader(), cluster.followers()[0]
        by_name, by_pattern, idle = (asked.sentinel.client() for _ in range(3))
        by_name.call("SUBSCRIBE", "+switch-master")
        by_pattern.call("PSUBSCRIBE", "*")
        with Client(asked.port) as younger:
            self.assertIn("did not authenticate in time", younger.read().plain())
        self.assertRaises(ConnectionError, idle.read)
        self.assertEqual(asked.call("PUBLISH", "news", "private"), 0)
        self.assertEqual(asked.call(*FAILOVER), "OK")
        for each in (by_name, by_pattern):
            self.assertEqual(each.read().plain()[-2:], switch(old, cluster.leader()))

    def test_they_make_room_for_clients(self):
        member, guests = self.one(*self.flags, "--max-clients", 3), []
        for _ in range(3 + SPARE_PLACES):
            guests.append(member.sentinel.client())
            self.assertEqual(guests[-1].call("SUBSCRIBE", "+sdown"), ["subscribe", "+sdown", 1])
        for count in (1, 2, 3):
            self.assertEqual(member.client().call("INCR", "clients"), count)
        self.assertEqual(guests[0].read().plain(), "-ERR max number of clients reached")

    @mark(tier=THOROUGH)
    def test_predis_finds_each_leader(self):
        check = "exit((int) !stream_resolve_include_path('Predis/Autoloader.php'));"
        need(shutil.which("php") and not subprocess.call(["php", "-r", check], timeout=PATIENCE),
             "Predis (Debian: php-cli php-predis)")
        cluster = self.three(*self.flags, "--election-timeout", "1s")
        command = ["php", "-r", PREDIS, *(f"tcp://127.0.0.1:{x.sentinel.port}" for x in cluster)]
        self.assertEqual(subprocess.check_output(command, timeout=PATIENCE), b" 1")
        cluster.leader().kill()
        cluster.leader()
        until(lambda: all(listens(each.sentinel.port) for each in cluster.running()), "open ports")
        self.assertEqual(subprocess.check_output(command, timeout=PATIENCE), b"1 2")
