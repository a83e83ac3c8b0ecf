"""The commands of a recorded log for what version 5 of the store adds, except for its users."""

import bisect

from server.agreement.generator import split
from server.store_log.version_4 import UNSUPPORTED, configure, sha_of


def fill(connection, database, count, *options):
    """Adds keys of about 1 KB, and returns the last reply."""
    connection.client.call("SELECT", database)
    name = connection.write("INCRBY", "n", 1)
    replies = [connection.write("SET", f"{name}.{i}", "v" * 1000, *options) for i in range(count)]
    connection.client.call("SELECT", 0)
    return replies[-1]


def list_the_cache(connection):
    connection.transaction(*split("SELECT 10 | KEYS * | SELECT 11 | KEYS * | SELECT 0"))


def under_version_4(first, _):
    """Leaves keys whose ages do not compare."""
    fill(first, 10, 60)
    fill(first, 11, 20)
    first.write("EVAL", "redis.call('incr', 'half') return type(redis.pcall('sort', 'l'))", 0)


def with_keys_of_version_4(first, _):
    configure(first, "maxmemory 80kb maxmemory-policy allkeys-lru maxmemory-databases 10,11")
    for database in (11, 11, 10, 11, 10, 10):
        fill(first, database, 25)
        list_the_cache(first)
    configure(first, "maxmemory default maxmemory-policy noeviction")


def spare_other_databases(connection):
    """Keys that cannot be evicted fill the cache, and then come by SWAPDB beyond the bound."""
    configure(connection, "maxmemory 20kb maxmemory-policy volatile-lru "
                          "maxmemory-databases 10,11,12,13")
    assert fill(connection, 10, 30, "EX", 9999) == "OK"
    assert "OOM" in fill(connection, 10, 30)
    assert fill(connection, 1, 10) == "OK"
    for database in (11, 12, 13):
        assert "OOM" in fill(connection, 1, 25)
        connection.write("SWAPDB", 1, database)
    assert "OOM" in fill(connection, 1, 1)
    list_the_cache(connection)
    connection.write("FLUSHALL")
    configure(connection, "maxmemory default maxmemory-policy noeviction")


def fill_replies(connection):
    """Finds the exact room beside the largest value, and beside short and long errors."""
    def passes(size, commands):
        connection.write("SET", "pad", "x" * size)
        connection.queue(*commands, ["MGET", "pad", "pad", "pad"])
        return "--max-reply" in str(connection.write("EXEC"))

    connection.write("SET", "large", "x" * 3500)
    assert connection.pipeline(*[["GET", "large"]] * 2) == ["x" * 3500] * 2
    assert "--max-reply" in connection.pipeline(["MGET", "large", "large"])[0]
    for commands in ([["GET", "large"]], [["INCR", "large"]] * 9,
                     [["XPENDING", "x" * 400, "g" * 400]]):
        assert 0 < bisect.bisect(range(1000), False, key=lambda n: passes(n, commands)) < 1000
    for size in (8191, 8192, 8193, 10000, 11000):
        connection.write("EVAL", f"return ('x'):rep({size})", 0)
    connection.write("SET", "pad", "x" * 650)
    connection.pipeline(*[["PTTL", "pad"]] * 9, ["MGET", "pad", "pad", "pad"])


def with_small_limits(first, _):
    first.write("FLUSHALL")
    spare_other_databases(first)
    fill_replies(first)
    first.write("FLUSHALL")


def catch_unsupported_calls(connection):
    for call in (*UNSUPPORTED, "redis.call('json.get', 'a')", "redis.call('acl', 'whoami')"):
        caught = f"redis.call('incr', 'half') local ok, e = pcall(function() return {call} end) "
        for end in ("return {ok, type(e)}", "return e", "error(e)", "error('other')"):
            connection.pipeline(["EVAL", caught + end, 0], ["GET", "half"])
            connection.transaction(["INCR", "half"], ["EVAL", caught + end, 0])


def keep_scripts_while_there_is_room(connection):
    def cached(scripts):
        return connection.pipeline(["SCRIPT", "EXISTS", *map(sha_of, scripts)])[0]

    small = [f"--{i}" for i in range(10_200)]
    for start in range(0, len(small), 200):
        connection.pipeline(*(["SCRIPT", "LOAD", each] for each in small[start:start + 200]))
    large = [" " * ((6 << 20) + i) for i in range(3)]
    for each in large:
        connection.write("SCRIPT", "LOAD", each)
    assert cached(small[:1] + large) == [1] * 4
    configure(connection, "maxmemory 20mb")
    assert set(cached(small[::34])) == {0, 1}
    connection.write("SETRANGE", "large", 5 << 20, "x")
    assert cached(large) == [0, 1, 1]
    connection.pipeline(["FLUSHALL"], ["SCRIPT", "FLUSH"])
    configure(connection, "maxmemory default")
    for each in large[:2]:
        connection.write("EVAL", each, 0)
        connection.write("EVALSHA", sha_of(each), 0)
    connection.transaction(["EVAL", large[2], 0])
    assert cached(large) == [0, 1, 1]
    connection.transaction(["INCR", "half"], ["EVALSHA", sha_of(large[0]), 0])
    connection.pipeline(["GET", "half"], ["SCRIPT", "FLUSH"])


def with_scripts(first, _):
    catch_unsupported_calls(first)
    keep_scripts_while_there_is_room(first)


def drop_a_script(connection):
    """The snapshot notes that a script was dropped."""
    scripts = [" " * ((8 << 20) + i) for i in range(2)]
    for each in scripts:
        connection.write("EVAL", each, 0)
    assert connection.pipeline(["SCRIPT", "EXISTS", *map(sha_of, scripts)]) == [[0, 1]]
