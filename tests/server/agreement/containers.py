"""The commands for lists, hashes, sets and sorted sets."""

from .dialogues import iterate, wake
from .generator import LEAST, MOST, Family, many


def some_member(generator):
    """One of those that growth adds."""
    return f"m{generator.random.randrange(max(generator.size, 9))}"


def some_keys(name):
    """For a table of words: a number of keys, and those. The number may be wrong."""
    return [*[[1, name], [2, name, name], [3, name, name, name]] * 4, ["{count}", name]]


LISTS = Family(
    "list", ["l1", "l2"],
    words={
        "element": ["a", "a", "b", "b", "c", "m1", some_member, "{value}"],
        "many-elements": [many(lambda i: "a" if i % 9 == 0 else f"m{i}")],
        "end": [*["LEFT", "right"] * 8, "up"],
        "side": [*["BEFORE", "after"] * 5, "at"],
        "lists": some_keys("{list}"),
        "with-count": [["COUNT", "{count}"]],
        # Redis overflows when it negates LEAST.
        "matches": [0, 1, 1, 2, 5, -1, -1, -2, -5, MOST, -MOST, "{no-number}"],
        # Redis's LSET looks only at the lowest 32 bits.
        "position": [0, 1, 2, 130, 2**31 - 1, -1, -2, -130, "{no-number}"],
        "sort-option": ["DESC", ["LIMIT", "{count}", "{count}"], ["GET", "#"],
                        ["GET", "*-hash->a"], ["get", "*-string"], ["BY", "nosort"]],
        "lpos-option": [["RANK", "{matches}"], "{with-count}", ["maxlen", "{count}"]],
    },
    commands="""
        LPUSH {list} {element} {element}* | RPUSH {list} {element} {element} {element}*
        LPUSH {list} {element} {element} {element} {element}* | RPUSH {list} a b c a b c
        LPUSHX {list} {element} {element}* | RPUSHX {list} {element} {element}* | LLEN {list}
        LINDEX {list} {matches} | LSET {list} {position} {element} | LRANGE {list} {place} {place}
        LTRIM {list} {place} {place} | LINSERT {list} {side} {element} {element}
        LREM {list} {matches} {element} | LPOS {list} {element} {lpos-option}*
        LPOS {list} a {lpos-option} {lpos-option}* | LPOP {list} {count}? | RPOP {list} {count}?
        LMPOP {lists} {end} {with-count}? | LMOVE {list} {list} {end} {end}
        RPOPLPUSH {list} {list} | BLPOP {list} {list}* {timeout} | BRPOP {list} {list}* {timeout}
        BLMPOP {timeout} {lists} {end} {with-count}? | BRPOPLPUSH {list} {list} {timeout}
        BLMOVE {list} {list} {end} {end} {timeout} | SORT {list} {sort-option}* ALPHA STORE {list}
        SORT {list} {sort-option}* | SORT_RO {list} {sort-option}*
    """,
    newer={(7, 2): f"LPOS {{list}} a RANK {LEAST}"},
    growth="RPUSH l1 {many-elements} | LPUSH l2 {many-elements}",
    dialogues={wake: """
        BLPOP missing awaited 0 ; RPUSH awaited a b | BRPOP awaited 0 ; LPUSH awaited a b
        BLMPOP 0 2 missing awaited RIGHT COUNT 2 ; RPUSH awaited a b c
        BLMOVE awaited {list} LEFT RIGHT 0 ; RPUSH awaited a b
        BRPOPLPUSH awaited {list} 0 ; LPUSH awaited a
    """})

HASHES = Family(
    "hash", ["h1", "h2"],
    words={
        "member": ["a", "b", "c", "", 1, 2, -30, "\0\xff", "n" * 70, some_member, some_member],
        "field": [["{member}", "{value}"]],
        "many-fields": [many(lambda i: [f"m{i}", i])],
        "draws": [0, 1, 2, 5, 200, 5000, MOST, -1, -3, -200, "{no-number}"],
        "withvalues": ["WITHVALUES", "withvalues", "withvalues", "x"],
    },
    commands="""
        HSET {hash} {field} {field}* | HSET {hash} {field} {field}* | HMSET {hash} {field} {field}*
        HSETNX {hash} {field} | HGET {hash} {member} | HMGET {hash} {member} {member}*
        HLEN {hash} | HEXISTS {hash} {member} | HSTRLEN {hash} {member} | HKEYS {hash}
        HDEL {hash} {member} {member}* | HVALS {hash} | HGETALL {hash} | HRANDFIELD {hash} {draws}?
        HINCRBY {hash} {member} {integer} | HINCRBYFLOAT {hash} {member} {float}
        HRANDFIELD {hash} {draws} {withvalues} | HSCAN {hash} 0 COUNT 99999 {scan-option}*
    """,
    newer={(7, 2): f"HRANDFIELD {{hash}} {LEAST}"},
    growth="HSET h1 {many-fields}",
    dialogues={iterate: "HSCAN {hash} 0 {scan-count}"})

SETS = Family(
    "set", ["s1", "s2", "s3"],
    words={
        "many-members": [many(lambda i: f"m{i}")],
        "many-others": [many(lambda i: f"m{2 * i}" if i % 2 else i)],
        "sets": some_keys("{set}"),
        "limit": [["LIMIT", "{count}"]],
    },
    commands="""
        SADD {set} {member} {member}* | SADD {set} {member} {member} {member} {member}*
        SADD {set} 1 2 {integer} | SREM {set} {member} {member}* | SMOVE {set} {set} {member}
        SCARD {set} | SISMEMBER {set} {member} | SMISMEMBER {set} {member} {member}*
        SMEMBERS {set} | SPOP {set} {count}? | SRANDMEMBER {set} {draws}? | SUNION {set} {set}*
        SINTER {set} {set}* | SDIFF {set} {set}* | SINTERCARD {sets} {limit}*
        SUNIONSTORE {set} {set} {set}* | SINTERSTORE s3 {set} {set}* | SDIFFSTORE s3 {set} {set}*
        SSCAN {set} 0 COUNT 99999 {scan-option}*
    """,
    growth="SADD s1 {many-members} | SADD s2 {many-others}",
    dialogues={iterate: "SSCAN {set} 0 {scan-count}"})

SORTED_SETS = Family(
    "zset", ["z1", "z2", "z3"],
    words={
        "score": [*[0, 1, 1, 2, -1, "2.5", "0.1", 50] * 3, "1e17", "-inf", "+inf", "{float}"],
        "scored": [["{score}", "{member}"]],
        "many-scored": [many(lambda i: [i // 3, f"m{i}"])],
        "many-equals": [many(lambda i: [0, f"m{i}"])],
        "zadd-option": ["NX", "xx", "GT", "lt", "CH", "ch", "INCR"],
        "low": ["-inf", "-inf", 0, "(0", 1, "(1", "(-inf", "{score}", "(", "(x"],
        "high": ["+inf", "inf", 1, "(2", "2.5", 50, "(50", "(inf", "{score}"],
        # A range of names has a meaning only if all scores are equal, as they are in `names`.
        "names": [*["names"] * 9, "missing", "never-a-zset"],
        "low-name": ["-", "-", "[a", "(a", "[", "(m1", "+", "a"],
        "high-name": ["+", "+", "[b", "(c", "[m2", "(m5", "-", ""],
        "withscores": ["WITHSCORES"],
        "page": [["LIMIT", offset, "{place}"] for offset in (0, 0, 1, 2, "{place}")],
        "range-option": ["WITHSCORES", "WITHSCORES", "rev", "{page}"],
        "zsets": [*some_keys("{zset}"), [2, "{zset}", "a-set"]],
        "weight": [1, 2, -1, 0, "0.5", "inf", "x"],
        "aggregate": [["AGGREGATE", each] for each in ("SUM", "min", "MAX", "max", "avg")],
        "weighted": [["{zsets}", "{aggregate}?"],
                     [2, "{zset}", "{zset}", "WEIGHTS", "{weight}", "{weight}", "{aggregate}?"]],
        "extreme": [*["MIN", "max"] * 8, "LEFT"],
    },
    commands="""
        ZADD {zset} {scored} {scored}* | ZADD {zset} {scored} {scored} {scored} {scored}*
        ZADD {zset} {zadd-option} {zadd-option}* {scored} {scored}? | ZADD {zset} 1 a 2 b 2 c
        ZADD {zset} {zadd-option} {scored} | ZINCRBY {zset} {scored} | ZCARD {zset}
        ZREM {zset} {member} {member}* | ZSCORE {zset} {member} | ZCOUNT {zset} {low} {high}
        ZMSCORE {zset} {member} {member}* | ZRANK {zset} {member} | ZREVRANK {zset} {member}
        ZRANGE {zset} {place} {place} {range-option}* | ZREVRANGE {zset} 0 {place} {withscores}?
        ZRANGE {zset} {low} {high} BYSCORE {range-option}* | ZADD {names} 0 {member} 0 {member}
        ZRANGE {zset} {high} {low} BYSCORE REV {page}? | ZLEXCOUNT {names} {low-name} {high-name}
        ZRANGE {names} {low-name} {high-name} BYLEX {range-option}*
        ZRANGEBYSCORE {zset} {low} {high} {withscores}? {page}?
        ZREVRANGEBYSCORE {zset} {high} {low} {page}? {withscores}?
        ZRANGEBYLEX {names} {low-name} {high-name} {page}?
        ZREVRANGEBYLEX {names} {high-name} {low-name} {page}?
        ZRANGESTORE z3 {zset} {place} {place} {range-option}?
        ZRANGESTORE z3 {zset} {low} {high} BYSCORE {page}?
        ZRANGESTORE z3 {names} {high-name} {low-name} BYLEX REV {page}?
        ZREMRANGEBYRANK {zset} {place} {place} | ZREMRANGEBYSCORE {zset} {score} {high}
        ZREMRANGEBYLEX {names} {low-name} {high-name} | ZPOPMIN {zset} {count}?
        SET never-a-zset x
        ZPOPMAX {zset} {count}? | ZMPOP {zsets} {extreme} {with-count}?
        BZPOPMIN {zset} {zset}* {timeout} | BZPOPMAX {zset} {zset}* {timeout}
        BZMPOP {timeout} {zsets} {extreme} {with-count}? | ZRANDMEMBER {zset} {draws}?
        ZRANDMEMBER {zset} {draws} WITHSCORES | ZUNION {weighted} {withscores}?
        ZINTER {weighted} {withscores}? | ZDIFF {zsets} {withscores}? | ZINTERCARD {zsets} {limit}*
        ZUNIONSTORE {zset} {weighted} | ZINTERSTORE z3 {weighted} | ZDIFFSTORE z3 {zsets}
        ZSCAN {zset} 0 COUNT 99999 {scan-option}*
    """,
    newer={(7, 2): "ZRANK {zset} {member} WITHSCORE | ZREVRANK {zset} {member} withscore"},
    growth="ZADD z1 {many-scored} | ZADD z2 {many-equals} | ZADD names {many-equals}",
    dialogues={iterate: "ZSCAN {zset} 0 {scan-count}", wake: """
        BZPOPMIN missing awaited 0 ; ZADD awaited 1 a 2 b | BZPOPMAX awaited 0 ; ZADD awaited 1 a
        BZMPOP 0 1 awaited MAX COUNT 2 ; ZADD awaited 1 a 2 b 3 c
    """})
