"""The commands for keys of any type, for transactions and for databases."""

from .dialogues import iterate
from .generator import Family

KEYS = Family(
    "key", ["{any-key}"],
    words={
        # With GT or LT, two equal times from now would compare the clocks.
        "presence": ["NX", "XX", "xx", "other"],
        "comparison": ["GT", "lt", "{presence}"],
        "copy-option": ["REPLACE", "REPLACE", ["DB", "{index}"], "DB"],
        "type": [["TYPE", each] for each in ("String", "list", "hash", "set", "zset", "stream")],
        "samples": [["SAMPLES", "{count}"]],
    },
    commands="""
        DEL {key} {key}? | UNLINK {key} | EXISTS {key} {key}* | TYPE {key} | TOUCH {key} {key}*
        KEYS {pattern} | SCAN 0 COUNT 1000 {scan-option}* {type}? | SCAN x | RANDOMKEY | DBSIZE
        RENAME {key} {key} | RENAMENX {key} {key} | COPY {key} {key} {copy-option}* | PERSIST {key}
        EXPIRE {key} {seconds} {presence}* | PEXPIRE {key} {millis} {presence}* | TTL {key}
        EXPIREAT {key} {at} {comparison}* | PEXPIREAT {key} {at-millis} {comparison}* | PTTL {key}
        EXPIRETIME {key} | PEXPIRETIME {key} | OBJECT ENCODING {key} | OBJECT REFCOUNT {key}
        MEMORY USAGE {key} {samples}? | PING | ECHO {value} | NOSUCH {pair} | TIME
        WATCH {key} {key}* | UNWATCH | MULTI | EXEC | DISCARD
    """,
    dialogues={iterate: "SCAN 0 COUNT 2 {type}? | SCAN 0 {scan-count}"})

DATABASES = Family(
    "database", ["{any-key}"],
    words={
        "index": [*[0, 0, 0, 1, 1, 15] * 3, 16, -1, 2**31, "{no-number}"],
        "flush-option": ["SYNC", "async", "x"],
        "flush": ["FLUSHDB", "FLUSHDB", "FLUSHALL"],
    },
    commands="""
        SELECT {index} | SELECT {index} | MOVE {key} {index} | MOVE {key} {index} | DBSIZE
        SWAPDB {index} {index} | COPY {key} {key} DB {index} {copy-option}? | KEYS * | PTTL {key}
        {flush} {flush-option}* | SET {key} {value} | RPUSH {key} {value} | WATCH {key}
        EXPIRE {key} {seconds} | EVAL {selecting-script} 1 {key} {index} | SET {pair} EX {seconds}
    """)
