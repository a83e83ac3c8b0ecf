"""`import` and `export`, with a real Redis."""

import os
import resource
import signal
import socket
import ssl
import subprocess
import threading

from server.support.rescue import flip, run
from server.support.servers import PATIENT, PROGRAM, encode
from server.support.transfer import Relay, TransferTest, fill, once, pipeline, url
from support.process import PATIENCE, terminal, until

BINARY = bytes(range(256))
LAST_ID = f"{2**64 - 1}-{2**64 - 1}"
# The user that docs/reference/migrating.md makes.
READER = ("--user", "reader", "on", ">p@ss:/%", "~*", "+@read", "+@connection", "+info",
          "+time", "+acl|list")


def odd_values():
    yield from [("SET", "", ""), ("SET", BINARY, BINARY), ("SET", "long", BINARY * 5000),
                ("HSET", "hash", "", "", BINARY, BINARY), ("SADD", "set", "", BINARY),
                ("ZADD", "scores", "inf", "a", "-inf", "b", "5e-324", "c", "0.1", "", "1e308", "d"),
                ("PEXPIREAT", "scores", 9_000_000_000_001)]
    for size in (128, 129, 2048):  # at the ends of pages
        numbers = range(size)
        yield ("RPUSH", f"list-{size}", *(f"{n:050}" for n in numbers))
        yield ("SADD", f"set-{size}", *(f"member-{n}" for n in numbers))
        yield ("HSET", f"hash-{size}", *(word for n in numbers for word in (n, f"{n:070}")))
        yield ("ZADD", f"zset-{size}", *(word for n in numbers for word in (n % 9 / 7, n)))


def odd_streams():
    yield from [("XGROUP", "CREATE", "unused", "group", "$", "MKSTREAM"),
                ("XADD", "emptied", "MAXLEN", 0, "5-5", "a", "b"),
                ("XADD", "full", LAST_ID, "a", "b", "a", BINARY)]
    for key, size in (("holes", 9), ("trimmed", 9), ("drained", 9), ("backlog", 1300)):
        yield from (("XADD", key, n, "n", n) for n in range(1, size + 1))
        yield from [("XGROUP", "CREATE", key, "late", "$"), ("XGROUP", "CREATE", key, "group", 0),
                    ("XGROUP", "CREATECONSUMER", key, "group", "idle"),
                    ("XREADGROUP", "GROUP", "group", "a", "COUNT", size - 1, "STREAMS", key, ">"),
                    ("XCLAIM", key, "group", "b", 0, *range(2, size), "TIME", 1_700_000_000_000,
                     "RETRYCOUNT", 7, "JUSTID"),
                    ("XACK", key, "group", 3)]
    # Entries that stay pending.
    yield from [("XDEL", "holes", 1, 5, 8), ("XTRIM", "trimmed", "MAXLEN", 4),
                ("XTRIM", "drained", "MAXLEN", 0)]


def self_signed(folder):
    key, certificate = folder / "key.pem", folder / "certificate.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=a",
                    "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out",
                    certificate], check=True, capture_output=True)
    return key, certificate


class ThereAndBack(TransferTest):
    def test_all_types_databases_deadlines_and_groups_arrive_and_return(self):
        old, new = self.redis(*READER), self.redis()
        fill(old, 600, databases=(0, 3, 15))
        pipeline(old.client(), [*odd_values(), *odd_streams()])
        done = run("import", f"redis://reader:p%40ss:%2F%25@127.0.0.1:{old.port}", self.file,
                   umask=0)
        self.expect(done, 0, "Reading 625 keys", "625 keys, imported at")
        self.assertEqual(self.file.stat().st_mode & 0o777, 0o600)
        self.expect(run("inspect", self.file), 0, "625 keys, imported at", "Whole")
        member = self.restored()
        self.expect(run("admin", "--server", f"127.0.0.1:{member.port}", "backup", self.file), 0)
        self.expect(run("export", self.file, url(new)), 0, "Wrote 625 keys")
        self.assertEqual(self.expect_equal(old, member, new), 625)
        for each in (old, member, new):  # the queue goes on where it was
            read = each.call("XREADGROUP", "GROUP", "group", "a", "STREAMS", "holes", ">")
            self.assertEqual(read, [["holes", [["9-0", ["n", "9"]]]]])

    def test_no_keys_and_more_bytes_than_are_sorted_in_memory(self):
        old = self.redis()
        self.expect(run("import", url(old), self.file), 0, "0 keys")
        self.assertEqual(self.restored().call("DBSIZE"), 0)
        pipeline(old.client(), [("SET", n, f"{n:60000}") for n in range(300)])
        self.expect(run("import", url(old), self.file), 0, "300 keys")
        member = self.restored()
        self.assertEqual(member.call("MGET", *range(300)), old.call("MGET", *range(300)))

    def test_a_password_and_tls(self):
        key, certificate = self_signed(self.folder)
        password, port = self.folder / "password", self.port()
        password.write_text("s3cret\n", "utf-8")
        password.chmod(0o600)
        server = self.redis("--requirepass", "s3cret", "--tls-port", port, "--tls-key-file", key,
                            "--tls-cert-file", certificate, "--tls-ca-cert-file", certificate)
        server.password = "s3cret"
        server.call("SET", "x", 1)
        secure = f"rediss://127.0.0.1:{port}"
        flags = ["--password-file", password, "--tls-certificate", certificate, "--tls-key", key]
        self.expect(run("import", url(server), self.file), 2, "needs a password")
        wrong = run("import", f"redis://:wr0ng@127.0.0.1:{server.port}", self.file)
        self.expect(wrong, 2, "refuses the password")
        self.assertNotIn("wr0ng", wrong.stderr)
        self.expect(run("import", f"redis://127.0.0.1:{port}", self.file), 2, "rediss://")
        self.expect(run("import", *flags, secure, self.file), 2, "--tls-ca")
        self.expect(run("import", *flags, "--tls-ca", certificate, secure, self.file), 0, "1 key")
        server.call("FLUSHALL")
        self.expect(run("export", *flags, "--tls-ca", certificate, self.file, secure), 0)
        self.assertEqual(server.call("GET", "x"), "1")


class Import(TransferTest):
    def started(self, server, stderr=subprocess.PIPE):
        return self.begin("import", url(server), self.file, stderr=stderr)

    def test_it_names_the_keys_that_it_cannot_take(self):
        old = self.redis("--databases", 20, "--user", "default", "on", "nopass", "~app:*", "+@all",
                         "--user", "boss", "on", "nopass", "~*", "+@all")
        pipeline(old.client(), [("AUTH", "boss", ""), ("SET", "app:x", 1), ("SADD", "app:json", 1),
                                ("SET", "secret\n\x1b[0m", 1), ("SELECT", 17), ("SET", "far", 1)])
        module = Relay(self, old, edit=lambda data: data.replace(b"+set\r", b"+ReJSON-RL\r"))
        self.expect(run("import", "--no-users", url(module), self.file), 3, "lacks 3 keys",
                    "key 'app:json' in database 0: it has the type 'ReJSON-RL'",
                    r"key 'secret\x0a\x1b[0m' in database 0", "NOPERM", "database 17, with 1 key")
        self.assertEqual(self.restored_for_admin().call("KEYS", "*"), ["app:x"])

    def test_it_names_what_the_source_uses_and_raftlab_lacks(self):
        old = self.redis()
        pipeline(old.client(), [("SET", "x", 1), ("CLIENT", "ID"), ("SAVE",)])
        old.call("GEOPOS")  # Redis rejects this, and so counts no call
        for _ in range(2):  # the second one sees the commands of the first
            done = run("import", url(old), self.file)
            self.expect(done, 0)
            self.assertNotIn("Not ", done.stderr)
        pipeline(old.client(), [("GEOADD", "map", 1, 1, "a"), ("GEOADD", "map", 2, 2, "b"),
                                ("CLIENT", "UNPAUSE"),
                                ("CONFIG", "SET", "notify-keyspace-events", "xEm"),
                                ("CONFIG", "SET", "timeout", 300)])
        self.expect(run("import", url(old), self.file), 0,
                    "has run 'client unpause' (1 call) and 'geoadd' (2 calls).",
                    "classes 'm' of notify-keyspace-events", "timeout '300'", "--idle-timeout")
        self.assertEqual(self.restored().call("CONFIG", "GET", "notify-keyspace-events")[1], "xE")

    def test_the_names_of_the_source_stay_text_and_few(self):
        old = self.redis()
        pipeline(old.client(), [("ACL", "SETUSER", name, "(+get)")
                                for name in ("\x1b[2J_{}", *range(104))])
        for rule, rest in (("+acl|list", "5 more users."), ("-acl|list", "and 5 more.")):
            old.call("ACL", "SETUSER", "default", rule)
            relay = Relay(self, old, edit=lambda data: data.replace(b"J_{", b"J\n{"))
            done = run("import", url(relay), self.file)
            self.expect(done, 3, "[2J {}'", rest)
            self.file.unlink()
            self.assertNotIn("\x1b", done.stderr)

    def test_it_says_what_the_source_does_not_tell(self):
        old = self.redis("--rename-command", "CONFIG", "",
                         "--user", "default", "on", "nopass", "~*", "+@all", "-acl")
        relay = Relay(self, old, edit=lambda data: b"-ERR no\r\n" if b"cmdstat" in data else data)
        self.expect(run("import", url(relay), self.file), 3, "Not checked", "INFO commandstats",
                    "ACL USERS", "CONFIG GET")

    def test_it_refuses_a_server_that_would_evict_keys(self):
        old = self.redis("--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru")
        old.call("SET", "a", 1)
        self.expect(run("import", url(old), self.file), 2, "maxmemory-policy noeviction",
                    "Not copied: maxmemory-policy 'allkeys-lru'", "maxmemory-databases")
        self.expect_only(None)
        old.call("CONFIG", "SET", "maxmemory-policy", "noeviction")
        self.expect(run("import", url(old), self.file), 0)

    def test_it_names_the_policy_of_a_cluster_that_spares_database_0(self):
        old = self.single()
        until(lambda: old.call("CONFIG", "SET", "maxmemory-databases", "1",
                               "maxmemory-policy", "allkeys-lru") == "OK", "the settings")
        self.expect(run("import", url(old), self.file), 0, "maxmemory-policy 'allkeys-lru'")

    def test_an_incomplete_read_leaves_the_older_backup(self):
        old = self.redis("--user", "narrow", "on", ">any", "~app:*", "+@all")
        old.call("SET", "x", 1)
        self.expect(run("import", url(old), self.file), 0)
        older, nowhere = self.file.read_bytes(), ("127.0.0.1", self.port())

        def meanwhile(*command):
            return url(Relay(self, old, edit=once(rb"\+string", lambda: old.call(*command))))

        def refuses(source, text):
            with self.subTest(text):
                self.expect(run("import", source, self.file), 1, text, "No backup was saved")
                self.expect_only(older)

        loading = Relay(self, old, edit=lambda data: data.replace(b"\nloading:0", b"\nloading:1"))
        refuses(url(loading), "is loading")
        refuses(url(self.redis("--replicaof", *nowhere)), "has not synced")
        refuses(f"redis://narrow:any@127.0.0.1:{old.port}", "name a new file")
        refuses(meanwhile("SWAPDB", 0, 1), "by 'swapdb'")
        refuses(meanwhile("REPLICAOF", *nowhere), "its master")

    def test_tls_tells_the_name_of_the_host_but_no_address(self):
        names, context = [], ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.sni_callback = lambda _, name, __: names.append(name)
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        listener.settimeout(PATIENCE)
        _, authority = self_signed(self.folder)  # a bare system has none
        for host in ("localhost", "127.0.0.1"):
            url = f"rediss://{host}:{listener.getsockname()[1]}"
            words = [PROGRAM, "import", "--tls-ca", authority, url, self.file]
            with subprocess.Popen(words, stderr=subprocess.DEVNULL):
                with self.assertRaises(ssl.SSLError):  # the listener has no certificate
                    context.wrap_socket(listener.accept()[0], server_side=True)
        self.assertEqual(names, ["localhost", None])

    def test_a_broken_connection_or_a_signal_leaves_no_file(self):
        old = self.redis()
        fill(old, 1000)
        for limit in (20_000, 100_000):
            relay = Relay(self, old, limit)
            relay.cut.set()
            self.expect(run("import", url(relay), self.file), 1, "No reply", "No backup was saved")
            self.expect_only(None)
        self.expect(run("import", url(old), self.file), 0)
        older = self.file.read_bytes()
        for how, code in ((signal.SIGINT, 130), (signal.SIGTERM, 130), (signal.SIGKILL, -9)):
            relay = Relay(self, old, 100_000)
            child = self.started(relay)
            self.assertTrue(relay.stalls.wait(PATIENCE))
            child.send_signal(how)
            self.assertEqual(child.wait(PATIENCE), code)
            self.expect_only(older)

    def test_a_full_disk_leaves_no_file(self):
        old = self.redis()
        old.call("SET", "x", 1)
        self.expect(run("import", url(old), self.file), 0)
        size = self.file.stat().st_size
        self.file.unlink()
        for limit in (10, size - 1):  # in the sort, and at the backup's last byte
            done = run("import", url(old), self.file, preexec_fn=lambda limit=limit:
                       resource.setrlimit(resource.RLIMIT_FSIZE, (limit, limit)))
            self.expect(done, 1, "File too large", "No backup was saved")
            self.expect_only(None)

    def test_a_terminal_shows_the_progress(self):
        old = self.redis()
        fill(old, 100)
        slow = Relay(self, old, edit=lambda data: threading.Event().wait(0.05) or data)
        with terminal() as (user, program):
            self.assertEqual(self.started(slow, program).wait(PATIENCE), 0)
            self.assertRegex(os.read(user, 1 << 16), rb"\rReading: \d+% \(\d+ of 100 keys\)")

    def test_bad_input(self):
        old = self.redis()
        for words, text in (([url(old)], "expected two arguments"),
                            ([self.file, url(old)], "in this order"),
                            ([f"127.0.0.1:{old.port}", self.file], "must begin with redis://"),
                            ([url(old) + "/2", self.file], "all databases are copied"),
                            (["redis://127.0.0.1:99999", self.file], "no valid host and port"),
                            ([f"redis://{self.address()}", self.file], "a running Redis"),
                            ([url(old), self.folder], "not a regular file"),
                            ([url(self.redis("--cluster-enabled", "yes", "--cluster-port",
                                             self.port())), self.file], "Redis Cluster")):
            with self.subTest(text):
                self.expect(run("import", *words), 2, text)
        self.expect_only(None)
        self.file.write_bytes(b"REDIS0010")
        self.expect(run("import", url(old), self.file), 2, "is not a backup")
        self.expect_only(b"REDIS0010")


class Export(TransferTest):
    def test_it_refuses_or_says_what_the_server_has(self):
        old = self.redis()
        fill(old, 3000, databases=(0, 5))
        self.expect(run("import", url(old), self.file), 0)
        self.expect(run("export", self.file, url(old)), 2, "has 3000 keys", "nothing was written")
        relay = Relay(self, self.redis(), 20_000)
        relay.cut.set()
        self.expect(run("export", self.file, url(relay)), 1, "No reply", "cannot remove",
                    "may have a part of the data", "FLUSHDB in database 0")
        self.expect(run("export", self.file, url(self.redis("--databases", 2))), 1,
                    "refuses database 5", "Nothing was written")
        new = self.redis()
        flip(self.file, self.file.stat().st_size - 100)
        self.expect(run("export", self.file, url(new)), 1, "checksum", "Nothing was written")
        self.assertEqual(new.call("DBSIZE"), 0)

    def test_a_key_that_has_expired_is_left_out(self):
        member, new = self.single(*PATIENT), self.redis()
        member.call("SET", "stays", 1)

        def has_saved_both():
            member.call("SET", "goes", 1, "PX", 1000)
            self.back_up(member)
            return member.call("EXISTS", "goes")
        until(has_saved_both, "a backup with both keys")
        until(lambda: not member.call("EXISTS", "goes"), "the expiry")
        self.expect(run("export", self.file, url(new)), 0, "Wrote 1 key", "1 more has expired")
        self.assertEqual(new.call("KEYS", "*"), ["stays"])

    def test_parked_pops_go_back_into_their_keys(self):
        member, new = self.single(*PATIENT), self.redis()
        until(lambda: member.call("CONFIG", "SET", "redelivery", "yes") == "OK", "version 2")
        # More than the receiver's window holds, so the reply stays on its way.
        first, second = "1" * (1 << 20), "2" * (1 << 20)
        other = member.client()
        pipeline(other, [("SELECT", 2), ("RPUSH", "jobs", first, second, "3"),
                         ("ZADD", "ranks", 1.5, first), ("RPUSH", "reused", first)])
        for count, pop in enumerate([("BLPOP", "jobs"), ("BLPOP", "jobs"), ("BZPOPMIN", "ranks"),
                                     ("BRPOP", "reused")], 1):
            client = member.client()
            client.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
            client.send(encode("SELECT", 2) + encode(*pop, 0))
            until(lambda count=count: member.info("memory")["parked_pops"] == str(count), "a pop")
        other.call("SET", "reused", "text")
        self.back_up(member)
        self.expect(run("export", self.file, url(new)), 0, "Undid 3 blocking pops",
                    "key 'reused' in database 2 has another type")
        self.assertTrue(pipeline(new.client(), [
            ("SELECT", 2), ("LRANGE", "jobs", 0, -1), ("ZRANGE", "ranks", 0, -1, "WITHSCORES"),
            ("GET", "reused")]) == ["OK", [first, second, "3"], [first, "1.5"], "text"])
