"""The server's promises at its sockets: errors without a majority, limits, password and TLS."""

import json
import shutil
import socket
import ssl
import subprocess
import threading

from server.support.servers import PATIENT, PROGRAM, Client, ServerTest, encode
from support.marks import mark
from support.process import PATIENCE, ROOT, until

MARK = mark(threads=True)


def read_to_the_end(client):
    replies = []
    while client.input.peek(1):
        replies.append(client.read().plain())
    return replies


class WithoutAMajority(ServerTest):
    def test_errors_say_whether_a_write_may_happen(self):
        cluster = self.cluster("--timeout", "1s", "--election-timeout", "1s")
        leader = cluster.leader()
        client = leader.client()
        for follower in cluster.followers():
            follower.kill()
        client.send(encode("SET", "maybe", 1) + encode("GET", "maybe"))
        self.assertRegex(client.read().plain(), "^-UNKNOWN The command may still be applied")
        self.assertRegex(client.read().plain(), "^-CLUSTERDOWN ")
        until(lambda: leader.info()["raft_leader"] == "0", "the leader to step down")
        self.assertRegex(leader.call("SET", "never", 1), "^-CLUSTERDOWN .*1 of 3 members answers")
        for member in cluster:
            if not member.running():
                member.start()
        until(lambda: leader.call("EXISTS", "never") == 0, "a read")


class Expiry(ServerTest):
    def test_keys_are_freed_at_all_members_while_no_client_writes(self):
        # Under a sanitizer, this entry can keep a leader silent for seconds.
        cluster = self.cluster(*PATIENT, "--election-timeout", "2s")
        follower = cluster.followers()[0]
        client = follower.client()
        client.send(b"".join(encode("SET", key, "v", "PX", 200) for key in range(3000)))
        self.assertEqual({client.read().plain() for _ in range(3000)}, {"OK"})
        for member in cluster:
            until(lambda: member.info("memory")["used_memory"] == "0", "free memory")


class Released(ServerTest):
    def test_a_folder_with_a_snapshot_and_a_log_gives_the_same_keys_in_the_same_order(self):
        release = ROOT / "tests" / "released" / "server-folder-1"
        shutil.unpack_archive(release / "store.tar.gz", self.folder)
        expected = json.loads((release / "contents.json").read_text("utf-8"))
        member = self.member(*PATIENT)  # the log has a script that runs until its limit
        (self.folder / "store").rename(member.data)
        client = member.start().client()
        self.assertEqual([[key, client.call("GET", key), client.call("PEXPIRETIME", key)]
                          for key in client.call("KEYS", "*")], expected["keys"])
        for sha, reply in expected["scripts"].items():
            self.assertEqual(client.call("EVALSHA", sha, 0), reply)


class Connections(ServerTest):
    def test_a_client_that_has_closed_its_side_gets_all_replies(self):
        client = self.single().client()
        client.send(b"INCR n\r\nCLIENT GETNAME\r\n" * 50)
        client.socket.shutdown(socket.SHUT_WR)
        self.assertEqual(read_to_the_end(client)[::2], list(range(1, 51)))

    def test_a_request_beyond_the_limit_gets_its_error_although_the_client_writes_on(self):
        server = self.single("--max-request", "64KiB")
        client = server.client()
        client.send(encode("SET", "a", 1) + encode("SET", "a", "v" * 20_000_000))
        first, second = read_to_the_end(client)
        self.assertEqual(first, "OK")
        self.assertIn("at most 65536 bytes (--max-request)", second)
        self.assertEqual(server.call("GET", "a"), "1")

    def test_clients_beyond_the_limit_are_told(self):
        server = self.single("--max-clients", "5")
        first = server.client()
        until(lambda: "connected_clients:1\r" in first.call("INFO"), "the probes to leave")
        others = [server.client() for _ in range(4)]
        self.assertEqual(read_to_the_end(server.client()), ["-ERR max number of clients reached"])
        others[0].close()
        until(lambda: "connected_clients:4\r" in first.call("INFO"), "a free place")
        self.assertEqual(server.call("PING"), "PONG")

    def test_a_client_that_reads_gets_more_than_the_limit_of_unread_replies(self):
        client = self.single("--max-reply", "1MiB").client()
        client.call("SET", "big", "v" * 100_000)
        client.send(encode("GET", "big") * 500)
        self.assertEqual({len(client.read().value) for _ in range(500)}, {100_000})

    def test_a_client_that_does_not_read_is_told_which_commands_have_not_run(self):
        server = self.single("--max-reply", "1MiB")
        client = server.client()
        client.call("SET", "big", "v" * 100_000)
        own = f"id={client.call('CLIENT', 'ID')} "
        client.send((encode("GET", "big") + encode("INCR", "n")) * 2000)
        until(lambda: own not in server.call("CLIENT", "LIST"), "the server to give up")
        *replies, last = read_to_the_end(client)
        self.assertIn("too many unread replies", last)
        self.assertEqual(server.call("GET", "n"), str(len(replies) // 2))

    def test_a_stop_under_load_answers_what_it_has_done(self):
        server = self.single()
        client = server.client()
        client.send(b"INCR n\r\nCLIENT ID\r\n" * 2000)
        self.assertEqual(client.read().plain(), 1)
        stopping = threading.Thread(target=server.stop)
        stopping.start()
        counts = [1] + [each for each in read_to_the_end(client)[1::2] if isinstance(each, int)]
        stopping.join()
        self.assertEqual(server.start().call("GET", "n"), str(counts[-1]))


class Safety(ServerTest):
    def test_beyond_loopback_it_needs_a_password(self):
        result = subprocess.run(
            [PROGRAM, "serve", "--data", self.folder / "data", "--peer", self.address(),
             "--listen", "192.0.2.1:7001"], capture_output=True, text=True,
            timeout=PATIENCE)
        self.assertEqual(result.returncode, 2)
        self.assertIn("--password-file, or --insecure", result.stderr)
        self.assertFalse((self.folder / "data").exists())

    def test_tls_with_and_without_a_certificate_of_the_client(self):
        key, certificate = self.folder / "key.pem", self.folder / "certificate.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:P-256", "-noenc", "-subj", "/CN=test", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate],
                       check=True, capture_output=True)
        flags = ["--tls-certificate", certificate, "--tls-key", key]
        anonymous = ssl.create_default_context(cafile=certificate)
        known = ssl.create_default_context(cafile=certificate)
        known.load_cert_chain(certificate, key)

        def echo(server, tls):
            with Client(server.port, tls) as client:
                return client.call("ECHO", "v" * 300_000)

        server = self.member(*flags).start()
        self.assertEqual(echo(server, anonymous), "v" * 300_000)
        self.assertRaises((OSError, AssertionError), echo, server, None)
        server.stop()
        server.start("--tls-ca", certificate)
        self.assertEqual(echo(server, known), "v" * 300_000)
        self.assertRaises(OSError, echo, server, anonymous)
