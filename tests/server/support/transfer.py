"""What the tests of `import` and `export` share: data of all types, and its comparison."""

import contextlib

from server.support.rescue import RescueTest
from server.support.servers import encode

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


class TransferTest(RescueTest):
    def setUp(self):
        super().setUp()
        self.file = self.folder / "backups" / "store.backup"
        self.file.parent.mkdir()

    def restored(self, *flags):
        return self.plain_member().start("--restore", self.file, *flags)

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
