"""What the tests of inspect, recover, backup and restore share."""

import json
import subprocess

from server.support.servers import PATIENT, PROGRAM, Server, ServerTest, encode
from support.process import PATIENCE, until

SCRIPT = "return redis.call('GET', KEYS[1])"


def run(*words, **options):
    options = {"stdin": subprocess.DEVNULL, "stderr": subprocess.PIPE, **options}
    return subprocess.run([PROGRAM, *map(str, words)], stdout=subprocess.PIPE, text=True,
                          timeout=PATIENCE, check=False, **options)


def inspected(path):
    """The exit code, and the object."""
    done = run("inspect", "--json", path)
    return done.returncode, json.loads(done.stdout)


def files_of(folder):
    return {each.name: (each.read_bytes(), each.stat().st_mtime_ns) for each in folder.iterdir()}


def flip(path, offset):
    data = bytearray(path.read_bytes())
    data[offset] ^= 0x40
    path.write_bytes(data)


def fill(server, count, size=10):
    """Gives the store keys, a deadline and a script."""
    with server.connect() as client:
        for first in range(0, count, 50):
            keys = range(first, min(first + 50, count))
            client.send(b"".join(encode("SET", f"key-{n}", str(n).ljust(size, "v")) for n in keys))
            assert {client.read().plain() for _ in keys} == {"OK"}
        assert client.call("SET", "lease", "held", "PXAT", 9_000_000_000_000) == "OK"
        return client.call("SCRIPT", "LOAD", SCRIPT)


def contents(server):
    with server.connect() as client:
        return [[key, client.call("GET", key), client.call("PEXPIRETIME", key)]
                for key in client.call("KEYS", "*")]


def logged(server, text):
    until(lambda: text in server.run.log.read_text("utf-8"), f"'{text}' in a log")


class RescueTest(ServerTest):
    def expect(self, done, code, *texts):
        said = done.stdout + (done.stderr or "")
        self.assertEqual(done.returncode, code, said)
        for text in texts:
            self.assertIn(text, " ".join(said.split()))

    def plain_member(self):
        """A member without --cluster, that has not started."""
        port, peer = self.port(), self.address()
        data = self.folder / f"data-{port}"
        member = Server(self, port, [PROGRAM, "serve", "--data", data, "--peer", peer,
                                     "--listen", f"127.0.0.1:{port}", *PATIENT])
        member.peer, member.data = peer, data
        return member

    def joined(self, member, peer=None):
        """A new member of that one's cluster, once it votes."""
        new = self.member("--join", member.peer, *PATIENT, peer=peer).start()
        self.assertIsInstance(member.call("RAFT", "ADD", new.peer), int)
        return new
