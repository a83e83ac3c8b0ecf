"""The commands of a recorded log (record_store_log.py). Add to them what a new version brings.

They leave out what may differ between processors, such as the last bit of math.sin.
"""

import time

from agreement.families import FAMILIES, PUBSUB, STRINGS
from agreement.generator import FUTURE, Generator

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

# Between bars: commands with errors or replies that chance seldom draws.
RARE_COMMANDS = """
    PING | PING a | PING a b | SELECT 0 | SELECT 1 | SELECT x | SCRIPT KILL | SCRIPT FLUSH x
    RAFT HELP | SCRIPT HELP | CLIENT HELP | CONFIG HELP | COMMAND HELP | MSET a 1 b | MSETNX a 1 b
    SET a 9223372036854775807 | INCR a | DECRBY a -9223372036854775808 | INCRBYFLOAT a inf
    INCRBYFLOAT a x | SET a v IFDEQ 2d | DELEX a IFEQ | DELEX a XX 1 | SETRANGE a -1 x
    SETRANGE a 99999999 x | EXPIRE a 1 NX XX | EXPIRE a 1 GT LT | EXPIRE a 1 other | SET a v EX 0
    SETEX a 0 v | PSETEX a 0 v | GETEX a EX 0 | EXPIRE a 9223372036854775807 | SCAN x | COPY a a
    COPY a b DB 1 | COPY a b DB 9999999999 | RENAME missing a | EVALSHA x 0 | EVAL a x | EVAL a -1
    EVAL a 1 | EVAL ( 0 | SCRIPT LOAD ( | SCRIPT LOAD #! | EVALSHA_RO x 0
"""

# One on each line. Their replies show the words of errors, and the conversions of values.
SCRIPTS = r"""
return redis.call()
return redis.pcall('get', {})
return redis.pcall('nosuch')
return redis.pcall('setbit', 'bits', 7, 1)
return {redis.pcall('getbit'), redis.pcall('bitcount', 'a'), redis.pcall('raft', 'snapshot')}
return {redis.pcall('get'), redis.pcall('multi'), redis.pcall('info'), redis.pcall('command')}
return {redis.call('raft', 'help'), redis.call('time'), redis.pcall('raft', 'help', 'me')}
return redis.call('set', 'a', ('x'):rep(5000))
return ('x'):rep(3000)
return ('x'):rep(2^30)
return redis.sha1hex()
return {redis.error_reply(), redis.error_reply('-word\n'), redis.status_reply('fine')}
redis.setresp()
redis.setresp(4)
redis.log(1)
redis.log('x', 'y')
redis.log(9, 'y')
redis.set_repl()
redis.set_repl(9)
error({})
error({err = 'MINE own'})
error(7)
return missing
x = 1
rawset(string, 'x', 1)
return unpack({}, 1, 1e6)
return math.random(1, 2, 3)
return math.random(0)
return {math.random(1000), tostring(math.random()), tostring({}), tostring(type)}
local t = {} t[1] = t return t
local t = {} t[1] = t return cjson.encode(t)
return cjson.decode('{')
return ('a'):find('%1')
return ('a'):find('(a')
return ('a'):find('%')
return ('a'):find('[a')
return ('a'):match('a)')
return ('a'):find('%b')
return ('a'):find('%fa')
return ('a'):rep(300):find(('a?'):rep(300))
return ('a'):find(('()'):rep(40))
return ('a'):gsub('a', '%2')
return ('a'):gsub('a', {a = {}})
return ('a'):gsub('a', true)
redis.setresp(3) return {true, false, {double = 0.1}, {big_number = '1'}, {map = {a = 1, b = 2}}}
return {{set = {a = 1, [2] = 1}}, {verbatim_string = {format = 'txt', string = 'v'}}, 1e300}
local all = {} for k in pairs(_G) do all[#all + 1] = k end return all
local all = {} for k in pairs(redis) do all[#all + 1] = k end return all
while true do redis.call('incr', 'turns') end
"""
SHEBANGS = ["#!lua", "#!lua flags=no-writes", "#!lua flags=allow-oom,no-cluster", "#!js",
            "#!lua flags=x", "#!lua name=x"]

# One on each line. The recording finds the exact price of each. `s` is a string, `t` a list.
PRICED = r"""
local a = 1
local a = 2 ^ 3 + '4' * -'5' % 3 for i = '1', '2' do end
local a = s .. 1 .. s, s < s .. 'x'
local a, b, c, d, e, f, g, h, i local f = function(...) return a, b, ... end f(1, 2, 3, 4, 5, 6)
local u = {} for i = 1, 40 do u[i] = i u['k' .. i] = #u end
local u = setmetatable({}, {__index = t, __newindex = {}}) u.x = u[1] or u.y and 1
for k, v in pairs(t) do end for i, v in ipairs(t) do end next(t, 3)
rawset(t, 'k', rawget(t, 1)) rawequal(t, t) select('#', unpack(t)) type(t) assert(s)
tostring(t) tostring(1.5) tonumber(s) getmetatable(s)
pcall(error, s, 40) xpcall(function() return t.x.y end, error)
coroutine.resume(coroutine.create(function() error(s) end)) coroutine.wrap(function() end)()
table.concat(t, s:sub(1, 20)) table.insert(t, 1, 5) table.remove(t, 2) table.insert(t, -3, 5)
table.sort(t) table.sort({s, s .. 'a', s .. 'b'}) table.maxn(t) table.getn(t)
table.foreach(t, rawequal) table.foreachi(t, function() end)
s:upper() s:lower() s:reverse() s:len() s:sub(2) s:byte(1, 9) string.char(65) s:rep(3)
string.format('%s %d %f', s, 1, 1e30)
s:find('b', 1, true) s:find('ab') s:match('^(a-)[b-d]*$')
s:sub(1, 40):gsub('%a', '%0%0') for w in s:sub(1, 20):gmatch('%w') do end
s:sub(1, 9):gsub('.', {a = 1}) s:sub(1, 9):gsub('%f[a]%baa', string.upper)
math.floor(1.5) math.fmod(1e30, 3) math.max(1, 2) math.randomseed(1) math.random(9)
bit.tohex(bit.band(255, '7'), 4)
cjson.encode({t, s, {k = 1.5}, {[5] = 1}}) cjson.encode_max_depth(9)
cjson.decode('[1, {"a": "' .. s .. '"}]')
redis.call('set', 'p', s) redis.call('get', 'p') redis.call('mget', 'p', 'missing', 1.5)
local c = redis.call c('del', 'q') c('setrange', 'q', 9000, 'x') c('copy', 'q', 'r', 'replace')
redis.call('keys', '*x*y') redis.call('scan', 0, 'count', 100) redis.call('randomkey')
redis.call('set', 'p', 'x') for i = 1, 5 do redis.pcall('incr', 'p') end
for i = 1, 5 do redis.pcall('nosuch') pcall(redis.call, 'get') pcall(redis.setresp) end
redis.pcall('setbit', 'bits', 7, 1) redis.pcall('bitcount', 'p') redis.call('raft', 'help')
redis.sha1hex(s) redis.log(1, s) redis.error_reply(s) redis.status_reply(s)
return {s, t, {ok = s}, {err = s}, {map = t}, {double = 1.5}, {big_number = s}}
return redis.pcall('nosuch')
redis.call('nosuch')
error(s)
error({})
"""
PRICE_LIMIT = 12000


def lines(text):
    return text.strip().splitlines()


def draw_commands(connections, seed, steps):
    generator = Generator(seed, FAMILIES, STRINGS.keys)
    chance = generator.random
    for _ in range(steps):
        connection = chance.choice(connections)
        drawn = [generator.command(COMMANDS) for _ in range(chance.choice([1, 3, 6, 12]))]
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


def reach_the_errors(connection):
    for line in lines(RARE_COMMANDS):
        for command in line.split("|"):
            connection.transaction(command.split())
    for script in lines(SCRIPTS):
        connection.write("EVAL", script, 0)
    for shebang in SHEBANGS:
        for command in ("EVAL", "EVAL_RO"):
            connection.write(command, shebang + "\nreturn redis.call('set', 'a', 1)", 0)
    endless = ["EVAL", lines(SCRIPTS)[-1], 0]
    connection.transaction(["EVAL", "return 1", 0], endless, endless, ["GET", "turns"])
    connection.write("EVAL", "return {" + "1," * 1500 + "}", 0)


def find_prices(connection):
    """Pads each script until it just passes its limit, so that any other price changes a reply.

    Each turn of the padding costs 1. Their number comes as a key's deadline: a string in ARGV
    would change the price by its hash.
    """
    for body in lines(PRICED):
        script = (f"for i = {FUTURE}, redis.call('expiretime', 'padding') do end "
                  "local s, t = ('a'):rep(700), {3, 1, 2, 9, 8, 7, 5} "
                  f"local function run() {body} end return {{run(), tostring({{}})}}")
        sha = connection.write("SCRIPT", "LOAD", script)
        fits, passes = -1, PRICE_LIMIT
        while fits + 1 < passes:
            turns = (fits + passes) // 2
            connection.write("SET", "padding", "", "EXAT", FUTURE + turns)
            if "--script-instructions" in str(connection.write("EVALSHA", sha, 0)):
                passes = turns
            else:
                fits = turns
        assert fits >= 0, f"it passes the limit without padding: {body}"


def with_few_instructions(*connections):
    connections[0].pipeline(["PING"], ["ECHO", "a"], ["RAFT", "HELP"])
    draw_commands(connections, seed=1, steps=700)
    for connection in connections:
        connection.client.call("UNWATCH")
        reach_the_errors(connection)
    find_prices(connections[0])


def with_little_room(*connections):
    first = connections[0]
    first.pipeline(["FLUSHALL"], ["SCRIPT", "FLUSH"])
    draw_commands(connections, seed=2, steps=400)
    first.client.call("UNWATCH")
    # Only the lengths of the errors decide where these are cut, and which reply passes the limit.
    for length in range(1, 130, 4):
        failing = [["EXPIRE", "a", 1, "x" * length], ["RENAME", "missing", "a"], ["INCR", "n"]]
        first.pipeline(*failing * 5)
        first.transaction(*[["EXPIRE", "a", 1, "x" * length]] * 15, ["MGET", *["n"] * 20])
    first.pipeline(["FLUSHALL"], ["SCRIPT", "FLUSH"])
    reach_the_errors(first)
    first.write("MSET", *range(200))
    first.pipeline(*(["SETRANGE", key, 3000, "x"] for key in "abc"), ["GET", "a"])
    reach_the_errors_of_full_memory(first)
    first.write("FLUSHALL")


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
    connection.transaction(*[scan] * 130, ["COPY", "large", "copy"], ["INCR", "n"])
    crowd_an_entry([scan, scan])
    connection.pipeline(["KEYS", "*" + "a" * 200 + "b"])
    connection.write("FLUSHALL")


def leave_a_state(*connections):
    """Keys expire in great numbers. The end has keys, deadlines, tombstones and scripts."""
    fill = "for i = 1, 1100 do redis.call('set', i, i, 'px', ARGV[1]) end"
    first = connections[0]
    first.pipeline(["EVAL", fill, 0, 100000], ["FLUSHALL"], ["EVAL", fill, 0, 30])
    for _ in range(20):
        first.pipeline(["DBSIZE"], ["RANDOMKEY"], ["PTTL", 7], ["SCAN", 0, "COUNT", 3])
        time.sleep(0.005)
    draw_commands(connections, seed=3, steps=100)
    first.pipeline(*(["SET", f"key {i}", "v" * i, "EX", 1000 * i] for i in range(1, 30)),
                   ["SETRANGE", "blocks", 5000, "x"])


# The server's flags, and what its two clients then do.
PHASES = [
    (["--script-instructions", PRICE_LIMIT], with_few_instructions),
    (["--max-request", "4KiB", "--max-reply", "2KiB", "--max-memory", "5KiB",
      "--script-memory", "64KiB", "--script-instructions", 20000], with_little_room),
]
