"""The commands of a recorded log (record.py). Add to them what a new version brings.

They leave out what may differ between processors, such as the last bit of math.sin.
"""

import socket
import time

from server.agreement.families import FAMILIES, PUBSUB, STRINGS
from server.agreement.generator import FUTURE, Generator, split
from server.agreement.keys import KEYS
from server.store_log import users, version_3, version_4, version_5, version_6
from server.store_log.tables import (ON_SAMPLES, PRICED, RARE_COMMANDS, SAMPLE_KEYS, SAMPLES,
                                     SCRIPTS, SHEBANGS, WAKINGS)
from support.process import until

# Those that the recorded server does not know are dropped. A member answers PUBSUB itself.
DRAWN = [family for family in FAMILIES if family is not PUBSUB]
COMMANDS = "|".join(family.table((8, 4)) + "|" + family.setup for family in DRAWN) + """
    DELIFEQ {pair} | FLUSHDB {flush-option}* | FLUSHALL {flush-option} {flush-option}
    SCAN 0 COUNT 2 | PUBLISH {channel} {value}
"""
NOT_FOR_THE_STORE = {"MULTI", "EXEC", "DISCARD", "WATCH", "UNWATCH"}
# A session answers these itself if they come first in the rest of a cut pipeline.
STATELESS = {"PING", "ECHO", "SELECT"}
# Outside a transaction, a member lets these wait, and answers some without the store.
BLOCKING = {"BLPOP", "BRPOP", "BLMPOP", "BLMOVE", "BRPOPLPUSH", "BZPOPMIN", "BZPOPMAX", "BZMPOP",
            "XREAD", "XREADGROUP"}
PRICE_LIMIT = 12000


def lines(text):
    return text.strip().splitlines()


def draw_commands(connections, seed, steps, family=None):
    """With a family, it concentrates on that one, and lets its values grow."""
    own_keys = [key for key in family.keys if "{" not in key] if family else ["l1", "z1", "x1"]
    generator = Generator(seed, FAMILIES, [*STRINGS.keys, *own_keys])
    generator.size = 140
    chance = generator.random
    table = family.table((8, 4)) if family else COMMANDS
    for step in range(steps):
        connection = chance.choice(connections)
        if family and step % 40 == 0:
            growth = family.growth if step % 80 else ""
            for pattern in split(family.setup + "|" + growth):
                connection.write(*generator.words(pattern))
        tables = [*[table] * 9, KEYS.commands]
        drawn = [generator.command(chance.choice(tables))
                 for _ in range(chance.choice([1, 3, 6, 12]))]
        drawn = [words for words in drawn if words[0] not in NOT_FOR_THE_STORE
                 and sum(map(len, words)) < 2000 and connection.accepts(words)]
        while sum(100 + sum(map(len, words)) for words in drawn) > 3800:  # below each --max-request
            drawn.pop()
        kind = chance.randrange(8)
        if kind == 0:
            connection.pipeline(generator.words(["WATCH", "{key}", "{key}*"]))
        elif kind < 3:
            connection.transaction(*drawn)
        else:
            connection.pipeline(*(words for words in drawn if words[0] not in STATELESS | BLOCKING))
    for connection in connections:
        connection.client.call("UNWATCH")
        connection.client.call("SELECT", 0)


def reach_the_errors(connection):
    for command in split(RARE_COMMANDS):
        connection.transaction(command)
    for script in lines(SCRIPTS):
        connection.write("EVAL", script, 0)
    for shebang in SHEBANGS:
        for command in ("EVAL", "EVAL_RO"):
            connection.write(command, shebang + "\nreturn redis.call('set', 'a', 1)", 0)
    endless = ["EVAL", lines(SCRIPTS)[-1], 0]
    connection.transaction(["EVAL", "return 1", 0], endless, endless, ["GET", "turns"])
    connection.write("EVAL", "return {" + "1," * 1500 + "}", 0)


def find_price(connection, body, *before):
    """Pads the script until it just passes its limit, so that any other price changes a reply.

    Each turn of the padding costs 1. Their number comes as a key's deadline: a string in ARGV
    would change the price by its hash. The commands `before` precede each run.
    """
    script = (f"for i = {FUTURE}, redis.call('expiretime', 'padding') do end "
              "local s, t = ('a'):rep(700), {3, 1, 2, 9, 8, 7, 5} "
              f"local function run() {body} end return {{run(), tostring({{}})}}")
    sha = connection.write("SCRIPT", "LOAD", script)
    fits, passes = -1, PRICE_LIMIT
    while fits + 1 < passes:
        turns = (fits + passes) // 2
        replies = connection.pipeline(*before, ["SET", "padding", "", "EXAT", FUTURE + turns],
                                      ["EVALSHA", sha, 0])
        if "--script-instructions" in str(replies[-1]):
            passes = turns
        else:
            fits = turns
    assert fits >= 0, f"it passes the limit without padding: {body}"


def set_events(connection, letters):
    assert connection.write("CONFIG", "SET", "notify-keyspace-events", letters) == "OK"


def find_prices_of_commands(connection):
    connection.transaction(["FLUSHALL"], ["SELECT", 9], *SAMPLES, ["SELECT", 0])
    script = ("local c = redis.call c('flushdb') c('select', 2) c('flushdb') c('select', 9) "
              f"for k in ('{SAMPLE_KEYS}'):gmatch('.') do c('copy', k, k, 'db', 0) end")
    renew = ["EVALSHA", connection.write("SCRIPT", "LOAD", script), 0]
    for words in split(ON_SAMPLES):
        find_price(connection, f"redis.call({', '.join(map(repr, words))})", renew)
    set_events(connection, "KEAn")
    find_price(connection, "redis.call('rpush', s, 1) redis.call('lpop', s)")
    for words in split(ON_SAMPLES):
        connection.transaction(renew, words)


def find_prices_of_kept_scripts(connection):
    """No price depends on how many scripts the cache has, or on their size."""
    find_price(connection, "")
    connection.write("SCRIPT", "FLUSH")
    for first in range(0, 1023, 93):
        connection.pipeline(*(["EVAL", f"--{first + i}", 0] for i in range(93)))
    find_price(connection, "")
    connection.write("SCRIPT", "LOAD", "-- one too many")
    find_price(connection, "")
    connection.write("SCRIPT", "FLUSH")
    find_price(connection, "local a = s" + " or s" * 200)


def under_version_1(first, _):
    """Leaves keys and scripts for the later versions."""
    first.pipeline(["SET", "a", 1, "EX", 99999], ["MSET", "b", 2, "c", 3], ["DEL", "c"])
    for script in lines(SCRIPTS)[:-1]:
        first.write("EVAL", script, 0)
    first.write("SCRIPT", "LOAD", " " * (2 << 20))


def under_version_2(first, _):
    first.transaction(["SELECT", 7], ["FLUSHDB"], *SAMPLES, ["SADD", "i", 10, 9, -1])


def under_version_3(first, _):
    first.pipeline(["EVAL", "redis.call('incr', 'half') redis.call('sort', 'l')", 0],
                   ["GET", "half"])


def with_few_instructions(*connections):
    first = connections[0]
    first.pipeline(["PING"], ["ECHO", "a"], ["RAFT", "HELP"], ["MGET", "a", "b"], ["TTL", "a"])
    first.transaction(["SELECT", 7], *version_3.LOOK, ["SMEMBERS", "i"], ["SELECT", 0])
    reach_the_errors(first)
    find_prices_of_kept_scripts(first)
    draw_commands(connections, seed=1, steps=500)
    reach_the_errors(connections[1])
    first.pipeline(["FLUSHALL"], ["MSET", *range(40)])
    for body in lines(PRICED):
        find_price(first, body)
    find_prices_of_commands(first)
    version_3.use_its_commands(first)
    find_price(first, "redis.call('pfadd', 'dense', 1, 2) redis.call('pfcount', 'dense')")
    find_price(first, "redis.pcall('sort', 'l') pcall(redis.call, 'hexpire') pcall(cjson.new)")
    user = users.log_in(first, "resetkeys", "~n", "~p*", "~*ab", "-time")
    for body in ("redis.call('get', s .. 'b')", "redis.pcall('get', s) redis.pcall('time')",
                 "redis.acl_check_cmd('get', s)", "redis.call('get', s)"):
        find_price(user, body)


def with_each_family(*connections):
    for seed, family in enumerate(DRAWN, start=10):
        set_events(connections[0], "KEAn")
        draw_commands(connections, seed, max(100, 6 * len(split(family.commands))), family)
    for letter in "g$lshztn":
        set_events(connections[0], "E" + letter)
        connections[0].transaction(["DEL", *SAMPLE_KEYS], *SAMPLES)
    set_events(connections[0], "")
    for script in lines(SCRIPTS)[:-1]:
        connections[0].write("EVAL", script, 0)


def await_info(connection, section, field, value):
    until(lambda: connection.server.info(section)[field] == str(value), f"{field}:{value}")


def stall_a_pop(connection, push, pop):
    """Returns a client whose pop stays parked, since its TCP cannot take all of the reply."""
    client = connection.server.client()
    client.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
    client.call("SELECT", 3)
    connection.write("EVAL", f"redis.call('select', 3) redis.call({push}, ('x'):rep(2^20))", 0)
    client.send(pop.encode() + b"\r\n")
    await_info(connection, "memory", "parked_pops", 1)
    return client


def with_waiting_clients(*connections):
    first = connections[0]
    first.write("FLUSHALL")
    set_events(first, "KA")
    for redelivery in ("no", "yes"):
        first.write("CONFIG", "SET", "redelivery", redelivery)
        for waiter, pusher in (connections, connections[::-1]):
            for pop, push in map(split, lines(WAKINGS)):
                waiter.send([pop])
                await_info(first, "clients", "blocked_clients", 1)
                pusher.write(*push)
                if redelivery == "yes" and "taken" not in pop:
                    waiter.client.read()  # the reply to a member's own command
                else:
                    waiter.record_reply()
                pusher.write("DEL", "w")
    await_info(first, "memory", "parked_pops", 0)
    for push, pop, meanwhile in [("'rpush', 'l', 'a', 'b'", "BLMPOP 0 1 l RIGHT COUNT 2", "LLEN l"),
                                 ("'zadd', 'z', 1.5", "BZPOPMIN z 0", "ZADD z 2 a"),
                                 ("'rpush', 'lost'", "BLPOP lost 0", "SET lost a")]:
        with stall_a_pop(first, push, pop):
            first.transaction(["SELECT", 3], meanwhile.split(), ["SELECT", 0])
        await_info(first, "memory", "parked_pops", 0)
    first.transaction(["SELECT", 3], *split("LRANGE l 0 1 | LLEN l | ZCOUNT z 1.5 1.5 | GET lost"))


def while_the_time_is_ahead(first, _):
    first.transaction(["FLUSHALL"], ["SELECT", 5], *SAMPLES, ["EXPIRE", "h", 9999],
                      ["HEXPIRE", "h", 999, "FIELDS", 1, "m1"],
                      ["XADD", "x", "*", "f", "v"], ["XGROUP", "CREATECONSUMER", "x", "g", "d"])


def set_the_time_back(first, _):
    look = split("TIME | PTTL h | XINFO STREAM x FULL | XINFO CONSUMERS x g | XADD x * f v |"
                 "HPTTL h FIELDS 1 m1")
    first.client.call("SELECT", 5)
    before = first.pipeline(*look)
    first.client.call("RAFT", "SETTIME")
    after = first.pipeline(*look, ["XAUTOCLAIM", "x", "g", "d", 1, 0])
    assert int(after[0][0]) < int(before[0][0]), "the time was not set back"
    first.write("FLUSHALL")


def with_little_room(*connections):
    first = connections[0]
    first.pipeline(["FLUSHALL"], ["SCRIPT", "FLUSH"])
    draw_commands(connections, seed=2, steps=400)
    # Only the lengths of the errors decide where these are cut, and which reply passes the limit.
    for length in range(1, 130, 4):
        failing = [["EXPIRE", "a", 1, "x" * length], ["RENAME", "missing", "a"], ["INCR", "n"]]
        first.pipeline(*failing * 20)
        first.transaction(["EVAL", "return ('x'):rep(6130)", 0],
                          *[["EXPIRE", "a", 1, "x" * length]] * 15, ["MGET", *["n"] * 20])
    first.pipeline(["FLUSHALL"], ["SCRIPT", "FLUSH"])
    reach_the_errors(first)
    first.write("MSET", *range(200))
    first.pipeline(*(["SETRANGE", key, 3000, "x"] for key in "abc"), ["GET", "a"])
    reach_the_errors_of_full_memory(first)
    first.pipeline(["FLUSHALL"], ["SCRIPT", "FLUSH"])
    take_too_long_replies(first)
    work_in_full_memory(first)
    first.write("FLUSHALL")


def take_too_long_replies(connection):
    for add, takes in [("RPUSH k", "LPOP k | LMPOP 1 k LEFT | RPOPLPUSH k o | LRANGE k 0 0"),
                       ("SADD k", "SPOP k | SPOP k 2"), ("ZADD k 1", "ZPOPMIN k | ZMPOP 1 k MAX"),
                       ("XADD k 1 f", "XGROUP CREATE k g 0 | XREADGROUP GROUP g c STREAMS k > |"
                                      "XCLAIM k g c 0 1 FORCE | XPENDING k g")]:
        connection.write(*add.split(), "x" * 2100)
        connection.write("SETRANGE", "pad", 499, "x")
        # A single value always fits into a reply, so an earlier command takes most of the room.
        connection.transaction(["MGET", *["pad"] * 3], *split(takes))
        connection.pipeline(*split(takes), ["DEL", "k", "pad"])


def work_in_full_memory(connection):
    """Each command meets full memory. Then a worker goes on up to its own, higher limit."""
    fill = "".join(f"c({','.join(map(repr, words))})" for words in SAMPLES[1:])
    sha = connection.write("SCRIPT", "LOAD", f"local c = redis.call {fill}")
    for words in split(ON_SAMPLES):
        assert connection.pipeline(["FLUSHALL"], ["EVALSHA", sha, 0], words)[1] is None
    connection.write("EVALSHA", sha, 0)
    for name in ["c" * 257, *(f"{i:256}" for i in range(40))]:
        connection.write("XREADGROUP", "GROUP", "g", name, "COUNT", 1, "STREAMS", "x", ">")
    connection.pipeline(*(["RPOPLPUSH", "l", i] for i in range(9)), ["SMOVE", "s", "o", "m10"])


def reach_the_errors_of_full_memory(connection):
    connection.transaction(["DEL", "x"], ["SET", "x", 1])
    connection.write("SCRIPT", "LOAD", "return 'new'")
    for shebang in SHEBANGS[:3]:
        connection.write("EVAL", shebang + "\nreturn redis.call('set', 'x', 1)", 0)
    connection.write("EVAL", "redis.call('del', 'x') for i = 1, 99 do "
                             "redis.call('setrange', i, 3000, 'x') end", 0)


def pass_the_budgets(connection, crowd_an_entry):
    connection.pipeline(["SETRANGE", "large", 99999, "x"], *[["GET", "large"], ["INCR", "n"]] * 7)
    connection.pipeline(*[["EVAL", "for i = 1, 900 do string.format('%d', i) end", 0]] * 5)
    connection.write("EVAL", "while true do redis.call('incr', 'turns') "
                             "string.format('', 1e30, 1e30, 1e30, 1e30) end", 0)
    connection.pipeline(["GET", "turns"])
    # A SCAN is charged for the length of each key, although TYPE spares it all matching.
    connection.write("EVAL", "redis.call('set', ('a'):rep(1e6), 1)", 0)
    scan = ["SCAN", 0, "COUNT", 1000, "TYPE", "list"]
    connection.pipeline(*[scan, ["INCR", "n"]] * 5)
    connection.transaction(*SAMPLES, *[scan] * 130, ["COPY", "large", "copy"], ["INCR", "n"],
                           *split(ON_SAMPLES)[:-1])
    connection.write("XREADGROUP", "GROUP", "g", "c" * 2**20, "STREAMS", *"x" * 64, *">" * 64)
    crowd_an_entry([scan, scan])
    connection.pipeline(["KEYS", "*" + "a" * 200 + "b"])
    connection.write("FLUSHALL")


def leave_a_state(*connections):
    """Keys expire in great numbers. The end has all that a snapshot can hold."""
    fill = "for i = 1, 1100 do redis.call('set', i, i, 'px', ARGV[1]) end"
    first = connections[0]
    first.pipeline(["EVAL", fill, 0, 100000], ["FLUSHALL"], ["EVAL", fill, 0, 30])
    for _ in range(20):
        first.pipeline(["DBSIZE"], ["RANDOMKEY"], ["PTTL", 7], ["SCAN", 0, "COUNT", 3])
        time.sleep(0.005)
    draw_commands(connections, seed=3, steps=100)
    first.pipeline(*(["SET", f"key {i}", "v" * i, "EX", 1000 * i] for i in range(1, 30)),
                   ["SETRANGE", "blocks", 5000, "x"])
    first.transaction(["SELECT", 15], ["FLUSHDB"], *SAMPLES, ["EXPIRE", "z", 99999],
                      ["RPUSH", "long", *range(900)])
    version_5.drop_a_script(first)
    version_4.leave_a_state(first)
    version_6.leave_a_state(first)
    users.leave_a_state(first)
    stall_a_pop(first, "'rpush', 'jobs'", "BLPOP jobs 0")


# The server's flags, and what its two clients then do.
PHASES = [
    (["--max-version", 1], under_version_1),
    (["--max-version", 2], under_version_2),
    (["--max-version", 3], under_version_3),
    (["--max-version", 4], version_5.under_version_4),
    (["--max-version", 5], version_6.call_unknown_commands),
    ([], version_5.with_keys_of_version_4),
    (["--script-instructions", PRICE_LIMIT], with_few_instructions),
    ([], with_each_family),
    (["--max-request", "4KiB", "--max-reply", "2KiB", "--max-memory", "5KiB",
      "--script-memory", "64KiB", "--script-instructions", 20000], with_little_room),
    ([], with_waiting_clients),
    (["--script-instructions", 10**6], version_3.with_a_large_heap),
    ([], version_4.with_a_cache),
    (["--max-request", "4KiB", "--max-reply", "2KiB", "--max-memory", "20KiB"],
     version_5.with_small_limits),
    ([], version_5.with_scripts),
    ([], users.with_users),
    ([], version_6.with_its_commands),
    ([], version_3.with_a_full_disk),
    ([], users.with_a_full_disk),
]
