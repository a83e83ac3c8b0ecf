"""Scripts. Besides, any command of another family may run in one."""

import hashlib

from .generator import Family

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
    "redis.call('hset', 'one', 'f', ARGV[1]) redis.setresp(3) return redis.call('hgetall', 'one')",
]

SELECTING = [
    "redis.call('select', ARGV[1]) return {redis.call('type', KEYS[1]), redis.call('dbsize')}",
    "redis.pcall('select', ARGV[1]) return redis.call('set', KEYS[1], ARGV[1])",
    "redis.call('move', KEYS[1], ARGV[1]) redis.call('select', ARGV[1]) "
    "return redis.call('exists', KEYS[1])",
]

SCRIPTING = Family(
    "scripted", ["a", "b"],
    words={
        "script": SCRIPTS,
        "selecting-script": SELECTING,
        "sha": [hashlib.sha1(each.encode()).hexdigest() for each in SCRIPTS],
    },
    commands="""
        EVAL {script} 1 {scripted} {value} | EVALSHA {sha} 1 {scripted} {value}
        EVAL_RO {script} 1 {scripted} {value} | EVALSHA_RO {sha} 1 {scripted} {value}
        SCRIPT LOAD {script} | SCRIPT EXISTS {sha} | EVAL {script} 1 {scripted} {value}
    """)

# A map has one key, since the order of several may differ.
LUA_VALUES = [
    "nil", "true", "false", "0", "127", "128", "-32", "-33", "255", "256", "-129", "65536",
    "-32769", "2^32", "-2^31 - 1", "2^53", "-2^63", "0.5", "0.1", "1e300", "1/0", "''", "ARGV[1]",
    "('x'):rep(31)", "('x'):rep(32)", "('x'):rep(70000)", "{}", "{1, {2, {ARGV[1]}}}", "{k = {1}}",
    "{[2] = 1}", "{('x'):rep(16):byte(1, -1)}", "type", "1, 'two', {3}",
]
FORMATS = ["b", "B", "<h", ">H", ">i3", "<I4", "l", ">L", "T", "i8", "f", ">d", "!4 b i", "bxh",
           "!8 b d", "s", "c2", "Bc0", "c0", "i33", "!3", "?", ""]

LIBRARIES = Family(
    "library", ["a"],
    words={
        "packing": [form % each for each in LUA_VALUES for form in (
            "return cmsgpack.pack(%s)", "return {cmsgpack.unpack(cmsgpack.pack(%s))}")],
        "unpacking": [f"return {{cmsgpack.{call}}}" for call in (
            "unpack(ARGV[1])", "unpack_one(ARGV[1])", "unpack_one(ARGV[1], 1)",
            "unpack_limit(ARGV[1], 2)", "unpack_limit(ARGV[1], 1, 2)")],
        "packed": ["", "\x01\x02\x03", "\x92\x01\xa1a\xc3", "\x93\x01", "\xc1", "\xcd\x01\x02\xc0",
                   "\xd0\xff\xd1\x80\0", "\xca\x40\x20\0\0", "\xdb\xff\xff\xff\xff", "\xd9\x01ab",
                   "\x81\x01\x05", "\xdc\0\x01\x07"],
        "struct": ["return struct.pack(ARGV[1], ARGV[2], ARGV[3])", "return struct.size(ARGV[1])",
                   "return {struct.unpack(ARGV[1], struct.pack(ARGV[1], ARGV[2], ARGV[3]))}",
                   "return {struct.unpack(ARGV[1], '\\2abc\\0\\0\\0\\0\\0', #ARGV[2])}"],
        "format": FORMATS,
        "packable": [0, 1, 2, -1, 255, 256, -70000, 2**32 + 5, "2.5", "abc"],
    },
    commands="""
        EVAL {packing} 0 {value} | EVAL {unpacking} 0 {packed}
        EVAL {struct} 0 {format} {packable} {packable}
    """)
