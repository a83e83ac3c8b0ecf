"""What the tests of `import` and `export` share: data of all types, and its comparison."""

import contextlib
import glob
import re
import select
import socket
import subprocess
import threading

from server.support.rescue import RescueTest, run
from server.support.servers import PROGRAM, encode
from support.process import PATIENCE

# Makes the keys ARGV[1] to ARGV[2]. The types take turns, and each seventh key has a deadline.
FILL = """
for n = tonumber(ARGV[1]), tonumber(ARGV[2]) do
  local key, text, type = 'key:' .. n, string.rep('v', n % 50) .. n, n % 6
  if type == 0 then redis.call('SET', key, text) end
  for i = 1, 1 + n % 5 do
    if type == 1 then redis.call('RPUSH', key, text .. i) end
    if type == 2 then redis.call('HSET', key, 'field' .. i, text) end
    if type == 3 then redis.call('SADD', key, n % 4 == 1 and i or text .. i) end
    if type == 4 then redis.call('ZADD', key, n / (i + 2), text .. i) end
    if type == 5 then redis.call('XADD', key, n .. '-' .. i, 'field', text) end
  end
  if type == 5 then
    redis.call('XGROUP', 'CREATE', key, 'group', 0)
    redis.call('XREADGROUP', 'GROUP', 'group', 'worker', 'COUNT', 2, 'STREAMS', key, '>')
  end
  if n % 7 == 0 then redis.call('PEXPIREAT', key, string.format('9%012d', n)) end
end
"""
READS = {"string": ("GET", None), "list": ("LRANGE", None, 0, -1), "hash": ("HGETALL", None),
         "set": ("SMEMBERS", None), "zset": ("ZRANGE", None, 0, -1, "WITHSCORES"),
         "stream": ("XINFO", "STREAM", None, "FULL", "COUNT", 0)}
STREAM_FIELDS = {"length", "last-generated-id", "max-deleted-entry-id", "entries-added",
                 "recorded-first-entry-id", "entries", "groups"}
# An import takes the time of a group's further deliveries from their age.
EXACT_DELIVERIES = 128
FAKETIME = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")


def pipeline(client, commands):
    """The plain replies, of which none may be an error."""
    client.send(b"".join(encode(*each) for each in commands))
    replies = [client.read() for _ in commands]
    assert all(each.kind != "-" for each in replies), [each for each in replies if each.kind == "-"]
    return [each.plain() for each in replies]


def fill(server, count, databases=(0,)):
    """Gives the server so many keys, in equal parts to these databases."""
    step = min(10_000, -(-count // len(databases)))
    with server.connect() as client:
        for turn, first in enumerate(range(0, count, step)):
            pipeline(client, [("SELECT", databases[turn % len(databases)]),
                              ("EVAL", FILL, 0, first, min(first + step, count) - 1)])


def pairs(words):
    return dict(zip(words[::2], words[1::2]))


def comparable_stream(reply):
    """Without Redis's layout in memory, and the times of consumers, which no command can set."""
    stream = {name: value for name, value in pairs(reply).items() if name in STREAM_FIELDS}
    stream["groups"] = [pairs(each) for each in stream["groups"]]
    for group in stream["groups"]:
        del group["lag"]  # each version of Redis derives it differently from the other fields
        group["consumers"] = {each["name"]: [entry[0] for entry in each["pending"]]
                              for each in map(pairs, group["consumers"])}
        for entry in group["pending"][EXACT_DELIVERIES:]:
            entry[2] = round(entry[2], -6)
    return stream


COMPARABLE = {"string": str, "list": list, "hash": pairs, "set": sorted,
              "zset": lambda reply: list(zip(reply[::2], map(float, reply[1::2]))),
              "stream": comparable_stream}


def describe(client, keys):
    """The type, the deadline and the value of each key."""
    heads = pipeline(client, [(verb, key) for key in keys for verb in ("TYPE", "PEXPIRETIME")])
    found = [each for each in zip(keys, heads[::2], heads[1::2]) if each[1] != "none"]
    values = pipeline(client, [[key if word is None else word for word in READS[kind]]
                               for key, kind, _ in found])
    return {key: (kind, deadline, COMPARABLE[kind](value))
            for (key, kind, deadline), value in zip(found, values)}


def pages_of_keys(client):
    cursor = None
    while cursor != b"0":
        cursor, page = (each.value for each in client.typed("SCAN", cursor or 0, "COUNT",
                                                            500).value)
        yield [key.value for key in page]


def url(server):
    return f"redis://127.0.0.1:{server.port}"


def shifted(hours):
    """The words that run a program with a wrong wall clock."""
    return ["env", f"LD_PRELOAD={FAKETIME[0]}", f"FAKETIME={hours:+}h",
            "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0"]


def once(pattern, action):
    """An `edit` for a Relay, which acts before the first piece with this pattern passes."""
    actions = [action]

    def edit(data):
        if actions and re.search(pattern, data):
            actions.pop()()
        return data
    return edit


class Relay:
    """Passes one connection on to a server. `edit` gets each piece of its replies.

    After `limit` bytes of replies it stalls, and ends the connection once `cut` is set. Only if it
    `returns`, it then passes a second one.
    """

    def __init__(self, test, server, limit=1 << 60, edit=bytes, returns=False):
        self.listener = test.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.listener.settimeout(PATIENCE)
        self.port = self.listener.getsockname()[1]
        self.stalls, self.cut = threading.Event(), threading.Event()
        limits = [limit, 1 << 60] if returns else [limit]
        thread = threading.Thread(target=self.run, args=(server, limits, edit))
        thread.start()
        test.addCleanup(thread.join)
        test.addCleanup(self.cut.set)

    def run(self, server, limits, edit):
        while limits:
            limit = limits.pop(0)
            with (contextlib.suppress(OSError), self.listener.accept()[0] as near,
                  socket.create_connection(("127.0.0.1", server.port)) as far):
                if not limits:
                    self.listener.close()
                self.connect(near, far, limit, edit)

    def connect(self, near, far, limit, edit):
        while limit > 0:
            ready = select.select([near, far], [], [])[0][0]
            if not (data := ready.recv(1 << 16)):
                return
            if ready is near:
                far.sendall(data)
            else:
                near.sendall(edit(data)[:limit])
                limit -= len(data)
        self.stalls.set()
        self.cut.wait()


class TransferTest(RescueTest):
    def setUp(self):
        super().setUp()
        self.file = self.folder / "backups" / "store.backup"
        self.file.parent.mkdir()

    def restored(self, *flags):
        return self.plain_member().start("--restore", self.file, *flags)

    def restored_for_admin(self):
        """A member at which the tests log in as the admin. Clients have no password."""
        secret = self.folder / "admin-password"
        secret.touch(0o600)
        secret.write_text("secret of the admin", "utf-8")
        member = self.plain_member()
        member.password = "secret of the admin"
        return member.start("--restore", self.file, "--admin-password-file", secret)

    def back_up(self, member):
        self.expect(run("admin", "--server", f"127.0.0.1:{member.port}", "backup", self.file), 0)

    def expect_only(self, data):
        """The folder of the backup has a file with these bytes, or is empty."""
        self.assertEqual({each.name: each.read_bytes() for each in self.file.parent.iterdir()},
                         {self.file.name: data} if data else {})

    def begin(self, *words, stderr=subprocess.PIPE):
        child = self.enterContext(subprocess.Popen([PROGRAM, *words], stdout=subprocess.DEVNULL,
                                                   stderr=stderr))
        self.addCleanup(child.kill)
        return child

    def expect_equal(self, original, *copies):
        """Compares each key of each database. Returns their number."""
        compared = 0
        with contextlib.ExitStack() as stack:
            first, *others = (stack.enter_context(each.connect()) for each in (original, *copies))
            for database in range(16):
                size = pipeline(first, [("SELECT", database), ("DBSIZE",)])
                for other in others:
                    self.assertEqual(pipeline(other, [("SELECT", database), ("DBSIZE",)]), size)
                for keys in pages_of_keys(first):
                    expected = describe(first, keys)
                    compared += len(expected)
                    for found in (describe(other, keys) for other in others):
                        for key in keys:
                            self.assertEqual(found.get(key), expected[key], key)
        return compared
