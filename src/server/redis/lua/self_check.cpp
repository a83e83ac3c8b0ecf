#include "redis/lua/self_check.h"

#include <new>

#include "raft/random.h"
#include "redis/lua/lua.h"

namespace raft::redis {
namespace {

// The script uses nothing that may differ between processors, such as math.sin or the sign of a
// NaN.
constexpr std::string_view checkScript = R"(
local parts = {}
local function add(...)
  for i = 1, select('#', ...) do parts[#parts + 1] = tostring((select(i, ...))) end
end
local function fibonacci(n) return n < 2 and n or fibonacci(n - 1) + fibonacci(n - 2) end
add(fibonacci(9), -7 % 3, 2^53, 1 / 3, '0x10' + 1, coroutine.wrap(function(a) return a .. 1 end)(2))
add(string.format('%5.2f|%g|%x|%q', 2.675, 1e20, 255, 'a"b'), ('abc'):upper():reverse())
local mixed = {10, 20, nil, 40, x = 1, yy = 2, [2.5] = 3, [true] = 4, [{}] = 5, [add] = 6}
mixed[('long key '):rep(9)] = 7
for _, value in pairs(mixed) do add(value) end
local sorted = {'b', 'B', 'a', '10', '9'}
table.sort(sorted)
add(#mixed, table.concat(sorted), select(2, pcall(function() return mixed.z.z end)))
add(cjson.encode({1.5, 'a/b', {}, {k = cjson.null}, 2 ^ 53}), #cjson.decode('["\\u00e9", 1e2]')[1])
add(select(2, pcall(cjson.decode, '{')))
add(bit.tohex(bit.bxor(bit.rol(0x12345678, 12), -1)), bit.arshift(-256, 4), bit.tobit(2 ^ 32 + 5))
add({})
return {ok = table.concat(parts, ' ')}
)";
// What release 0.5.0 replies and charges.
constexpr std::string_view checkResult =
    R"(+34 2 9.007199254741e+15 0.33333333333333 17 21  2.67|1e+20|ff|"a\"b" CBA )"
    R"(10 20 40 1 3 6 2 7 5 4 4 109Bab user_script:14: attempt to index field 'z' (a nil value) )"
    R"([1.5,"a\/b",{},{"k":null},9.007199254741e+15] 2 )"
    "Expected object key string but found T_END at character 2 ba987edc -16 5 table: 0x4ad38\r\n";
constexpr std::uint64_t checkPrice = 11020;

// Members of different releases compare its reply, so it never changes. It leaves out functions
// such as math.sin: no sample proves them equal, and an update of libm must not split a cluster.
constexpr std::string_view fingerprintScript = R"(
local parts = {}
local function add(f, ...) parts[#parts + 1] = tostring((select(2, pcall(f, ...)))) end
local function number(x) add(string.format, '%.17g', x) end
local zero, huge, tiny = 0, math.huge, 2.2250738585072014e-308
-- Fused multiply-add, excess precision and subnormal numbers.
for _, x in ipairs({5.3, -7.7, 1e16, 1234567890123456789}) do
  number(x % 0.1) number(x % 1000003) number(x + 2.9999) number(tiny / x)
end
-- The sign of a NaN.
number(zero / zero) number(huge - huge) number(huge * zero) number(1 % zero)
-- Casts to integers that cannot hold the number.
for _, x in ipairs({-1, 2^31, 2^32 + 66, 2^63, 2^64, -2^64, huge, -huge, zero / zero}) do
  add(string.format, '%d %x %c', x, x, x) add(string.char, x) add(math.ldexp, 1, x)
  add(bit.tobit, x)
end
-- The width of long, and the sign of char.
add(tonumber, '-1', 16)
add(tostring, '\200' < 'a') add(string.format, '%q', '\200') add(string.upper, '\233')
add(string.find, '\200', '[a-\255]') add(cjson.encode, '\200') add(cjson.decode, '"\200"')
return table.concat(parts, ' ')
)";

struct FixedRun {
  std::string reply = {};
  std::uint64_t price = 0;
};

std::optional<FixedRun> runFixedScript(std::string_view source) {
  std::string result;
  Reply reply(result, Protocol::Resp2);
  Dataset data;
  RequestState request = {.version = 1};
  try {
    lua::runInNewInterpreter({.source = source}, WriteCall{{}, reply, data, request});
  } catch (const std::bad_alloc&) {
    return std::nullopt;  // as with `ulimit -v`: no script can run, so none can run differently
  }
  return FixedRun{result, request.scriptInstructions};
}

std::string describeRun(std::string_view reply, std::uint64_t price) {
  return "'" + std::string(reply.substr(0, reply.find('\r'))) + "' for " + std::to_string(price) +
         " instructions";
}

}  // namespace

std::optional<std::string> checkLua() {
  const std::optional<FixedRun> run = runFixedScript(checkScript);
  if (!run || (run->reply == checkResult && run->price == checkPrice)) return std::nullopt;
  return "This program's Lua differs from that of the releases, so it could run stored scripts "
         "with other effects. Use a released raftlab-server, or build it with the Lua 5.1.5, Lua "
         "CJSON 2.1.0 and Lua BitOp 1.0.2 of Debian 12. A fixed script gave " +
         describeRun(run->reply, run->price) + ", and not " + describeRun(checkResult, checkPrice) +
         ".";
}

std::uint64_t luaFingerprint() {
  const std::optional<FixedRun> run = runFixedScript(fingerprintScript);
  return run ? hashOf(run->reply) : 0;
}

}  // namespace raft::redis
