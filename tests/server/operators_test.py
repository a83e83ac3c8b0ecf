"""What operators reach for: SLOWLOG, the counters of INFO, CLIENT KILL, the timeout for idle
clients, two passwords at once, the admin's password, and `admin --settings`."""

import signal
import ssl
import subprocess

from server.support.servers import PATIENT, PROGRAM, Client, ServerTest, encode, paused
from support.process import PATIENCE, until

LOGS_ALL = ("--slowlog-log-slower-than", "0s", *PATIENT)


def slow_words(client):
    """The words of each entry, the oldest first."""
    return [entry[3] for entry in reversed(client.call("SLOWLOG", "GET", -1))]


def counts(member, command):
    fields = member.info("commandstats")[f"cmdstat_{command}"].split(",")
    return {name: float(value) for name, value in (each.split("=") for each in fields)}


class Operators(ServerTest):
    def write(self, name, *lines):
        (self.folder / name).write_text("".join(f"{line}\n" for line in lines), "utf-8")
        return self.folder / name

    def expect(self, words, code, text):
        done = subprocess.run([PROGRAM, *map(str, words)], cwd=self.folder, capture_output=True,
                              text=True, timeout=PATIENCE)
        self.assertIn(text, done.stdout + done.stderr)
        self.assertNotIn("secret", done.stdout + done.stderr)
        self.assertEqual(done.returncode, code)

    def assert_closed(self, client):
        with self.assertRaises(ConnectionError):
            client.read()


class SlowLog(Operators):
    def test_an_entry_has_the_fields_of_redis(self):
        member = self.single(*LOGS_ALL)
        client = member.client()
        client.call("CLIENT", "SETNAME", "mine")
        before = int(client.call("TIME")[0])
        self.assertEqual(client.call("SLOWLOG", "RESET"), "OK")
        client.call("SET", "a", 1)
        client.call("GET", "a")
        newest, oldest = client.call("SLOWLOG", "GET")
        address = "%s:%d" % client.socket.getsockname()
        self.assertEqual(oldest[3:], [["SET", "a", "1"], address, "mine"])
        self.assertEqual((newest[0], newest[3]), (oldest[0] + 1, ["GET", "a"]))
        self.assertGreaterEqual(oldest[1], before - 1)
        self.assertGreater(oldest[2], 0)
        self.assertEqual(client.call("SLOWLOG", "GET", 1), [newest])
        self.assertEqual(client.call("SLOWLOG", "GET", 0), [])
        for count in (-2, "many"):
            self.assertRegex(client.call("SLOWLOG", "GET", count), "^-ERR count should be")
        self.assertIn("RESET", " ".join(client.call("SLOWLOG", "HELP")))
        for _ in range(130):
            client.call("GET", "a")
        self.assertEqual(client.call("SLOWLOG", "LEN"), 128)
        self.assertEqual(len(client.call("SLOWLOG", "GET")), 10)

    def test_long_words_are_cut_and_a_request_is_one_entry(self):
        client = self.single(*LOGS_ALL).client()
        client.call("SET", "a", "x" * 130)
        client.call("DEL", *range(40))
        for words in (["MULTI"], ["INCR", "n"], ["GET", "n"], ["EXEC"]):
            client.call(*words)
        client.send(encode("INCR", "n") * 20)
        self.assertEqual([client.read().plain() for _ in range(20)][-1], 21)
        self.assertEqual(slow_words(client), [
            ["SET", "a", "x" * 128 + "... (2 more bytes)"],
            ["DEL", *map(str, range(30)), "... (10 more arguments)"],
            "MULTI ; INCR n ; GET n ; EXEC".split(),
            " ; ".join(["INCR n"] * 11).split() + ["... (9 more commands)"]])

    def test_no_password_is_in_it(self):
        member = self.single(*LOGS_ALL, password="secret")
        client = member.client()
        commands = [("SET", "a", 1), ("AUTH", "secret"), ("GET", "a"), ("AUTH", "other-secret"),
                    ("HELLO", 2, "AUTH", "default", "secret"), ("MULTI",), ("AUTH", "secret"),
                    ("CONFIG", "SET", "requirepass", "secret"), ("EXEC",),
                    ("CONFIG", "SET", "requirepass", "secret")]
        client.send(b"".join(encode(*each) for each in commands))
        self.assertNotIn("secret", repr([client.read() for _ in commands]))
        self.assertIn(["SET", "a", "1"], slow_words(client))
        with paused(member):  # it may rename a file meanwhile
            for file in member.data.iterdir():
                self.assertNotIn(b"secret", file.read_bytes(), file)
        self.assertNotIn("secret", repr(slow_words(client)) + member.run.log.read_text("utf-8"))

    def test_a_wait_for_the_majority_is_slow_and_one_for_an_element_is_not(self):
        cluster = self.cluster("--timeout", "1s", "--slowlog-log-slower-than", "900ms")
        leader, followers = cluster.leader(), cluster.followers()
        client = leader.client()
        with paused(*followers):
            self.assertRegex(client.call("SET", "a", 1), "^-(UNKNOWN|CLUSTERDOWN)")
        cluster.leader()
        client = leader.client()  # without a majority, the member closes its connections
        self.assertEqual(slow_words(client), [["SET", "a", "1"]])
        self.assertEqual(counts(leader, "set")["failed_calls"], 1)
        self.assertEqual(followers[0].call("SLOWLOG", "LEN"), 0)

        def waits_unlogged():  # on a busy machine, the attempt itself may be slow
            client.call("SLOWLOG", "RESET")
            return client.call("BLPOP", "none", 1) is None and not slow_words(client)
        until(waits_unlogged, "a wait that is not logged")


class Info(Operators):
    def test_commandstats_counts_calls_failures_and_rejections(self):
        member = self.single(*PATIENT)
        client = member.client()
        commands = ["SET a x", "SET b 1", "INCR a", "INCR b", "INCR", "MULTI", "INCR b", "INCR a",
                    "CLIENT ID", "EXEC", "MULTI", "SET c 1", "DISCARD", "RPUSH q 1", "BLPOP q 0"]
        client.send(b"".join(encode(*each.split()) for each in commands))
        self.assertEqual([client.read().plain() for _ in commands][-1], ["q", "1"])
        for name, expected in {"set": (2, 0, 0), "incr": (4, 2, 1), "client|id": (1, 0, 0),
                               "multi": (2, 0, 0), "exec": (1, 0, 0), "blpop": (1, 0, 0)}.items():
            found = counts(member, name)
            self.assertEqual((found["calls"], found["failed_calls"], found["rejected_calls"]),
                             expected, name)
        found = counts(member, "set")
        self.assertGreater(found["usec"], 0)
        self.assertAlmostEqual(found["usec_per_call"], found["usec"] / 2, delta=1)
        self.assertNotIn("cmdstat_", client.call("INFO"))
        self.assertIn("cmdstat_", client.call("INFO", "all"))

        self.assertIn("RESETSTAT", " ".join(client.call("CONFIG", "HELP")))
        self.assertEqual(client.call("CONFIG", "RESETSTAT"), "OK")
        self.assertEqual(list(member.info("commandstats")), ["cmdstat_config|resetstat"])
        stats = member.info("stats")
        self.assertEqual((stats["total_connections_received"], stats["total_commands_processed"]),
                         ("2", "2"))

    def test_the_traffic_and_the_lookups_are_counted(self):
        member = self.single(*PATIENT)
        member.call("SET", "a", "x" * 100_000)
        member.call("MGET", "a", "a", "b")
        stats = member.info("stats")
        self.assertEqual((stats["keyspace_hits"], stats["keyspace_misses"]), ("2", "1"))
        self.assertGreater(int(stats["total_net_input_bytes"]), 100_000)
        self.assertGreater(int(stats["total_net_output_bytes"]), 200_000)
        until(lambda: int(member.info("stats")["instantaneous_ops_per_sec"]), "a rate")
        self.assertRegex(member.info("server")["run_id"], "^[0-9a-f]{40}$")
        # redis-cli --stat takes the first name that begins so.
        self.assertRegex(member.call("INFO").split("used_memory")[1], r"^:100\d{3}\s")

    def test_each_member_counts_a_confirmed_subscription(self):
        members = self.cluster(*PATIENT)
        one, other = (each.client() for each in members.followers())
        one.call("SUBSCRIBE", "first")
        until(lambda: other.call("PUBSUB", "CHANNELS"), "the first report")
        for name in map(str, range(30)):
            one.call("SUBSCRIBE", name)
            self.assertEqual(other.call("PUBSUB", "NUMSUB", name), [name, 1])

    def test_the_id_of_another_members_client_kills_nobody(self):
        one, two = (self.single(*PATIENT).client() for _ in range(2))
        self.assertEqual(two.call("CLIENT", "KILL", "ID", one.call("CLIENT", "ID"), "SKIPME", "no"),
                         0)

    def test_memory_has_the_data_its_peak_and_the_process(self):
        member = self.single("--max-memory", "1MiB", *PATIENT)
        member.call("SET", "a", "x" * 2_000_000)
        self.assertRegex(member.call("SET", "b", 1), "^-OOM")
        until(lambda: "SET maxmemory. Further" in member.run.log.read_text("utf-8"), "the line")
        memory = member.info("memory")
        self.assertEqual((memory["used_memory_human"], memory["maxmemory_human"]),
                         ("1.91M", "1.00M"))
        self.assertGreater(int(memory["used_memory_rss"]), int(memory["used_memory"]))
        member.call("DEL", "a")
        self.assertEqual(member.info("memory")["used_memory_peak"], memory["used_memory"])
        member.call("CONFIG", "RESETSTAT")
        self.assertEqual(member.info("memory")["used_memory_peak"], "0")
        self.assertRegex(member.info("cpu")["used_cpu_user"], r"^\d+\.\d{6}$")


class Clients(Operators):
    def test_kill_closes_those_that_match_all_filters(self):
        member = self.single()
        own, first, second, third = (member.client() for _ in range(4))
        until(lambda: len(own.call("CLIENT", "LIST").splitlines()) == 4, "the probes to leave")
        number = first.call("CLIENT", "ID")
        self.assertEqual(own.call("CLIENT", "KILL", "ID", number, "TYPE", "pubsub"), 0)
        self.assertEqual(own.call("CLIENT", "KILL", "ID", number, "USER", "default"), 1)
        self.assert_closed(first)
        self.assertEqual(own.call("CLIENT", "KILL", "%s:%d" % second.socket.getsockname()), "OK")
        self.assert_closed(second)
        for words, error in (("ID x", "client-id should be"), ("TYPE x", "Unknown client type 'x'"),
                             ("USER x", "No such user 'x'"), ("SKIPME x", "syntax error"),
                             ("ID 1 TYPE", "syntax error"), ("127.0.0.1:1", "No such client")):
            self.assertIn(f"-ERR {error}", own.call("CLIENT", "KILL", *words.split()))
        self.assertEqual(own.call("CLIENT", "KILL", "LADDR", f"127.0.0.1:{member.port}"), 1)
        self.assert_closed(third)
        self.assertEqual(own.call("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "no"), 1)
        self.assert_closed(own)

    def test_the_timeout_spares_blocked_clients_and_subscribers(self):
        member = self.single("--idle-timeout", "2s", *PATIENT)
        self.assertEqual(member.call("CONFIG", "GET", "timeout"), ["timeout", "2"])
        subscriber = member.client()
        subscriber.call("SUBSCRIBE", "news")
        blocked = member.client()
        blocked.send(encode("BLPOP", "jobs", 0))
        until(lambda: member.info("clients")["blocked_clients"] == "1", "the wait")
        busy = member.client()
        idle = member.client().call("CLIENT", "ID")
        until(lambda: not busy.call("CLIENT", "LIST", "ID", idle), "the idle client's end")
        self.assertEqual(busy.call("PUBLISH", "news", "hello"), 1)
        self.assertEqual(subscriber.read().plain(), ["message", "news", "hello"])
        member.call("RPUSH", "jobs", "one")
        self.assertEqual(blocked.read().plain(), ["jobs", "one"])
        self.assert_closed(blocked)


class Passwords(Operators):
    def reload(self, member, outcome="has reloaded its certificates"):
        before = member.run.log.read_text("utf-8").count(outcome)
        member.run.child.send_signal(signal.SIGHUP)
        until(lambda: member.run.log.read_text("utf-8").count(outcome) > before, outcome)

    def accepted(self, member):
        with Client(member.port) as client:
            return [word for word in ("old", "new", "boss", "")
                    if client.call("AUTH", word and f"{word}-secret") == "OK"]

    def test_two_work_during_a_change(self):
        member = self.single(*PATIENT, password="old-secret")
        before = member.client()
        self.assertEqual(self.accepted(member), ["old"])
        self.write("password", "old-secret", "new-secret")
        self.reload(member)
        self.assertEqual(self.accepted(member), ["old", "new"])
        self.write("password", "old-secret", "new-secret", "boss-secret")
        self.reload(member, "has more than two lines")
        self.assertEqual(self.accepted(member), ["old", "new"])
        self.write("password", "new-secret")
        self.reload(member)
        self.assertEqual(self.accepted(member), ["new"])
        self.assertEqual(before.call("SET", "a", 1), "OK")
        self.assertNotIn("secret", member.run.log.read_text("utf-8"))

    def test_only_an_admin_changes_the_cluster_or_backs_it_up(self):
        member = self.single("--admin-password-file", self.write("boss", "boss-secret"), *PATIENT,
                             password="old-secret")
        client = member.client()
        for words in ("REMOVE 1", f"ADD {self.address()}", "TRANSFER", "BACKUP", "BACKUP NEXT",
                      "SNAPSHOT", "SETTIME"):
            self.assertRegex(client.call("RAFT", *words.split()), "^-NOPERM .*admin's password")
        self.assertRegex(client.call("EVAL", "return redis.call('RAFT', 'SNAPSHOT')", 0),
                         "not allowed from script")
        self.assertIn("Member 1 leads", client.call("RAFT", "STATUS"))
        self.assertIn("REMOVE", " ".join(client.call("RAFT", "HELP")))
        for steps_down in ([("AUTH", "old-secret")], [("RESET",), ("AUTH", "old-secret")]):
            client.call("HELLO", 2, "AUTH", "default", "boss-secret")
            self.assertIn("only voter", client.call("RAFT", "REMOVE", 1))
            for words in steps_down:
                client.call(*words)
            self.assertRegex(client.call("RAFT", "REMOVE", 1), "^-NOPERM")

        admin = ("admin", "--server", f"127.0.0.1:{member.port}", "--password-file", "password")
        self.expect([*admin, "status"], 0, "Member 1 leads")
        self.expect([*admin, "backup", "saved"], 1, "(--admin-password-file)")
        self.assertFalse((self.folder / "saved").exists())
        self.expect([*admin, "--admin-password-file", "boss", "backup", "saved"], 0, "Saved saved")

        self.write("boss", "old-secret")
        self.reload(member, "each client would be an admin")
        self.write("boss", "boss-secret", "new-secret")
        self.reload(member)
        client.call("AUTH", "new-secret")
        self.assertIn("only voter", client.call("RAFT", "REMOVE", 1))
        self.assertNotIn("secret", member.run.log.read_text("utf-8"))

    def test_an_admin_s_password_needs_none_for_clients(self):
        member = self.single("--admin-password-file", self.write("boss", "boss-secret"), *PATIENT)
        client = member.client()
        self.assertEqual(client.call("SET", "a", 1), "OK")
        self.assertEqual(self.accepted(member), ["boss"])
        self.assertEqual(client.call("AUTH", "default", "any"), "OK")  # as in Redis
        self.assertRegex(client.call("RAFT", "BACKUP"), "^-NOPERM")
        client.call("AUTH", "boss-secret")
        self.assertGreater(client.call("RAFT", "BACKUP"), 0)
        client.call("RESET")
        self.assertRegex(client.call("RAFT", "BACKUP"), "^-NOPERM")
        self.expect(["serve", "--password-file", "boss", "--admin-password-file", "boss"], 2,
                    "each client would be an admin")


class Settings(Operators):
    def test_admin_takes_the_address_the_password_and_tls_from_the_file(self):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:P-256", "-noenc", "-subj", "/CN=test", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", "own.key", "-out", "own.pem"],
                       check=True, capture_output=True, cwd=self.folder)
        self.write("password", "old-secret")
        self.write("boss", "boss-secret")
        lines = ("password-file = password", "admin-password-file = boss", "tls-key = own.key",
                 "tls-certificate = own.pem", "tls-ca = own.pem")
        member = self.member("--settings", self.write("conf", *lines), *PATIENT).start()
        member.password = "old-secret"
        member.tls = ssl.create_default_context(cafile=self.folder / "own.pem")
        member.tls.load_cert_chain(self.folder / "own.pem", self.folder / "own.key")
        self.assertEqual(member.call("SET", "a", 1), "OK")

        admin = ("admin", "--settings", "conf")
        for host in ("127.0.0.1", "0.0.0.0"):
            self.write("conf", f"listen = {host}:{member.port}", *lines)
            self.expect([*admin, "backup", "saved"], 0, "1 key")
        self.write("conf", f"listen = 127.0.0.1:{self.port()}", *lines)
        admin += ("--server", f"127.0.0.1:{member.port}")
        (self.folder / "boss").unlink()
        self.expect([*admin, "status"], 2, "conf:3: admin-password-file: cannot read 'boss'")
        self.expect([*admin, "--password-file", "password", "status"], 0, "Member 1 leads")
        self.write("conf", "lisen = 127.0.0.1:1")
        self.expect([*admin, "status"], 2, "conf:1: unknown key 'lisen'")
        self.expect([*admin[:2], "none", *admin[3:], "status"], 2, "--settings: cannot read 'none'")
