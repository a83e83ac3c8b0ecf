"""The tables of commands and scripts for workloads.py."""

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
    XINFO HELP | XGROUP HELP | OBJECT HELP | MEMORY HELP | PUBSUB HELP | SLOWLOG HELP
    SENTINEL HELP | SELECT 16 | SELECT 0 | MOVE a 0 | SWAPDB x 0 | SWAPDB 0 x | DEL l h s z x
    CONFIG SET redelivery x | CONFIG SET redelivery no redelivery no | CONFIG SET redelivery no x
    CONFIG SET notify-keyspace-events m | CONFIG SET notify-keyspace-events ? | RPUSH l a
    LSET l 5 a | LPOS l a RANK 0 | LPOS l a COUNT -1 | LPOS l a MAXLEN -1 | LMPOP 0 l LEFT
    BLPOP l 1e300 | HSET h a x b 9223372036854775807 | HINCRBY h a 1 | HINCRBY h b 1
    HINCRBYFLOAT h a 1 | HINCRBYFLOAT h b inf | SADD s a | SRANDMEMBER s -976563 | SINTERCARD 2 s
    ZADD z inf a | ZINCRBY z -inf a | ZADD z NX XX 1 a | ZADD z GT LT 1 a | ZADD z INCR 1 a 2 b
    ZUNION 0 z | ZUNION 1 z WEIGHTS x | ZRANGE z - + BYLEX WITHSCORES | BITOP NOT a b c
    XADD x 0-0 f v | XADD x 5 f v | XADD x 5 f v | XSETID x 1 | XSETID x 6 ENTRIESADDED 0
    XSETID x 6 ENTRIESADDED -1 | XSETID x 6 MAXDELETEDID 7 | XGROUP CREATE x g 0 | XINFO STREAM x y
    XCLAIM x g c 0 5 IDLE x | XCLAIM x g c 0 5 other | XAUTOCLAIM x g c 0 0 COUNT 0
    XREAD STREAMS x > | XREAD STREAMS x y 0 | XREAD GROUP g c STREAMS x 0 | XTRIM x LIMIT 1
    XREADGROUP COUNT 1 NOACK STREAMS x 0 | XTRIM x MAXLEN ~ 1 LIMIT -1 | XRANGE x - (0-0
    XREAD BLOCK 9223372036854775807 STREAMS x 0 | BLPOP l 9223372036854770 | XTRIM x LIMIT 0
    XADD x 18446744073709551615-18446744073709551615 f v | XADD x * f v | DEL l h s z x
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
return redis.pcall('xread', 'block', 0, 'streams', 'x', 0)
return {redis.pcall('config', 'set', 'redelivery', 'no'), redis.pcall('pubsub', 'numpat')}
return {redis.pcall('', 'release', 'x'), redis.pcall('subscribe', 'a')}
return redis.pcall('xreadgroup', 'group', 'g', 'c', 'block', 0, 'streams', 'x', 0)
return cmsgpack.pack()
local t = {} t[1] = t return cmsgpack.pack(t, {a = 1, b = 2, c = 3})
return cmsgpack.unpack('\193')
return cmsgpack.unpack(('\145'):rep(1001))
return cmsgpack.unpack_limit('a', -1)
return cmsgpack.unpack_one('a', 5)
return struct.pack('c5', 'a')
return struct.unpack('b', 'a', 0)
return struct.unpack('s', 'a')
return struct.size('i99999999999')
return struct.size('s')
return struct.size('c0')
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
local u = {} for i = 1, 6 do u[s:sub(1, 200 + i) .. 'b' .. s:sub(500 + i)] = i end return next(u)
redis.call('del', 'i') redis.call('sadd', 'i', unpack(t)) return redis.call('smembers', 'i')
cmsgpack.pack(t, s, {k = 1.5}, -70000, true)
local p = cmsgpack.pack(t, s, {k = 1.5}) cmsgpack.unpack(p) cmsgpack.unpack_limit(p, 2)
cmsgpack.unpack_one('\1\2', 1) pcall(cmsgpack.unpack, '\193')
struct.unpack('>i3 d s c5', struct.pack('>i3 d s c5', 7, 1.5, s, s)) struct.size('!8 b d')
"""

# A value of each type. `a` is a string, and `x` has entries that are pending and some that are not.
SAMPLES = [
    ["SET", "a", "\0" * 900 + "v"],
    ["RPUSH", "l", *(f"m{i % 8}" for i in range(24))],
    ["HSET", "h", *(word for i in range(24) for word in (f"m{i}", i))],
    ["SADD", "s", *(f"m{i}" for i in range(10, 34))],
    ["SADD", "t", *(f"m{i}" for i in range(20, 36))],
    ["ZADD", "z", *(word for i in range(10, 34) for word in (i, f"m{i}"))],
    *(["XADD", "x", i, "f", "v"] for i in range(1, 25)),
    ["XGROUP", "CREATE", "x", "g", 0],
    ["XREADGROUP", "GROUP", "g", "c", "COUNT", 14, "STREAMS", "x", ">"],
]
SAMPLE_KEYS = "alhstzx"

# Each runs on fresh samples. The recording finds its exact price in a script.
ON_SAMPLES = """
    SETBIT a 20000 1 | GETBIT a 1 | BITCOUNT a | BITPOS a 1 | BITOP XOR o a a | INCRBYFLOAT o 1e-400
    BITFIELD a SET u8 20000 1 GET u8 0 | BITFIELD_RO a GET u8 0 | INCRBYFLOAT o 1e300
    LPUSH l a b | RPUSH l a | LPUSHX l a | RPUSHX l a | LPOP l 9 | RPOP l | LMPOP 2 o l LEFT COUNT 9
    LMOVE l o LEFT LEFT | RPOPLPUSH l l | LLEN l | LINDEX l 5 | LRANGE l 0 -1 | LPOS l m7 COUNT 0
    LSET l 3 a | LINSERT l AFTER m7 a | LREM l 0 m1 | LTRIM l 5 9 | BLPOP o l 0 | BRPOP l 0
    BLMPOP 0 1 l RIGHT COUNT 3 | BLMOVE l o LEFT RIGHT 0 | BRPOPLPUSH l o 0
    HSET h a 1 b 2 | HMSET h a 1 | HSETNX h a 1 | HGET h m1 | HMGET h m1 a | HGETALL h | HKEYS h
    HVALS h | HLEN h | HEXISTS h a | HSTRLEN h m1 | HDEL h m1 m2 | HINCRBY h m1 1
    HINCRBYFLOAT h m1 1e300 | HRANDFIELD h 30 | HSCAN h 0 COUNT 99 MATCH *1*
    SADD s a b | SREM s m10 | SMOVE s t m10 | SPOP s 5 | SCARD s | SISMEMBER s a | SMISMEMBER s a b
    SMEMBERS s | SRANDMEMBER s -5 | SSCAN s 0 | SUNION s t | SINTER s t | SDIFF s t
    SINTERCARD 2 s t | SUNIONSTORE o s t | SINTERSTORE o s t | SDIFFSTORE o t s
    ZADD z 1 a 2 m10 | ZINCRBY z 0.1 m10 | ZREM z m10 | ZCARD z | ZSCORE z m10 | ZMSCORE z m10 a
    ZRANK z m20 | ZREVRANK z m20 | ZCOUNT z 0 20 | ZLEXCOUNT z - + | ZRANGE z 0 -1 WITHSCORES
    ZRANGESTORE o z 0 9 | ZREVRANGE z 0 9 | ZRANGEBYSCORE z 0 20 | ZREVRANGEBYSCORE z 20 0
    ZRANGEBYLEX z - + | ZREVRANGEBYLEX z + - | ZREMRANGEBYRANK z 0 9 | ZREMRANGEBYSCORE z 0 20
    ZREMRANGEBYLEX z - [m20 | ZPOPMIN z 5 | ZPOPMAX z | ZMPOP 1 z MIN COUNT 5 | BZPOPMIN z 0
    BZPOPMAX z 0 | BZMPOP 0 1 z MAX COUNT 5 | ZRANDMEMBER z 5 | ZSCAN z 0 | ZUNION 2 z t
    ZINTER 2 z t | ZDIFF 2 z t | ZINTERCARD 2 z t | ZUNIONSTORE o 2 z t | ZINTERSTORE o 2 z t
    ZDIFFSTORE o 2 z t | XADD x MAXLEN 5 99 f v | XLEN x | XRANGE x - + | XREVRANGE x + - COUNT 5
    XDEL x 1 2 | XTRIM x MINID 9 | XSETID x 99 | XREAD STREAMS x 9 | XGROUP CREATE x h 0
    XGROUP SETID x g 0 | XGROUP DESTROY x g | XGROUP CREATECONSUMER x g d | XGROUP DELCONSUMER x g c
    XREADGROUP GROUP g d STREAMS x > | XREADGROUP GROUP g c STREAMS x 0 | XACK x g 1 2
    XPENDING x g | XPENDING x g - + 5 | XPENDING x g IDLE 99999999 - + 5 | XCLAIM x g d 0 1 20 FORCE
    XAUTOCLAIM x g d 0 0 COUNT 5 | XINFO STREAM x | XINFO STREAM x FULL COUNT 3 | XINFO GROUPS x
    XINFO CONSUMERS x g | PUBLISH channel message | COPY z o | RENAME a o | MOVE a 2 | SWAPDB 2 3
    HEXPIRE h 999 FIELDS 2 m1 m2 | HPEXPIRE h 999999 FIELDS 1 m3 | HEXPIREAT h 1 FIELDS 1 m4
    HPEXPIREAT h 1 FIELDS 1 m5 | HTTL h FIELDS 1 m1 | HPTTL h FIELDS 1 m1 | HPERSIST h FIELDS 1 m1
    HEXPIRETIME h FIELDS 1 m2 | HPEXPIRETIME h FIELDS 1 m2 | HGETEX h EX 999 FIELDS 1 m6
    HSETEX h EX 999 FIELDS 1 a 1 | HGETDEL h FIELDS 1 m7 | XREAD STREAMS x + | SORT_RO s ALPHA
    SORT l BY *->f GET # STORE o | SORT z BY nosort LIMIT 2 3
    PFADD o a b | PFCOUNT o | PFMERGE o | SPUBLISH channel message
    DEL l h | OBJECT ENCODING h | OBJECT REFCOUNT h | MEMORY USAGE z | FLUSHDB
"""

# A command that waits, and one that wakes it.
WAKINGS = """
    BLPOP missing w 0 | RPUSH w a b
    BRPOP w 0 | RPUSH w a
    BLMPOP 0 1 w RIGHT COUNT 2 | RPUSH w a b c
    BLMOVE w taken LEFT RIGHT 0 | RPUSH w a
    BRPOPLPUSH w taken 0 | RPUSH w a b
    BZPOPMIN w 0 | ZADD w 1.5 a 2 b
    BZPOPMAX w 0 | ZADD w 1 a
    BZMPOP 0 1 w MAX COUNT 2 | ZADD w 1 a 2 b 3 c
"""
