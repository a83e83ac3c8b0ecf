"""Stock clients and job queues outlive their member, with the lines of docs/server/clients.md.

The members have the default --timeout.
"""

import contextlib
import importlib.util
import pathlib
import re
import shutil
import subprocess

from server.queues_test import QueueTest
from server.support.examples import ADDRESS_LINES
from server.support.network import Network
from server.support.npm import PACKAGES, need_npm_packages
from server.support.servers import listens, paused
from support import manual
from support.marks import SLOW, THOROUGH, mark
from support.process import ROOT, until
from support.skips import need

MARK = mark(sanitizers=False)
PAGE = manual.page("server/clients")
HAPROXY = shutil.which("haproxy") or shutil.which("/usr/sbin/haproxy")


def lines_of(heading):
    """The first block of code in that section."""
    return manual.blocks(manual.section(PAGE, heading))[0].code


def configure_haproxy(test, members):
    """Writes the manual's haproxy.cfg for these members, and returns the port for clients."""
    ports = {7000: test.port()}
    for number, member in enumerate(members, 1):
        ports |= {7000 + number: member.port, 7100 + number: member.http}
    (test.folder / "haproxy.cfg").write_text(
        re.sub(r"\b7\d{3}\b", lambda found: str(ports[int(found[0])]), lines_of("HAProxy")))
    return ports[7000]


class FailoverTest(QueueTest):
    """`home` is the leader, and comes first in each list of members. Clients ask it first."""

    password = "secret"

    def cluster(self, *_):
        self.network = Network(self)
        members = self.network.cluster(self.password)
        for member in members:
            self.start_member(member)
        return members

    def start_member(self, member):
        member.start()

    def setUp(self):
        super().setUp()
        self.home = self.members.leader()
        self.round = 0
        shutil.copytree(ROOT / "tests/server/failover", self.folder, dirs_exist_ok=True)
        (self.folder / "node_modules").symlink_to(PACKAGES / "node_modules")
        self.environment = f"env STORE_PASSWORD={self.password}" if self.password else "env"

    def others(self, member):
        return [each for each in self.members if each is not member]

    @contextlib.contextmanager
    def killed(self, member):
        member.kill()
        yield
        member.start()
        self.members.leader()

    @contextlib.contextmanager
    def cut_off(self, member):
        with self.network.cutting_off(member):
            yield
        self.members.leader()


class ClientsTest(FailoverTest):
    """The four clients run side by side. `lines(client)` gives the code that makes `store`."""

    LANGUAGES = {
        "py": ("python3", "from report import report\nreport(store)\n"),
        "mjs": ("node", 'import { report } from "./report.mjs";\nawait report(store);\n'),
        "rb": ("ruby", 'require_relative "report"\nreport(store)\n')}
    CLIENTS = {"redis-py": "py", "ioredis": "mjs", "node-redis": "mjs", "Ruby": "rb"}

    @classmethod
    def setUpClass(cls):
        need(shutil.which("ruby") and subprocess.call(["ruby", "-rredis", "-e", ""]) == 0,
             "Ruby's client (Debian: ruby-redis)")
        need_npm_packages()

    def start_clients(self):
        """Returns the member of each."""
        until(lambda: self.home.call("SET", "round", 0) == "OK", "a write")
        for client, language in self.CLIENTS.items():
            program, loop = self.LANGUAGES[language]
            file = self.folder / f"client-{client}.{language}"
            file.write_text(self.lines(client) + loop, "utf-8")
            self.start(f"{self.environment} {program} {file} {client}")
        return self.next_round(self.home)

    def next_round(self, witness):
        """Each client must read a new value, and write. Returns the member of each."""
        def seen(client):
            self.assertEqual([each.child.args for each in self.processes
                              if not each.asked_to_end and each.child.poll() is not None], [])
            words = (witness.call("GET", f"seen:{client}") or "").split()
            return words[:1] == [str(self.round)] and self.members[int(words[1]) - 1]

        self.round += 1
        until(lambda: witness.call("SET", "round", self.round) == "OK", "a write")
        return {client: until(lambda: seen(client), f"{client} in round {self.round}")
                for client in self.CLIENTS}

    def survive(self, *faults):
        """Each fault hits the member of each client."""
        places = self.start_clients()
        for fault in faults:
            spared = set(places)
            while spared:
                victim = places[min(spared)]
                spared -= {client for client, member in places.items() if member is victim}
                with fault(victim):
                    self.next_round(self.others(victim)[0])
                    places = self.next_round(self.others(victim)[0])
                    self.assertNotIn(victim, places.values())


@mark(tier=SLOW)
class Sentinel(ClientsTest):
    def lines(self, client):
        return self.with_ports(lines_of(client))

    def test_the_clients_go_on_after_a_kill_and_then_a_cut(self):
        self.survive(self.killed, self.cut_off)


@mark(tier=THOROUGH)
class Timeouts(ClientsTest):
    lines = Sentinel.lines

    def test_the_clients_leave_a_member_that_hangs(self):
        self.survive(paused)


@mark(tier=THOROUGH)
class SentinelWithoutPassword(ClientsTest):
    password = None
    lines = Sentinel.lines

    def test_the_clients_go_on_after_a_cut_and_then_a_kill(self):
        self.survive(self.cut_off, self.killed)


@mark(tier=THOROUGH)
class SentinelPort(ClientsTest):
    def start_member(self, member):
        member.sentinel = self.port()
        member.command += ["--sentinel-listen", f"127.0.0.1:{member.sentinel}"]
        member.start()

    def lines(self, client):
        ports = [each.sentinel for each in (self.home, *self.others(self.home))]
        until(lambda: all(map(listens, ports)), "open ports")
        return re.sub(r"\b700([123])\b", lambda at: str(ports[int(at[1]) - 1]), lines_of(client))

    def test_the_clients_go_on_after_a_kill_and_then_a_cut(self):
        self.survive(self.killed, self.cut_off)


class OneAddressTest(ClientsTest):
    """The clients know only `url`, and have their default settings."""

    password = None

    def lines(self, client):
        listener = 'store.on("error", console.error);\n'
        return {
            "redis-py": 'import redis\nstore = redis.from_url("URL")\n',
            "ioredis": f'import Redis from "ioredis";\nconst store = new Redis("URL");\n{listener}',
            "node-redis": 'import { createClient } from "redis";\n'
                          f'const store = createClient({{ url: "URL" }});\n{listener}'
                          "await store.connect();\n",
            "Ruby": 'require "redis"\nstore = Redis.new(url: "URL")\n',
        }[client].replace("URL", self.url)


@mark(tier=THOROUGH)
class HAProxy(OneAddressTest):
    @classmethod
    def setUpClass(cls):
        need(HAPROXY, "HAProxy (Debian: haproxy)")
        super().setUpClass()

    def test_the_clients_go_on_after_a_kill_a_cut_and_a_freeze(self):
        port = configure_haproxy(self, self.members)
        self.start(f"{HAPROXY} -f haproxy.cfg")
        until(lambda: listens(port), "HAProxy")
        self.url = f"redis://127.0.0.1:{port}"
        self.survive(self.killed, self.cut_off, paused)


@mark(tier=THOROUGH)
class OneName(OneAddressTest):
    """The members listen at one port of three addresses. The test reaches them by relays."""

    @classmethod
    def setUpClass(cls):
        need(any(pathlib.Path("/usr/lib").glob("*/libnss_wrapper.so")),
             "nss_wrapper (Debian: libnss-wrapper)")
        super().setUpClass()

    def cluster(self, *_):
        self.common_port, self.hosts = self.port(), []
        return super().cluster()

    def start_member(self, member):
        self.hosts.append(f"127.0.0.{len(self.hosts) + 2}")
        address = f"{self.hosts[-1]}:{self.common_port}"
        member.command[member.command.index("--listen") + 1] = address
        self.network.relay(f"127.0.0.1:{member.port}", address)
        member.start()

    def test_the_clients_go_on_after_kills(self):
        hosts = self.folder / "hosts"
        hosts.write_text("".join(f"{host} store.test\n" for host in self.hosts))
        self.environment += f" LD_PRELOAD=libnss_wrapper.so NSS_WRAPPER_HOSTS={hosts}"
        self.url = f"redis://store.test:{self.common_port}"
        self.survive(self.killed, self.killed)


class Library:
    """For a FailoverTest with the name of a section. The page's lines replace the address."""

    def start_library(self):
        name = type(self).__name__
        command = self.copy_section(name)
        for file in map(self.folder.joinpath, self.files):
            text, count = re.subn(rf"^{ADDRESS_LINES[name]}.*\n",
                                  lambda _: self.with_ports(lines_of(name)),
                                  file.read_text("utf-8"), flags=re.M)
            self.assertEqual(count, 1, file)
            file.write_text(text, "utf-8")
        (self.folder / "round").write_text("0")
        for each in (command, self.producer):
            self.start(f"{self.environment} {each}")
        self.next_round()

    def next_round(self):
        """The producer must enqueue new jobs, and the worker must run them."""
        self.round += 1
        (self.folder / "next").write_text(str(self.round))
        (self.folder / "next").replace(self.folder / "round")
        self.await_runs([self.round] * 10)

    def workers_member(self):
        return until(lambda: [each for each in self.members if re.search(
            r"cmd=(brpop|bzpopmin)\b", each.call("CLIENT", "LIST"))], "a worker that waits")[0]

    def survive(self, *faults):
        self.start_library()
        for fault in faults:
            with fault(self.workers_member()):
                self.next_round()

    def test_jobs_go_on_after_a_kill_and_then_a_cut(self):
        self.survive(self.killed, self.cut_off)

    def test_jobs_go_on_after_a_cut_and_then_a_kill(self):
        self.survive(self.cut_off, self.killed)


@mark(tier=THOROUGH)
class Celery(Library, FailoverTest):
    files, producer = ["tasks.py"], "python3 repeat.py"

    @classmethod
    def setUpClass(cls):
        need(importlib.util.find_spec("celery"), "Celery (Debian: python3-celery)")


@mark(tier=THOROUGH)
class Sidekiq(Library, FailoverTest):
    files, producer = ["tasks.rb"], "ruby repeat.rb"

    @classmethod
    def setUpClass(cls):
        need(shutil.which("sidekiq"), "Sidekiq (Debian: ruby-sidekiq)")


@mark(tier=THOROUGH)
class BullMQ(Library, FailoverTest):
    files, producer = ["tasks.mjs", "worker.mjs"], "node repeat.mjs"

    @classmethod
    def setUpClass(cls):
        need_npm_packages()
