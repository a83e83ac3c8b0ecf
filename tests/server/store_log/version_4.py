"""The commands of a recorded log for what version 4 of the store adds."""

import hashlib

from server.agreement.generator import split
from support.process import until

POLICIES = [f"{keys}-{victim}" for keys in ("allkeys", "volatile")
            for victim in ("lru", "lfu", "lrm", "random")] + ["volatile-ttl", "noeviction"]
UNSUPPORTED = ["redis.call('sort', 'l')", "redis.pcall('geoadd', 'g', 1, 1, 'a')",
               "redis.call('memory', 'stats')", "redis.call('info')", "redis.call('hexpire')",
               "pcall(function() return loadstring end)", "collectgarbage()", "cjson.new()",
               "string.dump(type)", "redis.acl_check_cmd('get', 'a')", "redis.debug()", "os"]


def configure(connection, settings):
    assert connection.write("CONFIG", "SET", *settings.split()) == "OK", settings


def sha_of(script):
    return hashlib.sha1(script.encode()).hexdigest()


def evict_by_each_policy(connection):
    """Database 2 is exempt. Some keys have no deadline, and some expire meanwhile."""
    for policy in POLICIES:
        connection.write("FLUSHALL")
        configure(connection, f"maxmemory 30kb maxmemory-policy {policy} maxmemory-databases 0,1")
        for turn in range(24):
            connection.client.call("SELECT", (0, 1, 0, 0, 1, 2)[turn % 6])
            deadlines = [[], ["PX", 1], *(["EX", 9999 - turn * i] for i in range(8))]
            writes = [["SET", f"{turn}.{i}", "v" * 9 * turn, *each]
                      for i, each in enumerate(deadlines)]
            (connection.pipeline if turn % 4 else connection.transaction)(*writes, ["KEYS", "*"])
        connection.client.call("SELECT", 0)


def evict_in_great_numbers(connection):
    """The leader's empty requests finish what a large write and a lowered limit leave."""
    def is_within(limit):
        return int(connection.server.info("memory")["used_memory"]) <= limit

    connection.transaction(["FLUSHALL"], ["SCRIPT", "FLUSH"])
    configure(connection, "maxmemory 3m maxmemory-policy allkeys-lru")
    connection.write("EVAL", "for i = 1, 40000 do redis.call('set', i, i) end", 0)
    connection.pipeline(["DBSIZE"], ["SETRANGE", "large", 2 * 10**6, "x"], ["DBSIZE"])
    until(lambda: is_within(3_010_000), "the eviction after a large write")
    configure(connection, "maxmemory 10k")
    connection.pipeline(*[["DBSIZE"], ["SET", "a", 1]] * 3)
    until(lambda: is_within(20_000), "the eviction under a lower limit")
    connection.pipeline(["KEYS", "*"])


def with_a_cache(first, _):
    configure(first, "notify-keyspace-events Eex")
    for words in split("maxmemory -1 | maxmemory 1025gb | maxmemory-policy x |"
                       "maxmemory-databases 16"):
        first.write("CONFIG", "SET", *words)
    evict_by_each_policy(first)
    evict_in_great_numbers(first)
    configure(first, "maxmemory default maxmemory-policy noeviction notify-keyspace-events KA")
    for call in UNSUPPORTED:
        first.pipeline(["EVAL", f"redis.call('incr', 'half') return {call}", 0], ["GET", "half"])
    first.write("SETRANGE", "large", 10**6, "x")
    first.transaction(*split("SETBIT large 9 1 | APPEND large y | SETRANGE large 5000 z"),
                      ["EVAL", "cjson.new()", 0])
    first.pipeline(["BITCOUNT", "large"], ["STRLEN", "large"], ["FLUSHALL"])


def leave_a_state(connection):
    """The snapshot gets the settings for memory, and each pool of scripts."""
    configure(connection, "maxmemory 1gb maxmemory-policy volatile-ttl maxmemory-databases 1,15")
    for start in range(0, 600, 200):
        connection.pipeline(*(["EVAL", f"--{start + i}", 0] for i in range(200)))
    connection.pipeline(["EVALSHA", sha_of("--599"), 0], ["SCRIPT", "LOAD", "--loaded"])
