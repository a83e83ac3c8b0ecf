"""Follows examples/sharding, and checks the claims of "Sharding" in docs/reference/clients.md."""

import contextlib
import os
import re
import shlex
import subprocess
import unittest

from server.support.program import call
from server.support.reader import ENVIRONMENT, Reader, Terminal
from server.support.servers import PROGRAM, Client, listens, needs
from support import manual
from support.marks import SLOW, mark
from support.process import ROOT, until

MARK = mark(tier=SLOW, sanitizers=False)
SECTION = manual.section(manual.page("reference/clients"), "Sharding")
EXAMPLE = "examples/sharding"
KEYS = [f"user:{number}" for number in range(200)]
# With arguments that a member takes, so that the proxy has no other reason to refuse.
REFUSED = ("MULTI", "WATCH x", "BRPOP x 1", "BLMOVE x x LEFT LEFT 1", "XADD x * a 1", "PUBLISH x 1",
           "SUBSCRIBE x", "SCAN 0", "KEYS *", "DBSIZE", "INFO", "HELLO 3", "CLIENT SETNAME x",
           "SELECT 1", "SENTINEL MASTERS", "SCRIPT LOAD return")


def serves(port, key):
    with contextlib.suppress(ConnectionError):
        return not str(call(port, "GET", key)).startswith("-")
    return False


@unittest.skipUnless(os.path.exists("/usr/sbin/nutcracker"), "twemproxy is missing (nutcracker)")
class Sharding(Reader):
    def setUp(self):
        super().setUp()
        self.first_port = self.ports(24)
        self.first, self.second, self.proxy = (self.first_port + each for each in (0, 10, 20))
        (self.folder / EXAMPLE).mkdir(parents=True)
        for name in ("haproxy.cfg", "nutcracker.yml"):
            text = (ROOT / EXAMPLE / name).read_text("utf-8")
            (self.folder / EXAMPLE / name).write_text(self.with_ports(text))

    def with_ports(self, command):
        return re.sub(r"\b7([01]\d\d)\b", lambda port: str(self.first_port + int(port[1])), command)

    def start(self, command):
        words = shlex.split(self.with_ports(command))
        name = words[0].split("/")[-1]
        words[0] = PROGRAM if name == "raftlab" else needs(words[0], name)
        log = self.next_log()
        with log.open("w") as output:
            child = subprocess.Popen(words, cwd=self.folder, stdin=subprocess.PIPE, bufsize=0,
                                     stdout=output, stderr=output, env=ENVIRONMENT)
        terminal = Terminal(child, log)
        self.processes.append(terminal)
        if name == "nutcracker":
            until(lambda: serves(self.proxy, "anna") and serves(self.proxy, "otto"), "the proxies")
        return terminal

    def check_a_script_needs_a_hash_tag(self):
        script = 'return redis.call("set", KEYS[2], 3)'
        for first, second, seen in (("anna", "otto", "2"), ("{anna}:cart", "{anna}:paid", "3")):
            self.assertEqual(call(self.proxy, "EVAL", script, 2, first, second), "OK")
            self.assertEqual(call(self.proxy, "GET", second), seen)

    def check_keys_are_spread(self):
        self.assertEqual(call(self.proxy, "MSET", *(each for key in KEYS for each in (key, key))),
                         "OK")
        first, second = (call(port, "KEYS", "user:*") for port in (self.first, self.second))
        self.assertCountEqual(first + second, KEYS)
        self.assertGreater(min(len(first), len(second)), len(KEYS) / 4)

    def check_refused_commands(self):
        rows = [row for row in SECTION.splitlines() if "close the connection" in row]
        named = re.findall(r"`(\w+)", "".join(row.split("close the")[0] for row in rows))
        self.assertCountEqual(named, [each.split()[0] for each in REFUSED])
        for command in REFUSED:
            with self.subTest(command), Client(self.proxy) as client:
                self.assertRaises(ConnectionError, client.call, *command.split())

    def check_a_third_cluster_hides_keys(self):
        port = self.proxy + 2
        settings = (self.folder / EXAMPLE / "nutcracker.yml").read_text("utf-8")
        (self.folder / "three.yml").write_text(settings.replace(f":{self.proxy}", f":{port}") +
                                               f"    - 127.0.0.1:{self.single().port}:1 third\n")
        self.start("/usr/sbin/nutcracker -c three.yml -o three.log -p three.pid "
                   "-a 127.0.0.1 -s 7023")
        until(lambda: listens(port), "the second nutcracker")
        values = call(port, "MGET", *KEYS)
        self.assertTrue(all(value in (key, None) for key, value in zip(KEYS, values)), values)
        self.assertAlmostEqual(values.count(None) / len(KEYS), 1 / 3, delta=0.15)

    def type_in(self, name, line, answer):
        self.terminals[name].child.stdin.write(line.encode() + b"\n")
        self.terminals[name].expect(answer)

    def check_any_member_may_die(self):
        """One of them leads, and one has the connection of the proxy."""
        for number in (1, 2, 3):
            self.type_in("1", f"kill {number}", "...Member 1 (process 1) crashes...")
            until(lambda: call(self.proxy, "MGET", *KEYS) == KEYS, "all keys")
            self.type_in("1", f"start {number}", "...Member 1 has caught up...")

    def check_a_lost_majority_takes_only_its_keys(self):
        self.type_in("1", "kill 1\nkill 2\nkill 3", "...That leaves 1 of 3...")
        until(lambda: not listens(self.first + 3), "the end of the last member")
        self.assertRegex(call(self.proxy, "SET", "anna", 5), "^-ERR")
        self.assertRegex(call(self.proxy, "MSET", "anna", 5, "otto", 6), "^-ERR")
        until(lambda: call(self.proxy, "GET", "otto") == "6", "half of the MSET")
        self.assertIsNone(call(self.second, "GET", "anna"))

    def test_the_page(self):
        self.follow((ROOT / EXAMPLE / "README.md").read_text("utf-8"))
        self.check_a_script_needs_a_hash_tag()
        self.check_keys_are_spread()
        self.check_refused_commands()
        self.check_a_third_cluster_hides_keys()
        self.check_any_member_may_die()
        self.check_a_lost_majority_takes_only_its_keys()
