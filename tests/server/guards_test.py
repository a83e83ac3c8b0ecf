"""What guards a member: against connections that never log in, slow clients, foreign names for its
page, and certificates that end.
"""
import concurrent.futures
import contextlib
import http.client
import os
import pathlib
import select
import signal
import socket
import ssl
import subprocess
import threading

from server.support.http import WatchedTest, metrics
from server.support.servers import PATIENT, PROGRAM, Client, encode, listens
from support.marks import THOROUGH, mark
from support.process import PATIENCE, until

MARK = mark(threads=True)
MIB = 1 << 20
STRANGERS = 'raftlab_dropped_clients_total{reason="login"}'
SLOW = 'raftlab_dropped_clients_total{reason="slow"}'


class Guards(WatchedTest):
    def connect(self, member):
        return self.enterContext(socket.create_connection(("127.0.0.1", member.port), PATIENCE))

    def certify(self, days):
        """Writes a new key and certificate, and returns a client's context that trusts them."""
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:P-256", "-noenc", "-subj", "/CN=test", "-days",
                        str(days), "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "own.key",
                        "-out", "own.pem"], check=True, capture_output=True, cwd=self.folder)
        return ssl.create_default_context(cafile=self.folder / "own.pem")


class Strangers(Guards):
    def test_those_that_come_back_at_once_lock_nobody_out(self):
        member = self.single("--max-clients", 3, password="secret")
        known = member.client()
        done = threading.Event()

        def come_back(sockets):
            while not done.is_set():
                for closed in select.select(sockets, [], [], 0.05)[0]:
                    sockets.remove(closed)
                    closed.close()
                    sockets.append(self.connect(member))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            crowd = pool.submit(come_back, [self.connect(member) for _ in range(100)])
            try:
                self.assertEqual(member.call("SET", "a", 1), "OK")
                until(lambda: metrics(member)[STRANGERS] > 0, "a stranger to make room")
            finally:
                done.set()
            crowd.result()
        self.assertEqual(known.call("GET", "a"), "1")

    def test_the_last_place_goes_to_the_first_that_logs_in(self):
        member = self.single("--max-clients", 2, password="secret")
        first = member.client()
        until(lambda: "connected_clients:1\r" in first.call("INFO"), "the probes to leave")
        late = self.enterContext(Client(member.port))
        member.client()
        self.assertEqual(late.read().plain(), "-ERR max number of clients reached")


@mark(tier=THOROUGH, threads=False)
class Deadline(Guards):
    def test_the_handshake_and_the_password_have_one(self):
        (self.folder / "password").write_text("secret\n", "utf-8")
        tls = self.certify(365)
        flags = ("--tls-certificate", "own.pem", "--tls-key", "own.key")
        open_to_all = self.member(*flags).start()
        guarded = self.member(*flags, "--password-file", "password").start()
        open_to_all.tls, guarded.tls, guarded.password = tls, tls, "secret"
        idle = [open_to_all.client(), guarded.client()]
        silent, anonymous = self.connect(open_to_all), self.enterContext(Client(guarded.port, tls))
        self.assertEqual(silent.recv(1), b"")
        self.assertRegex(anonymous.read().plain(), "^-NOAUTH .* in time")
        self.assertEqual([each.call("PING") for each in idle], ["PONG", "PONG"])


class SmallBuffers(Guards):
    """With these limits, all buffers may hold 32 MiB."""

    def setUp(self):
        super().setUp()
        self.server = self.single("--max-request", "8MiB", "--max-reply", "8MiB", *PATIENT)
        self.value = "v" * (7 * MIB)
        self.assertEqual(self.server.call("SET", "big", self.value), "OK")


class Buffers(SmallBuffers):
    def held(self):
        lines = self.server.call("CLIENT", "LIST").splitlines()
        return sum(int(dict(each.split("=") for each in line.split())["tot-mem"]) for line in lines)

    def test_slow_readers_share_one_limit_and_a_prompt_one_is_served(self):
        for _ in range(7):
            self.connect(self.server).sendall(encode("GET", "big") * 10)

        def some_are_closed():
            self.assertLess(self.held(), 42 * MIB)  # the last reply may pass the limit
            return metrics(self.server)[SLOW] > 0
        until(some_are_closed, "a slow client to be closed")
        self.assertIn("is slow to read or to send", self.server.run.log.read_text("utf-8"))
        self.assertEqual(len(self.server.call("GET", "big")), len(self.value))

    def test_large_reads_that_fill_it_with_their_requests_take_turns(self):
        key = "k" * (6 * MIB)
        self.assertEqual(self.server.call("SET", "medium", "v" * MIB), "OK")

        def read(client):
            with contextlib.suppress(ConnectionError):  # a busy machine makes it slow
                self.assertEqual(len(client.call("MGET", key, "medium")[1]), MIB)
        with concurrent.futures.ThreadPoolExecutor(10) as pool:
            list(pool.map(read, [self.server.client() for _ in range(10)]))
        self.assertEqual(len(self.server.call("GET", "medium")), MIB)

    def test_halves_of_requests_share_it(self):
        def send_most(connection):
            with contextlib.suppress(OSError):
                connection.sendall(encode("SET", "a", self.value)[:-10])

        def some_are_closed():
            self.assertLess(self.held(), 41 * MIB)
            return metrics(self.server)[SLOW] > 0
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            pool.map(send_most, [self.connect(self.server) for _ in range(6)])
            until(some_are_closed, "a slow client to be closed")
        self.assertEqual(self.server.call("EXISTS", "a"), 0)


@mark(tier=THOROUGH, threads=False, computes=True)
class Crowd(SmallBuffers):
    """These tests need a machine on which a client reads 7 MiB within 2 s."""

    def test_prompt_clients_that_need_more_than_the_limit_take_turns(self):
        def work(client):
            return client.call("STRLEN", "big"), len(client.call("GET", "big")), client.call(
                "EXISTS", self.value)
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            replies = set(pool.map(work, [self.server.client() for _ in range(16)]))
        self.assertEqual(replies, {(7 * MIB, 7 * MIB, 0)})


class Sockets(Guards):
    def test_keepalive_begins_within_60_seconds(self):
        member = self.single()
        client = member.client()
        client.call("PING")
        ends = [f"0100007F:{port:04X}" for port in (member.port, client.socket.getsockname()[1])]

        def timer():
            rows = map(str.split, pathlib.Path("/proc/net/tcp").read_text("utf-8").splitlines())
            return [row[5][3:] for row in rows if row[1:3] == ends and row[5].startswith("02:")]
        ticks = int(until(timer, "the timer of keepalive")[0], 16)
        self.assertLessEqual(ticks, 60 * os.sysconf("SC_CLK_TCK"))

    def test_client_list_has_true_values(self):
        member = self.single()
        client = member.client()
        own = client.call("CLIENT", "ID")
        client.call("GET", "a")

        def fields():
            line = member.call("CLIENT", "LIST", "ID", own)
            return dict(each.split("=") for each in line.split())
        until(lambda: fields()["idle"] != "0", "a second")
        self.assertEqual((fields()["cmd"], fields()["laddr"]), ("get", f"127.0.0.1:{member.port}"))
        self.assertRegex(client.call("CLIENT", "INFO"), r"age=[1-9]\d* idle=0 .* cmd=client\|info ")


class Hosts(Guards):
    def test_the_page_has_only_the_members_names_and_probes_have_any(self):
        port = self.port()
        member = self.member("--peer-listen", f"127.0.0.1:{port}", "--advertise", "store.test:1",
                             "--http-hosts", "Page.test,ingress.test",
                             peer=f"db1.test:{port}").start()

        def status(path, host):
            with contextlib.closing(
                    http.client.HTTPConnection("127.0.0.1", member.http, PATIENCE)) as it:
                it.request("GET", path, headers={"hOsT": host, "X-Host": "other"})
                return it.getresponse().status
        for host in ("127.0.0.1:1", "192.0.2.1", "[::1]", "[::1]:80", "LocalHost:9", "DB1.test.",
                     "store.test", "page.test", "ingress.test:443"):
            self.assertEqual(status("/page.json", host), 200, host)
        for host in ("other.test", "localhost.other.test:80", "127.0.0.1.other.test", ".", ":80"):
            self.assertEqual([status(path, host) for path in ("/", "/page.json")], [403, 403], host)
        for path in ("/metrics", "/livez", "/readyz"):
            until(lambda: status(path, "service.test") == 200, path)

    def test_a_further_name_has_no_port_and_no_wildcard(self):
        for hosts in ("a.test,b.test:80", "*.test", "http://a.test", ","):
            done = subprocess.run(self.member("--http-hosts", hosts).command, text=True,
                                  capture_output=True, timeout=PATIENCE, check=False)
            self.assertEqual(done.returncode, 2)
            self.assertRegex(done.stderr, "--http-hosts.*such as db.example.com")


class Hangup(Guards):
    def reload(self, member, outcome):
        before = member.run.log.read_text("utf-8").count(outcome)
        member.run.child.send_signal(signal.SIGHUP)
        until(lambda: member.run.log.read_text("utf-8").count(outcome) > before, outcome)

    def test_a_member_reads_all_its_files_again_or_none(self):
        password = self.folder / "password"
        password.write_text("old\n", "utf-8")
        tls = self.certify(10)
        member = self.member("--tls-certificate", "own.pem", "--tls-key", "own.key",
                             "--password-file", password).start()
        member.tls, member.password = tls, "old"
        before = member.client()
        self.shows(member, {'raftlab_alarm{name="certificateExpiring"}': 1, "raftlab_problem": 0})
        until(lambda: "'own.pem' expires at" in member.call("RAFT", "STATUS"), "the alarm")

        # One file is bad at any time, since the member also reloads without a signal.
        (self.folder / "own.key").write_text("half a key", "utf-8")
        password.write_text("new\n", "utf-8")
        self.reload(member, "Cannot use 'own.key' as --tls-key")
        password.write_text("", "utf-8")
        tls = self.certify(365)
        self.reload(member, "is empty")
        self.assertEqual(member.call("PING"), "PONG")

        password.write_text("new\n", "utf-8")
        self.reload(member, "has reloaded its certificates")
        member.tls, member.password = tls, "new"
        self.assertRegex(member.call("AUTH", "old"), "^-WRONGPASS")
        self.assertEqual(before.call("SET", "a", 1), "OK")
        self.shows(member, {'raftlab_alarm{name="certificateExpiring"}': 0})

    def test_the_members_of_cluster_end_with_its_terminal(self):
        port = self.ports(1)
        cluster = self.enterContext(subprocess.Popen(
            [PROGRAM, "cluster", "--servers", "1", "--port", str(port)], cwd=self.folder,
            stdin=subprocess.PIPE, stdout=subprocess.DEVNULL,
            preexec_fn=lambda: signal.signal(signal.SIGHUP, signal.SIG_DFL)))
        self.addCleanup(cluster.kill)
        until(lambda: listens(port), "the member")
        cluster.send_signal(signal.SIGHUP)
        until(lambda: not listens(port), "the member's end")
