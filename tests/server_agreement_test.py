"""Sends the same random commands to a real Redis and to raftlab-server, and compares the replies.

usage: server_agreement_test.py RAFTLAB-SERVER

RAFTLAB_SEEDS=1..500 chooses other seeds. The real one is the first redis-server in PATH; one from
8.4 on also gets SET IFEQ and DELEX.
"""

import hashlib
import os
import random
import re

from server_test_support import Reply, ServerTest, encode, main

STEPS = 150
# No deadline passes during a run: each is in the past, or days ahead. Those from now differ by
# more than a run takes, since each server has its own clock.
DAY = 86400
FUTURE = 4_000_000_000
LEAST, MOST = -2**63, 2**63 - 1
NO_NUMBERS = ["", "x", "1.5", " 1", "+1", "01", "-0", MOST + 1]

SCRIPTS = [
    "return redis.call('get', KEYS[1])",
    "return {redis.call('get', KEYS[1]), redis.call('exists', KEYS[1]), ARGV[1], 2.9, true}",
    "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0",
    "return redis.call('set', KEYS[1], ARGV[1], 'nx')",
    "return redis.pcall('incrby', KEYS[1], ARGV[1])",
    "redis.call('append', KEYS[1], 1); return redis.call('incr', KEYS[1])",
    "redis.setresp(3); return redis.call('mget', KEYS[1], 'missing')",
    "return {redis.call('setbit', KEYS[1], 9, 1), redis.call('bitcount', KEYS[1])}",
    "return cjson.encode({#ARGV[1], bit.band(#ARGV[1], 3)})",
    "return redis.error_reply('MINE ' .. #ARGV[1])",
]

# A word in braces is drawn from this table, and what is drawn may have such words again.
WORDS = {
    "key": ["a", "b", "c", "ab", "", "k[1]", "a\r\n\0"],
    "value": ["", "v", "w", "hello world", "\0\xff\r\n", "x" * 1500, 0, 1, -7, "3.25", "1e3", " 1",
              "007", MOST, LEAST],
    "integer": [0, 1, -1, 5, 1000, -1000, MOST, LEAST, "{no-number}"],
    "no-number": NO_NUMBERS,
    "float": [1, "0.1", "-2.5", "1e2", "1e-20", "1e30", "0x10", ".5", "5.", "+3", "inf", "nan",
              "1e5000", "1 ", "{no-number}"],
    "place": [0, 1, 2, 5, -1, -2, -5, 100, -100, "{integer}"],
    "offset": [0, 1, 3, 20, 1020, -1, 2**40, "{no-number}"],
    "bit-offset": [0, 1, 7, 8, 9, 30, 8195, -1, 2**32, MOST, "{no-number}"],
    "bit": [0, 0, 1, 1, 1, 2, -1, "{no-number}"],
    "bit-place": [0, 3, 7, 8, 13, 70, -1, -3, -8, -9, -70, "{place}"],
    "bit-unit": ["BIT", "BIT", "bit", "Byte", "word"],
    "seconds": [10 * DAY, 20 * DAY, 30 * DAY, 0, -5, MOST // 1000, MOST, LEAST, "{no-number}"],
    "millis": [11000 * DAY, 21000 * DAY, 31000 * DAY, 0, -5, MOST, "{no-number}"],
    "at": [FUTURE, FUTURE + 1, FUTURE + 2, 0, -5, MOST, "{no-number}"],
    "at-millis": [FUTURE * 1000, FUTURE * 1000 + 499, FUTURE * 1000 + 500, 0, "{no-number}"],
    "time": [["EX", "{seconds}"], ["px", "{millis}"], ["EXAT", "{at}"], ["PXAT", "{at-millis}"]],
    "set-option": ["NX", "xx", "GET", "KEEPTTL", "{time}", "{time}", "PERSIST"],
    "getex-option": ["PERSIST", "{time}", "{time}", ["EXAT", 1], "KEEPTTL", "GET"],
    # With GT or LT, two equal times from now would compare the clocks.
    "presence": ["NX", "XX", "xx", "other"],
    "comparison": ["GT", "lt", "{presence}"],
    "copy-option": ["REPLACE", "REPLACE", ["DB", 0], ["db", 99], "DB"],
    "flush-option": ["SYNC", "async", "x"],
    "pattern": ["*", "{glob}", "{glob}"],
    "scan-option": [["MATCH", "{pattern}"], ["TYPE", "String"], ["type", "list"], ["COUNT", 0],
                    ["COUNT", "x"], "MATCH"],
    "pair": [["{key}", "{value}"]],
    "script": SCRIPTS,
    "sha": [hashlib.sha1(each.encode()).hexdigest() for each in SCRIPTS],
    "condition": [["IFEQ", "{value}"], ["ifne", "{value}"], ["IFDEQ", "{digest}"],
                  ["IFDNE", "{digest}"]],
    # Redis takes NX or XX after a condition, though not before one. Its manual allows neither.
    "no-presence": ["GET", "KEEPTTL", "{time}"],
    "digest": ["2d06800538d394c2", "D447B1EA40E6988B", "z" * 16],  # of "" and of "hello world"
}

# A star repeats a word up to twice, or leaves it out.
COMMANDS = """
    GET {key} | SET {key} {value} | SET {key} {value} {set-option}* | SETNX {pair} | GETDEL {key}
    SET {key} {value} {set-option} {set-option}* | SETEX {key} {seconds} {value} | GETSET {pair}
    PSETEX {key} {millis} {value} | GETEX {key} {getex-option}* | MGET {key} {key}*
    MSET {pair} {pair}* | MSETNX {pair} {pair}* | APPEND {pair} | STRLEN {key}
    GETRANGE {key} {place} {place} | SUBSTR {key} {place} {place} | SETRANGE {key} {offset} {value}
    INCR {key} | DECR {key} | INCRBY {key} {integer} | DECRBY {key} {integer}
    INCRBYFLOAT {key} {float} | DEL {key} {key}* | UNLINK {key} | EXISTS {key} {key}* | TYPE {key}
    TOUCH {key} {key}* | KEYS {pattern} | SCAN 0 COUNT 1000 {scan-option}* | SCAN x | RANDOMKEY
    DBSIZE | RENAME {key} {key} | RENAMENX {key} {key} | COPY {key} {key} {copy-option}*
    EXPIRE {key} {seconds} {presence}* | PEXPIRE {key} {millis} {presence}* | PERSIST {key}
    EXPIREAT {key} {at} {comparison}* | PEXPIREAT {key} {at-millis} {comparison}*
    TTL {key} | PTTL {key} | EXPIRETIME {key} | PEXPIRETIME {key} | FLUSHDB {flush-option}*
    PING | ECHO {value} | NOSUCH {pair} | WATCH {key} {key}* | UNWATCH | MULTI | EXEC | DISCARD
    EVAL {script} 1 {pair} | EVALSHA {sha} 1 {pair} | EVAL_RO {script} 1 {pair}
    SETBIT {key} {bit-offset} {bit} | SETBIT {key} {bit-offset} {bit} | GETBIT {key} {bit-offset}
    BITCOUNT {key} {place}* | BITCOUNT {key} {bit-place} {bit-place} {bit-unit}
    SCRIPT LOAD {script} | SCRIPT EXISTS {sha}
"""
NEWER_COMMANDS = """
    SET {pair} {condition} | SET {pair} {condition} {no-presence}* | DELEX {key} {condition}*
    DELEX {key} {condition} | DELEX {key} XX {value} | SET {pair} XX {condition}
"""


class Generator:
    """Draws the commands of one seed."""

    def __init__(self, seed, commands):
        self.random = random.Random(seed)
        self.commands = [each.split() for each in re.split(r"[|\n]", commands) if each.strip()]

    def words(self, pattern):
        if isinstance(pattern, list):
            return [word for each in pattern for word in self.words(each)]
        pattern = str(pattern)
        if pattern == "{glob}":
            return ["".join(self.random.choices("aabk1**?[]^-\\", k=self.random.randrange(5)))]
        if re.fullmatch(r"\{[a-z-]+\}\*", pattern):
            return self.words([pattern[:-1]] * self.random.randrange(3))
        if re.fullmatch(r"\{[a-z-]+\}", pattern):
            return self.words(self.random.choice(WORDS[pattern[1:-1]]))
        return [pattern]

    def command(self):
        words = self.words(self.random.choice(self.commands))
        mistake = self.random.randrange(40)
        if mistake == 0 and len(words) > 1:
            words.pop()
        elif mistake == 1:
            words.append("more")
        return words

    def pipeline(self):
        commands = [self.command() for _ in range(self.random.choice([1, 1, 2, 6]))]
        kind = self.random.randrange(8)
        if kind == 0:
            return [self.words(["WATCH", "{key}"])]
        return [["MULTI"], *commands, ["EXEC"]] if kind < 3 else commands


def is_near(ours, theirs, unit):
    """Times from now differ by what the run has taken. Whether there is one must not differ."""
    return ours == theirs or (ours.kind == theirs.kind == ":" and min(ours.value, theirs.value) > 0
                              and abs(ours.value - theirs.value) < 600 * unit)


def unordered(keys):
    return keys.kind, sorted(keys.value, key=repr)


def agree(words, ours, theirs, version):
    """Each difference that is allowed has its line here."""
    name = words[0]
    if ours.kind == theirs.kind == "-" and name.startswith("EVAL"):
        # The place in the script that follows an error is worded by each version in its own way.
        return ours.value.split(b" script: ")[0] == theirs.value.split(b" script: ")[0]
    if ours.kind == theirs.kind == "*" and name == "KEYS":  # each has its own order
        return unordered(ours) == unordered(theirs)
    if ours.kind == theirs.kind == "*" and name == "SCAN":
        return (ours.value[0], unordered(ours.value[1])) == (theirs.value[0],
                                                             unordered(theirs.value[1]))
    if ours.kind == theirs.kind == "$" and name == "RANDOMKEY":  # and its own chance
        return (ours.value is None) == (theirs.value is None)
    if name == "BITCOUNT" and version >= (7, 4) and (ours, theirs.kind) == (Reply(":", 0), "-"):
        return True  # a newer Redis checks the range even if it has nothing to count
    if name.endswith("TTL") or (name.endswith("EXPIRETIME") and is_from_now(name, theirs)):
        return is_near(ours, theirs, 1000 if name.startswith("P") else 1)
    return ours == theirs


def is_from_now(name, deadline):
    return deadline.kind == ":" and deadline.value < FUTURE * (1000 if name[0] == "P" else 1)


class Pair:
    """A connection to each server."""

    def __init__(self, test, ours, theirs, protocol):
        self.test = test
        self.clients = [ours, theirs]
        self.queued = []
        for client in self.clients:
            client.typed("HELLO", protocol)

    def run(self, commands):
        """Returns Redis's replies."""
        data = b"".join(encode(*(w.encode("latin-1") for w in words)) for words in commands)
        for client in self.clients:
            client.send(data)
        ours, theirs = ([client.read() for _ in commands] for client in self.clients)
        for each in zip(commands, ours, theirs):
            self.compare(*each)
        return theirs

    def compare(self, words, ours, theirs):
        if words[0] == "MULTI" and theirs.kind == "+":
            self.queued = []
        if theirs == Reply("+", b"QUEUED"):
            self.queued.append(words)
        if words[0] == "EXEC" and ours.kind == theirs.kind == "*" and ours.value and theirs.value:
            for each in zip(self.queued, ours.value, theirs.value, strict=True):
                self.compare(*each)
        elif not agree(words, ours, theirs, self.test.version):
            self.test.fail(f"{words!r:.300}\n  ours: {ours!r:.300}\n Redis: {theirs!r:.300}")


class Agreement(ServerTest):
    def test_random_commands_get_the_replies_of_redis(self):
        servers = [self.single(), self.redis("--databases", 1)]
        self.version = tuple(map(int, servers[1].info("server")["redis_version"].split(".")))
        commands = COMMANDS + (NEWER_COMMANDS if self.version >= (8, 4) else "")
        first, last = map(int, os.environ.get("RAFTLAB_SEEDS", "1..12").split(".."))
        ends = set()
        for seed in range(first, last + 1):
            with self.subTest(seed=seed):
                ends |= self.run_seed(servers, Generator(seed, commands))
        self.assertLessEqual({("*", tuple), ("*", type(None)), ("_", type(None)), ("-", bytes)},
                             ends, "transactions must end in each way")

    def run_seed(self, servers, generator):
        """Returns the kinds of EXEC's replies."""
        ends = set()
        with (servers[0].connect() as ours2, servers[1].connect() as theirs2,
              servers[0].connect() as ours3, servers[1].connect() as theirs3):
            pairs = [Pair(self, ours2, theirs2, 2), Pair(self, ours3, theirs3, 3)]
            pairs[0].run([["FLUSHALL"], ["SCRIPT", "FLUSH"]])
            for _ in range(STEPS):
                commands = generator.pipeline()
                replies = generator.random.choice(pairs).run(commands)
                ends |= {(reply.kind, type(reply.value))
                         for words, reply in zip(commands, replies) if words[0] == "EXEC"}
            pairs[0].run([["RESET"], ["KEYS", "*"], ["MGET", *WORDS["key"]],
                          *(["PEXPIRETIME", key] for key in WORDS["key"])])
        return ends


if __name__ == "__main__":
    main()
