"""The commands of a recorded log for what version 6 of the store adds."""

import time

from server.agreement.generator import FUTURE, split
from server.store_log import users
from server.store_log.version_4 import configure
from server.store_log.version_5 import fill
from server.support.servers import paused

FIELDS = split(f"""
    HSET h a 1 b 2 c 3 d 4 e 5 | HEXPIRE h 999 FIELDS 2 a none | HEXPIRE h 9999 NX FIELDS 2 a b
    HPEXPIRE h 5000000 XX FIELDS 2 a c | HEXPIRE h 7000 GT FIELDS 3 a b c
    HEXPIRE h 8000 LT FIELDS 3 a b c | HEXPIREAT h {FUTURE} FIELDS 1 d | HPEXPIREAT h 1 FIELDS 1 e
    HINCRBY h a 1 | HINCRBYFLOAT h a 0.5 | HSET h b 9 | HPERSIST h FIELDS 3 b c e
    HGETEX h EX 999 FIELDS 2 b e | HGETEX h PERSIST FIELDS 1 b | HGETEX h PXAT 1 FIELDS 2 c c
    HSETEX h FNX EX 999 FIELDS 2 a 1 f 6 | HSETEX h FXX KEEPTTL FIELDS 1 a 7
    HSETEX h PX 0 FIELDS 1 f 6 | HGETDEL h FIELDS 2 b b | COPY h copy | RENAME copy h
    HEXPIRE h -1 FIELDS 1 a | HEXPIRE h 99999999999 FIELDS 1 a | HEXPIRE h 1 FIELDS 0 a
    HEXPIRE h 1 FIELDS 2 a | HEXPIRE h 1 NX XX FIELDS 1 a | HTTL h FIELDS 0 a | HTTL n FIELDS 1 a
    HSETEX h FNX FXX FIELDS 1 a 1 | HGETEX h EX 1 PERSIST FIELDS 1 a | HGETEX h NX FIELDS 1 a
""")
LOOK = split("""
    HPTTL h FIELDS 5 a b c d e | HLEN h | HGETALL h | HRANDFIELD h -3 | HSCAN h 0 NOVALUES
    MEMORY USAGE h | OBJECT ENCODING h | DBSIZE
""")
SORTS = split("""
    SADD s 10 9 2 | MSET w10 1 w9 1e999 | HSET h2 f -1 | SORT s | SORT s ALPHA | SORT s BY nosort
    SORT s BY w* | SORT s BY w* ALPHA DESC | SORT s BY h*->f GET # GET w* STORE o | LRANGE o 0 -1
    SORT s LIMIT 9 1 STORE o | SORT_RO s STORE o | SORT s LIMIT a 1 | SORT s BY | SORT w10
""")


def call_unknown_commands(first, _):
    for call in ("'sort', 'none'", "'hexpire'", "'unheard.of'"):
        first.pipeline(["EVAL", f"redis.call('incr', 'half') redis.call({call})", 0],
                       ["GET", "half"])


def let_fields_expire(connection, *commands):
    """More expire at once than one entry frees. The commands come while the rest is there."""
    script = ("for i = 1, 8000 do redis.call('hsetex', KEYS[i % 2 + 1], 'px', 500, 'fields', 1, "
              "i, i) end")
    connection.pipeline(["EVAL", script, 2, "h", "short"], ["WATCH", "h"])
    commands = [["INCR", "n"], *commands, ["EXISTS", "short"], *LOOK, ["INCR", "n"]]
    with paused(connection.server):
        time.sleep(0.6)
        connection.send(commands)
    for _ in commands:
        connection.record_reply()
    connection.transaction(*LOOK)


def with_its_commands(*connections):
    first = connections[0]
    call_unknown_commands(*connections)
    configure(first, "notify-keyspace-events KEA")
    for connection in connections:
        connection.write("FLUSHALL")
        for words in FIELDS:
            connection.pipeline(words, *LOOK)
        connection.pipeline(["EVAL", "redis.call('hpersist', 'h', 'fields', 1, 'a') "
                                     "redis.call('unheard.of')", 0], *LOOK, *SORTS)
        let_fields_expire(connection)
    first.write("EVAL", "return {tostring(os.clock()), redis.REDIS_VERSION}", 0)
    configure(first, "maxmemory 3mb maxmemory-policy allkeys-lru maxmemory-databases 0")
    let_fields_expire(first, ["MEMORY", "USAGE", "h"], ["SETRANGE", "large", 3_000_000, "x"])
    configure(first, "maxmemory 20kb")
    fill(first, 0, 30)
    first.pipeline(["KEYS", "*"], ["FLUSHALL"])
    configure(first, "maxmemory default maxmemory-policy noeviction")
    user = users.log_in(first, "-unheard.of", "resetkeys", "~[nso]", "~h*")
    user.pipeline(*SORTS)
    for letters in ("KEAn", "K"):
        user.write("CONFIG", "SET", "notify-keyspace-events", letters)


def leave_a_state(admin):
    """The snapshot gets deadlines of fields, a rule for an absent command, and a logout."""
    admin.write("HSETEX", "fields", "EX", 99999, "FIELDS", 2, "a", 1, "b", 2)
    users.set_user(admin, "killed", *users.ALL, "-unheard.of")
    assert admin.client.call("CLIENT", "KILL", "USER", "killed") == 0
