"""The port of --http: its limits, the probes and the metrics, against docs/server/monitoring.md."""
import json
import re
import resource
import shutil
import signal
import socket
import subprocess
import unittest

from server.support.http import WatchedTest, get, metrics
from server.support.servers import PATIENT, encode
from support import manual
from support.marks import mark
from support.process import PATIENCE, until

MARK = mark(threads=True)
MANUAL = manual.page("server/monitoring")


class Requests(WatchedTest):
    def connect(self, member):
        return self.enterContext(socket.create_connection(("127.0.0.1", member.http), PATIENCE))

    def exchange(self, member, request):
        connection = self.connect(member)
        connection.sendall(request)
        connection.shutdown(socket.SHUT_WR)
        return connection.makefile("rb").read()

    def test_it_serves_get_and_head_and_refuses_all_else(self):
        member = self.single()
        start = b"GET /livez HTTP/1.1\r\n"
        for request, code, end in (
                (start + b"\r\n", 200, b"\r\n\r\nok\n"),
                (b"GET /livez?a=b HTTP/1.0\r\n\r\n", 200, b"\r\n\r\nok\n"),
                (b"GET /%6civez HTTP/1.1\r\n\r\n", 200, b"\r\n\r\nok\n"),
                (b"HEAD /livez HTTP/1.1\r\n\r\n", 200, b"\r\n\r\n"),
                (start + b"Range: bytes=0-0" + b",0-0" * 2000 + b"\r\n\r\n", 200, b"\r\n\r\nok\n"),
                (start + b"Accept-Encoding: br, gzip\r\n\r\n", 200, b"\r\n\r\nok\n"),
                (b"GET /../member HTTP/1.1\r\n\r\n", 404, b"/readyz.\n"),
                (b"POST / HTTP/1.1\r\nContent-Length: 99999999999\r\n\r\nx", 405, b"HEAD.\n"),
                (b"DELETE / HTTP/1.1\r\n\r\n", 405, b"HEAD.\n"),
                (start + b"A: b\r\n" * 10_000 + b"\r\n", 400, b""),
                (b"GET /" + b"a" * 100_000, 400, b""),
                (b"\xff\x00\r\n\r\n", 400, b"")):
            with self.subTest(request[:50]):
                response = self.exchange(member, request)
                self.assertEqual(response[:12], b"HTTP/1.1 %d" % code)
                self.assertTrue(response.endswith(end), response[-100:])
        self.assertEqual(self.exchange(member, start), b"")
        member.stop()

    def test_a_request_may_arrive_byte_by_byte_and_has_at_most_8_kib(self):
        member = self.single()
        connection = self.connect(member)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for byte in b"HEAD http://a/livez?b HTTP/1.1\r\nHost: a\r\n\r\n":
            connection.sendall(bytes([byte]))
        self.assertRegex(connection.makefile("rb").read(),
                         rb"(?s)\AHTTP/1.1 200 OK\r\n.*\nContent-Length: 3\r\n.*\r\n\r\n\Z")
        for size, code in ((8192, b"200"), (8193, b"400")):
            request = b"GET /livez HTTP/1.1\r\nA: ".ljust(size - 4, b"a") + b"\r\n\r\n"
            self.assertEqual(self.exchange(member, request).split()[1], code)
        member.stop()

    def test_a_long_range_header_does_no_harm_under_an_unlimited_stack(self):
        # With this limit, a thread gets a small stack, which a recursive parser overflows.
        usual = resource.getrlimit(resource.RLIMIT_STACK)
        if usual[1] != resource.RLIM_INFINITY:
            self.skipTest("the stack has a hard limit")
        resource.setrlimit(resource.RLIMIT_STACK, (usual[1], usual[1]))  # the member inherits it
        self.addCleanup(resource.setrlimit, resource.RLIMIT_STACK, usual)
        member = self.single()
        for ranges in (b"0-0" + b",0-0" * 2000, b"-" + b",-" * 4000, b"0-" + b"0" * 8000):
            request = b"GET /livez HTTP/1.1\r\nRange: bytes=" + ranges + b"\r\n\r\n"
            self.assertRegex(self.exchange(member, request), rb"(?s)\AHTTP/1.1 200 .*\nok\n\Z")
        member.stop()

    def test_idle_and_slow_connections_keep_no_probe_out(self):
        member = self.single()
        waiting = [self.connect(member) for _ in range(100)]
        waiting[-1].sendall(b"GET /li")
        self.assertEqual(get(member, "/livez"), (200, "ok\n"))
        waiting[-1].sendall(b"vez HTTP/1.1\r\n\r\n")  # the connection was still open
        self.assertTrue(waiting[-1].makefile("rb").read().endswith(b"ok\n"))
        self.assertEqual(waiting[0].recv(1), b"")
        member.stop()

    def test_a_taken_port_is_refused_before_a_cluster_is_founded(self):
        first, second = self.single(), self.member()
        for port, why in ((first.http, "Cannot listen for HTTP at .* give --http another"),
                          (second.port, "--http is .* it needs its own port")):
            second.command[-1] = f"127.0.0.1:{port}"
            done = subprocess.run(second.command, capture_output=True, text=True, check=False,
                                  timeout=PATIENCE)
            self.assertEqual(done.returncode, 2)
            self.assertRegex(done.stderr, why)
            self.assertFalse(second.data.exists())

    def test_no_path_shows_a_key_a_value_or_the_password(self):
        member = self.single(*PATIENT, password="secret-word")
        self.assertEqual(member.call("SET", "secret-key", "secret-value"), "OK")
        self.assertRegex(member.call("EVAL", "error('secret-script')", 0), "secret-script")
        for path in ("/", "/page.js", "/page.css", "/page.json", "/metrics", "/livez"):
            code, body = get(member, path)
            self.assertEqual(code, 200, path)
            self.assertNotIn("secret", body)
        self.assertEqual(json.loads(get(member, "/page.json")[1])["status"]["leader"], 1)


class Probes(WatchedTest):
    def test_without_a_majority_a_member_lives_but_is_not_ready_and_counts_failures(self):
        cluster = self.cluster("--timeout", "300ms")
        for member in cluster:
            until(lambda: get(member, "/readyz") == (200, "ok\n"), "a ready member")
        last, others = cluster[0], cluster[1:]
        for member in others:
            member.run.child.send_signal(signal.SIGSTOP)
        until(lambda: get(last, "/readyz")[0] == 503, "a failed probe")
        until(lambda: "a majority is 2" in get(last, "/readyz")[1], "the reason")
        until(lambda: get(last, "/livez") == (200, "ok\n"), "a live member")
        self.assertRegex(last.call("SET", "x", 1), "^-CLUSTERDOWN")
        self.shows(last, {'raftlab_failed_requests_total{kind="clusterdown"}': 1,
                          'raftlab_failed_requests_total{kind="unknown"}': 0,
                          "raftlab_problem": 1, "raftlab_leader_id": 0,
                          'raftlab_member_up{member="2"}': 0})
        for member in others:
            member.run.child.send_signal(signal.SIGCONT)
        until(lambda: get(last, "/readyz")[0] == 200, "a ready member")

    def test_a_stuck_loop_fails_both_and_an_idle_connection_ends(self):
        member = self.single("--script-instructions", 10**12, *PATIENT)
        idle = self.enterContext(socket.create_connection(("127.0.0.1", member.http), PATIENCE))
        member.client().send(encode("EVAL", "while true do end", 0))
        until(lambda: get(member, "/livez")[0] == 503, "a failed probe")
        self.assertRegex(get(member, "/readyz")[1], "event loop has been blocked for")
        self.assertEqual(get(member, "/metrics")[0], 200)
        self.assertEqual(idle.recv(1), b"")
        member.kill()


class Metrics(WatchedTest):
    def test_they_follow_writes_snapshots_and_a_failover(self):
        cluster = self.cluster("--snapshot-after", "4KiB", "--election-timeout", "1s", *PATIENT)
        leader = cluster.leader()
        client, gone = leader.client(), str(cluster.index(leader) + 1)
        for key in range(20):
            self.assertEqual(client.call("SET", key, "x" * 1000), "OK")
        self.shows(leader, {"raftlab_keys": 20, "raftlab_clients": 1, "raftlab_problem": 0,
                            "raftlab_data_bytes": int(leader.info("memory")["used_memory"]),
                            'raftlab_role{role="leader"}': 1, "raftlab_leader_id": int(gone),
                            'raftlab_member_lag_entries{member="2"}': 0})
        least = {"raftlab_commit_duration_seconds_count": 20, "raftlab_commands_total": 20,
                 "raftlab_sync_duration_seconds_count": 1,
                 'raftlab_snapshots_total{source="own"}': 1,
                 "raftlab_commit_duration_seconds_sum": 1e-9, "raftlab_disk_used_bytes": 20_000,
                 "raftlab_sync_duration_seconds_sum": 1e-9, "raftlab_disk_free_bytes": 1,
                 "raftlab_applied_index": 20, "process_resident_memory_bytes": 1 << 20}
        for name, value in least.items():
            until(lambda: metrics(leader).get(name, 0) >= value, name)
        other = cluster.followers()[0]
        before = metrics(other)["raftlab_leader_changes_total"]
        leader.kill()
        until(lambda: metrics(other)["raftlab_leader_changes_total"] > before, "a new leader")
        self.assertEqual(other.call("SET", "x", 1), "OK")
        self.shows(other, {f'raftlab_member_up{{member="{gone}"}}': 0, "raftlab_keys": 21})
        self.assertNotIn(f'raftlab_member_lag_entries{{member="{gone}"}}', metrics(other))

    def test_the_manual_and_its_alerts_name_only_metrics_that_exist(self):
        there = re.findall(r"^# TYPE (\S+) \w+$", get(self.single(), "/metrics")[1], re.M)
        named = {name.removesuffix("_bucket") for name in re.findall(r"raftlab_\w+", MANUAL)}
        self.assertLessEqual(named, set(there))

    @unittest.skipUnless(shutil.which("promtool"), "promtool is missing (Debian: prometheus)")
    def test_promtool_accepts_them_and_the_alerts_of_the_manual(self):
        def accepts(*words, text):
            done = subprocess.run(["promtool", "check", *words], input=text, text=True,
                                  capture_output=True, check=False)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        leader, waiting = self.single(*PATIENT), self.member("--join", self.address()).start()
        self.assertEqual(leader.call("SET", "x", 1), "OK")
        self.shows(leader, {"raftlab_keys": 1})
        for member in (leader, waiting):
            accepts("metrics", text=get(member, "/metrics")[1])
        table = manual.section(MANUAL, "Alerts")
        rules = [{"alert": f"A{i}", "expr": condition}
                 for i, condition in enumerate(re.findall(r"^\| `(.+?)` \|", table, re.M))]
        self.assertGreater(len(rules), 5)
        (self.folder / "rules").write_text(json.dumps({"groups": [{"name": "a", "rules": rules}]}))
        accepts("rules", self.folder / "rules", text="")
