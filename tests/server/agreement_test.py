"""Sends the same random commands to a real Redis and to raftlab-server, and compares the replies
and the keyspace notifications.

RAFTLAB_SEEDS=1..500 chooses other seeds. The real one is the first redis-server in PATH, from
version 7.0 on. The folder agreement/ has the tables of commands, and the allowed differences.
"""

import contextlib
import os
import random
import re
import sys
import types

from server.agreement.dialogues import subscribe
from server.agreement.differences import is_comparable, is_comparable_when_full
from server.agreement.events import Listener
from server.agreement.families import FAMILIES, KEYS, SUBJECTS
from server.agreement.generator import WRAPPERS, Generator, split
from server.agreement.mirrors import mirror_maker, text
from server.agreement.pair import Pair, Record
from server.agreement.scripts import SCRIPTS
from server.support.servers import PATIENT, PROGRAM, ServerTest
from support.marks import SLOW, mark

MARK = mark(computes=True)
STEPS = 150
# Each subject has a seed whose values grow to each of these sizes.
SIZES = [140, 2100]
DEFAULT_SEEDS = len(SUBJECTS) * len(SIZES)

# The commands that no seed compares, by the reason.
NOT_COMPARED = {
    "it concerns a connection, and no data": "AUTH CLIENT HELLO QUIT",
    "it describes the server": "COMMAND CONFIG INFO ROLE SENTINEL SLOWLOG WAIT WAITAOF",
    "Redis 7 does not have it": "RAFT DELEX DELIFEQ",
    "its values differ in their bytes; see hyperloglog_test.py": "PFADD PFCOUNT PFMERGE",
    "Redis 7.0 does not have it; see newer_redis_test.py": """HEXPIRE HPEXPIRE HEXPIREAT HPEXPIREAT
        HTTL HPTTL HEXPIRETIME HPEXPIRETIME HPERSIST HGETEX HSETEX HGETDEL""",
    "it concerns users; see rules_agreement_test.py": "ACL",
    "no script can be stopped": "SCRIPT|KILL",
}
# All but those that agreement/events.py leaves out or renames.
EVENTS = set("""
    new del expire persist rename_from rename_to move_from move_to copy_to set setrange append
    incrby incrbyfloat setbit lpush rpush lpop rpop linsert lset lrem ltrim hset hdel hincrby
    hincrbyfloat sadd srem sinterstore sunionstore sdiffstore zadd zincr zrem zpopmin zpopmax
    zremrangebyrank zremrangebyscore zremrangebylex zrangestore zinterstore zunionstore zdiffstore
    xadd xtrim xdel xsetid xgroup-create xgroup-setid xgroup-destroy
""".split())
# With random words, these seldom change anything.
RARELY_EFFECTIVE = """
    FLUSHALL | ZADD z 1 a 1 b | ZINTERSTORE z 1 z | ZDIFFSTORE z 1 z | ZRANGESTORE z z 0 -1 |
    ZREMRANGEBYLEX z - [a | EXPIRE z 1000 | PERSIST z | SADD s a | SINTERSTORE s s |
    RPUSH l a | LINSERT l BEFORE a b | LSET l 0 c | LREM l 0 a | XADD x 1 a b | XDEL x 1 |
    XSETID x 2
"""

# Each seed has a key of each type, so that each command meets wrong types.
OF_EACH_TYPE = split("""
    SET a-string 1 | RPUSH a-list a b | HSET a-hash a 1 | SADD a-set a b 1 | ZADD a-zset 1 a
    XADD a-stream 1 a 1
""")
TYPED_KEYS = [words[1] for words in OF_EACH_TYPE]
CONTENTS = {"string": "GET {}", "list": "LRANGE {} 0 -1", "hash": "HGETALL {}",
            "set": "SMEMBERS {}", "zset": "ZRANGE {} 0 -1 WITHSCORES",
            "stream": "XINFO STREAM {} FULL COUNT 0"}
NOT_IN_SCRIPTS = {"MULTI", "EXEC", "DISCARD", "WATCH", "UNWATCH", "NOSUCH", "EVAL", "EVALSHA",
                  "EVAL_RO", "EVALSHA_RO", "SCRIPT",
                  "PUBSUB"}  # Redis allows this one, but its reply differs between members

NEW_SCRIPTS_PER_STEP = 10
CACHE = 7  # no table of commands names this database
POLICIES = ["allkeys-lru", "allkeys-random", "volatile-lru", "volatile-random", "volatile-ttl"]
FILL_CACHE = """for page = 1, 64 do
  if redis.call('exists', page) == 0 then
    redis.call('setrange', page, 65536, 'x')
    redis.call('expire', page, 86400)
  end
end"""


class Seed:
    """A seed concentrates on two families, so that their values grow and their commands succeed."""

    def __init__(self, seed, pairs):
        self.pairs = pairs
        self.focus = [SUBJECTS[seed % len(SUBJECTS)], random.Random(seed).choice(SUBJECTS)]
        own_keys = [key for family in self.focus for key in family.keys if key != "{any-key}"]
        self.generator = Generator(seed, FAMILIES, [*own_keys, *TYPED_KEYS])
        self.generator.size = SIZES[seed // len(SUBJECTS) % len(SIZES)]
        self.random = self.generator.random

    def clear(self):
        self.pairs.aside.run([["FLUSHALL"], ["SCRIPT", "FLUSH"]])

    def run(self):
        self.clear()
        for step in range(STEPS):
            if step % 30 == 0:
                self.pairs.aside.run([["DEL", *TYPED_KEYS], *OF_EACH_TYPE])
                self.prepare(family.setup for family in self.focus)
            if step == STEPS * 4 // 5:  # late, since long replies take time
                self.prepare(family.growth for family in self.focus)
            if step % 5 == 0:
                self.hold_dialogue()
            self.run_step(self.random.choice(self.pairs.drawing), self.pipeline())
        subscribe(self.pairs, ["RESET"])
        for pair in self.pairs.drawing:
            pair.run([["RESET"]])
        self.compare_contents()

    def run_step(self, pair, commands):
        pair.run(commands)

    def prepare(self, tables):
        self.pairs.aside.run([self.generator.words(each) for each in split("|".join(tables))])

    def family(self):
        return self.random.choices([*self.focus, KEYS, self.random.choice(SUBJECTS)],
                                   weights=[65, 20, 12, 3])[0]

    def hold_dialogue(self):
        if dialogues := list(self.family().dialogues.items()):
            dialogue, table = self.random.choice(dialogues)
            dialogue(self.pairs, self.generator.draw(table))

    def command(self):
        words = self.generator.command(self.family().table(self.pairs.version))
        may_run_in_script = words[0] not in NOT_IN_SCRIPTS and not mirror_maker(words)
        if self.random.randrange(10) == 0 and may_run_in_script:
            words = ["EVAL", self.random.choice(WRAPPERS), "0", *words]
        return words if is_comparable(words, self.pairs.version) else self.command()

    def pipeline(self):
        kind = self.random.randrange(8)
        if kind == 0:
            return [self.generator.words(["WATCH", "{any-key}"])]
        commands = [self.command() for _ in range(self.random.choice([1, 1, 2, 6]))]
        return [["MULTI"], *commands, ["EXEC"]] if kind < 3 else commands

    def compare_contents(self):
        run = self.pairs.aside.run
        for database in map(str, range(16)):
            keys = [text(key) for key in run([["SELECT", database], ["KEYS", "*"]])[1].value]
            kinds = run([["TYPE", key] for key in keys])
            run([[word.format(key) for word in command.split()] for key, kind in zip(keys, kinds)
                 for command in (CONTENTS[text(kind)], "PEXPIRETIME {}")])


class NotifyingSeed(Seed):
    def __init__(self, seed, pairs, listener):
        super().__init__(seed, pairs)
        self.listener = listener

    def run_step(self, pair, commands):
        self.listener.compare("the preparation or the dialogue of a step")
        pair.run(commands)
        self.listener.compare(commands)

    def run(self):
        super().run()
        self.run_step(self.pairs.aside, [each.split() for each in RARELY_EFFECTIVE.split("|")])

    def hold_dialogue(self):
        """Another subscriber would get the events that may differ."""
        dialogues = [each for each in self.family().dialogues.items() if each[0] is not subscribe]
        if dialogues:
            dialogue, table = self.random.choice(dialogues)
            dialogue(self.pairs, self.generator.draw(table))


class FullSeed(Seed):
    """Memory is full during every other step. The steps between let the values grow."""

    def run_step(self, pair, commands):
        if pair.transaction or self.random.randrange(2):
            pair.run(commands)
            return
        # An empty store is within any limit here.
        self.pairs.aside.run([["SET", "ballast", "1"], ["CONFIG", "SET", "maxmemory", "1"]])
        try:
            refusal, = self.pairs.aside.run([["SET", "ballast", "2"]])
            assert refusal.plain().startswith("-OOM"), refusal
            pair.run([words for words in commands if is_comparable_when_full(words)])
        finally:
            self.pairs.aside.run([["CONFIG", "SET", "maxmemory", "0"]])


class EvictingSeed(Seed):
    """Only ours has a cache. It fills the memory before each step, so any growth evicts."""

    def __init__(self, seed, pairs, cache):
        super().__init__(seed, pairs)
        self.cache = cache
        assert cache.call("SELECT", CACHE) == "OK"
        self.configure("maxmemory-databases", CACHE, "maxmemory-policy",
                       POLICIES[seed % len(POLICIES)])

    def configure(self, *words):
        reply = self.cache.call("CONFIG", "SET", *words)
        assert reply == "OK", reply

    def run_step(self, pair, commands):
        self.configure("maxmemory", 0)
        assert self.cache.call("EVAL", FILL_CACHE, 0) is None
        used = re.search(r"used_memory:(\d+)", self.cache.call("INFO", "memory"))[1]
        self.configure("maxmemory", used)
        pair.run(commands)

    def compare_contents(self):
        assert self.cache.call("FLUSHDB") == "OK"
        super().compare_contents()


class NewScriptsSeed(Seed):
    """Another client sends ever new scripts, which must not displace the loaded ones."""

    def __init__(self, seed, pairs):
        # It takes many bytes to fill their pool, so only the last of the usual seeds does.
        self.padding = " " * 25_000 if seed % DEFAULT_SEEDS == 0 else ""
        super().__init__(seed, pairs)

    def clear(self):
        super().clear()
        self.pairs.aside.run([["SCRIPT", "LOAD", each] for each in SCRIPTS])

    def run_step(self, pair, commands):
        self.pairs.aside.run([["EVAL", f"return {self.random.getrandbits(40)}{self.padding}", "0"]
                              for _ in range(NEW_SCRIPTS_PER_STEP)])
        pair.run(commands)


class Agreement(ServerTest):
    def test_random_commands_get_the_replies_of_redis(self):
        server, record, seeds = self.run_seeds(lambda seed, pairs, _: Seed(seed, pairs))
        if seeds >= DEFAULT_SEEDS:
            self.check_coverage(server, record)

    def test_random_commands_cause_the_notifications_of_redis(self):
        seen = set()
        *_, seeds = self.run_seeds(
            lambda seed, pairs, connect: NotifyingSeed(seed, pairs, Listener(connect(2), seen)))
        if seeds >= DEFAULT_SEEDS:
            self.assertEqual(EVENTS - seen, set(), "each event must occur once")

    @mark(tier=SLOW)
    def test_at_full_memory(self):
        self.run_seeds(lambda seed, pairs, _: FullSeed(seed, pairs))

    @mark(tier=SLOW)
    def test_beside_a_cache_that_is_evicted(self):
        server, _, seeds = self.run_seeds(
            lambda seed, pairs, connect: EvictingSeed(seed, pairs, connect(2).clients[0]))
        self.assertGreaterEqual(int(server.info("stats")["evicted_keys"]), seeds)

    @mark(tier=SLOW)
    def test_beside_ever_new_scripts(self):
        server, *_ = self.run_seeds(lambda seed, pairs, _: NewScriptsSeed(seed, pairs))
        if "RAFTLAB_SEEDS" not in os.environ:
            self.assertLess(int(server.info("memory")["number_of_cached_scripts"]),
                            STEPS * NEW_SCRIPTS_PER_STEP // 2, "most must have been dropped")

    def how_to_repeat(self, seed):
        case = self.id().removeprefix(f"{__name__}.")
        return (f"Repeat it with: RAFTLAB_SEEDS={seed}..{seed} {sys.executable} tests/run.py "
                f"--program raftlab-server={PROGRAM} tests/server/agreement_test.py {case} ")

    def run_seeds(self, make_seed):
        """Returns our server, the Record, and the number of seeds."""
        servers = [self.single(*PATIENT),
                   self.redis("--hz", 500)]  # so that short timeouts are short
        version = tuple(map(int, servers[1].info("server")["redis_version"].split(".")))
        first, last = map(int, os.environ.get("RAFTLAB_SEEDS", f"1..{DEFAULT_SEEDS}").split(".."))
        record = Record()
        for seed in range(first, last + 1):
            with self.subTest(self.how_to_repeat(seed)), contextlib.ExitStack() as stack:
                def connect(protocol):
                    pair = Pair(servers, protocol, version, record)
                    return stack.enter_context(contextlib.closing(pair))
                protocol = 2 + seed // len(SUBJECTS) % 2
                make_seed(seed, types.SimpleNamespace(
                    version=version, drawing=[connect(2), connect(3)], aside=connect(protocol),
                    waiter=connect(protocol), subscriber=connect(protocol)), connect).run()
        return servers[0], record, last - first + 1

    def check_coverage(self, server, record):
        self.assertLessEqual({("*", tuple), ("*", type(None)), ("_", type(None)), ("-", bytes)},
                             record.ends, "transactions must end in each way")
        excused = {name for names in NOT_COMPARED.values() for name in names.split()}
        compared = {name.replace(" ", "|") for name in record.successes}
        compared |= {name.split("|")[0] for name in compared}
        listed = {name.upper() for name in server.call("COMMAND", "LIST")}
        missing = {name for name in listed - compared - excused
                   if name.split("|")[0] not in excused}
        self.assertEqual(missing, set(), "each command must succeed once, or be in NOT_COMPARED")
        self.assertLessEqual(excused, listed)
