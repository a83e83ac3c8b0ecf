// No script differs between members, passes its limits, or crashes the process.
#include <memory>
#include <thread>

#include <lua.hpp>

#include "redis/lua/eval_test_support.h"

namespace raft::redis::lua_test {
namespace {

using Lua = eval_support::ScriptTest;
using eval_support::Words;

constexpr std::string_view tooMuchWork = "raise --script-instructions";
constexpr std::string_view tooMuchMemory = "raise --script-memory";

std::string repeated(std::string_view part, int times) {
  std::string text;
  for (int i = 0; i < times; ++i) text += part;
  return text;
}

std::string loop(const std::string& before, const std::string& step, int times) {
  return before + "local x for i = 1, " + std::to_string(times) + " do " + step + " end return 1";
}

TEST_F(Lua, NothingOutlivesTheLimit) {
  header.limits.scriptInstructions = 50'000;
  const std::string spin = "local function spin() while true do end end ";
  for (const char* script : {
           "spin()",
           "while true do pcall(spin) end",
           "xpcall(spin, spin)",
           "xpcall(function() x = 1 end, spin)",
           "while true do coroutine.resume(coroutine.create(spin)) end",
           "pcall(coroutine.wrap(function() pcall(spin) end)) redis.call('set', 'late', 1)",
           "table.sort({1, 2}, spin)",
           "return tostring(setmetatable({}, {__tostring = spin}))",
           "local function f() pcall(f) pcall(f) end f()",
       }) {
    refuses(spin + script, tooMuchWork);
  }
  EXPECT_EQ(say({"EXISTS", "late"}), ":0");
}

TEST_F(Lua, UnderVersion2AStoppedScriptKeepsItsWrites) {
  context.version = 2;
  header.limits.scriptInstructions = 10'000;
  EXPECT_EQ(eval("redis.call('set', 'k', 'v') while true do end"),
            "-ERR the script takes more than 10000 instructions: make it shorter, or raise "
            "--script-instructions. Its writes so far remain.");
  EXPECT_EQ(say({"GET", "k"}), "$1 v");
}

// Each step is a few instructions that take much time. So one must pass, and a thousand must not.
TEST_F(Lua, SlowStepsCostMore) {
  header.limits.scriptInstructions = 200'000;
  const std::string text = "local s = ('1'):rep(30000) local same = s .. '2' ";
  const std::string list = "local t = {} for i = 1, 4096 do t[i] = i end ";
  const std::string keys = "for i = 1, 500 do redis.call('set', i, i) end ";
  const std::string value = "redis.call('setrange', 'k', 200000, 'x') ";
  const std::string chain = "local t for i = 1, 99 do t = setmetatable({}, {__index = t}) end ";
  for (const auto& [before, step] : std::vector<std::pair<std::string, std::string>>{
           {text, "x = s .. '2'"},
           {text, "x = s < same"},
           {text, "x = s + 1"},
           {text, "for j = s, 0 do end"},
           {text, "math.floor(s)"},
           {text, "s:sub(2)"},
           {text, "s:upper()"},
           {text, "s:find('12', 1, true)"},
           {text, "s:find('[a-z]')"},
           {text, "('%s'):format(s)"},
           {text, "table.sort{s, same}"},
           {text, "pcall(error, s)"},
           {text, "cjson.decode(s)"},
           {text, "cjson.encode(s)"},
           {text, "redis.sha1hex(s)"},
           {text, "redis.call('exists', s)"},
           {list, "unpack(t)"},
           {list, "table.insert(t, 1, 0)"},
           {list, "table.remove(t, 1)"},
           {list, "table.maxn(t)"},
           {list, "table.concat(t, '', 1, 999)"},
           {list, "t[-i], t[i / 7e3] = 1, 1 t[-i], t[i / 7e3] = nil"},
           {list + "for i = 1, 4096 do t[i] = nil end ", "next(t)"},
           {chain, "x = t.a"},
           {keys, "redis.call('keys', 'none*')"},
           {value, "redis.call('get', 'k')"},
           {value, "redis.call('copy', 'k', 'l', 'replace')"},
           {"", "redis.call('incrbyfloat', 'f', '1e4000') redis.call('del', 'f')"},
           {"redis.call('set', 'f', 1) ", "redis.call('incrbyfloat', 'f', '1e-4940')"},
           {"", "redis.pcall('incrbyfloat', 'g', '1e-4955')"},
       }) {
    EXPECT_EQ(eval(loop(before, step, 1)), ":1") << step;
    refuses(loop(before, step, 1000), tooMuchWork);
  }
}

TEST_F(Lua, OneSlowCallIsStopped) {
  header.limits.scriptInstructions = 200'000;
  const std::string shared = "local t = {} for i = 1, 60 do t = {t, t} end ";
  for (const std::string& script : std::vector<std::string>{
           "('a'):rep(250):find('.-.-.-.-.-b')",
           "('a'):rep(250):gsub('.*.*.*.*.*b', '')",
           "for _ in ('a'):rep(250):gmatch('.-.-.-.-.-b') do end",
           "('('):rep(50000):match('%b()')",
           "table.insert({}, -2^31 + 1, 0)",
           "cjson.encode_sparse_array(false, 0) cjson.encode{[2^30] = 1}",
           shared + "return t",
           shared + "cjson.encode(t)",
           "local a return " + repeated("a or ", 5000) + "a",
           "local a " + repeated("a = 1 ", 50'000),
       }) {
    refuses(script, tooMuchWork);
  }
  EXPECT_EQ(eval("return (''):rep(2^40)"), "$0 ");
}

TEST_F(Lua, KeysWithEqualHashesCostMore) {
  header.limits.scriptInstructions = 500'000;
  const auto numbers = [](const std::string& step) {
    return "local t = {} for i = 1, 4097 do t[2^52 + i * " + step + "] = 1 end return 1";
  };
  EXPECT_EQ(eval(numbers("8192")), ":1");
  refuses(numbers("4095"), tooMuchWork);
  refuses(numbers("8191"), tooMuchWork);  // these meet only when the last one makes the table grow
  const auto constants = [](std::uint64_t step) {
    std::string script = "local t = {";
    for (std::uint64_t i = 1; i <= 2500; ++i) {
      script += std::to_string((std::uint64_t{1} << 52) + i * step) + ",";
    }
    return script + "} return 1";
  };
  EXPECT_EQ(eval(constants(8192)), ":1");
  refuses(constants(4095), tooMuchWork);
  // In a string of 305 bytes, version 2 hashes the last byte and each tenth before it.
  const std::string strings = " for i = 1000, 4000 do local x = s .. i .. 'b' end return 1";
  EXPECT_EQ(eval("local s = 'a'" + strings), ":1");
  EXPECT_EQ(eval("local s = ('a'):rep(300)" + strings), ":1");
  context.version = 2;
  refuses("local s = ('a'):rep(300)" + strings, tooMuchWork);
}

TEST_F(Lua, MemoryIsLimited) {
  header.limits.scriptBytes = 100'000;
  say({"SETRANGE", "large", "200000", "x"});
  for (const char* script : {
           "local s = 'a' while true do s = s .. s end",
           "local t = {} for i = 1, 1e9 do t[i] = i end",
           "while true do pcall(function() return {} end) end",
           "pcall(string.rep, 'abc', 2^62)",
           "redis.pcall('get', 'large')",
           // CJSON holds memory of its own at these moments, which must not leak.
           "pcall(cjson.decode, '[' .. ('[],'):rep(5000) .. '1]')",
           "local s = ('\\0'):rep(20000) cjson.encode(s)",
       }) {
    refuses(script, tooMuchMemory);
  }
}

// Wherever a limit strikes, the reply is its error, and the next script is not affected.
TEST_F(Lua, ALimitMayStrikeAnywhere) {
  const std::string_view script =
      "local t = cjson.decode(cjson.encode{a = {1, 'b'}, c = ('x y'):gsub('%a', '%0%0')}) "
      "pcall(redis.call, 'none') return {t.c, "
      "coroutine.wrap(function() return redis.call('echo', 1) end)()}";
  const auto raiseUntilItPasses = [&](std::uint64_t& limit, int step, std::string_view error) {
    std::string reply;
    for (limit = 1; (reply = eval(script)).contains(error);) limit += step;
    EXPECT_EQ(reply, "*2 $5 xx yy $1 1");
    EXPECT_GT(limit, 1000U);
    header.limits = {};
  };
  raiseUntilItPasses(header.limits.scriptInstructions, 1, tooMuchWork);
  raiseUntilItPasses(header.limits.scriptBytes, 8, tooMuchMemory);
}

TEST_F(Lua, LargeCommandsAndRepliesAreRefused) {
  header.limits.requestBytes = header.limits.replyBytes = 2000;
  refuses("redis.call('set', 'k', ('x'):rep(2000))", "--max-request");
  refuses("return ('x'):rep(3000)", "--max-reply");
}

TEST_F(Lua, ATransactionSharesTheLimitAndAPipelineIsCutShort) {
  header.limits.scriptInstructions = 150'000;
  const std::vector<Words> commands(20, {"EVAL", "for i = 1, 1e5 do end return 1", "0"});
  const std::vector<std::string> plain = send(commands);
  EXPECT_EQ(plain, std::vector<std::string>(3, ":1"));
  header.isTransaction = true;
  EXPECT_TRUE(send(commands).at(0).starts_with("-EXECABORT"));
  context.version = 2;
  const std::vector<std::string> replies = send(commands);
  ASSERT_EQ(replies.size(), 21U);
  EXPECT_EQ(replies[1], ":1");
  EXPECT_TRUE(replies[2].contains("in the transaction take more than 150000")) << replies[2];
  EXPECT_TRUE(replies[20].contains(tooMuchWork));
}

TEST_F(Lua, WhatCrashesAPlainLuaIsAnError) {
  refuses("unpack({}, 0, 2^31 - 1)", "too many results to unpack");
  refuses("unpack({}, -2^31, 2^31 - 1)", "too many results to unpack");
  refuses("('a'):rep(1e5):find(('a?'):rep(1e5))", "pattern too complex");
  refuses("local t = {} t[1] = t cjson.encode_max_depth(2^31 - 1) cjson.encode(t)",
          "input that nests");
  refuses("cjson.decode_max_depth(2^31 - 1) cjson.decode(('['):rep(1e5))", "too many nested");
  refuses("local function f() return 1 + f() end f()", "stack overflow");
  refuses("local function f() ('a'):gsub('a', f) end f()", "C stack overflow");
  refuses("local function f() coroutine.wrap(f)() end f()", "C stack overflow");
  refuses("return " + repeated("(", 1000), "too many syntax levels");
  refuses("\x1bLuaQ", "unexpected symbol");
  EXPECT_EQ(eval("return bit.tohex(65535, -2^31) .. bit.tohex(10, 2^31)"), "$16 0000FFFF0000000A");
  EXPECT_EQ(eval("local function f(" + repeated("a, ", 190) + "...) return 1 end return f()"),
            ":1");
  EXPECT_TRUE(eval("local t = {} t[1] = t return t").ends_with("*1 -ERR reached lua stack limit"));
}

TEST_F(Lua, TheSandboxIsClosedAndReadOnly) {
  for (const std::string name : {"loadfile", "dofile", "require", "io", "debug", "print"}) {
    refuses("return " + name, "nonexistent global variable '" + name + "'");
  }
  for (const std::string name : {"load", "loadstring", "collectgarbage", "gcinfo", "newproxy",
                                 "getfenv", "setfenv", "string.dump", "cjson.new"}) {
    refuses("return " + name + "()", "does not support");
  }
  refuses("return ('').dump()", "a nil value");
  for (const char* script :
       {"redis = 1", "_G.x = 1", "string.rep = nil", "rawset(_G, 'x', 1)", "setmetatable(_G, nil)",
        "getmetatable('').__index = nil", "table.insert(math, 1)",
        "setmetatable({}, {__newindex = redis}).call = 1"}) {
    refuses(script, "Attempt to modify a readonly table");
  }
  EXPECT_EQ(eval("KEYS[1] = 'k' cjson.encode_number_precision(1) cjson.encode_keep_buffer(true)"
                 "return cjson.encode(0.25)"),
            "$3 0.2");
  EXPECT_EQ(eval("return #KEYS .. cjson.encode(0.25)"), "$5 00.25");
}

// Another thread has another heap.
TEST_F(Lua, NothingDependsOnAddressesOrEarlierScripts) {
  const std::string_view script = R"(
      local t, seen = {}, {}
      for i = 1, 50 do
        t[{}], t[function() end], t[coroutine.create(function() end)], t['k' .. i] = i, -i, 0, i
      end
      t[type], t[redis] = 1, 2
      for key, value in pairs(t) do seen[#seen + 1] = tostring(key) .. value end
      local weak = setmetatable({{}}, {__mode = 'v'})
      for i = 1, 5000 do local garbage = {} end
      return {seen, #weak, math.random(1e9), select(2, pcall(error, type)) == type})";
  const std::string first = eval(script);
  ASSERT_TRUE(first.starts_with("*4 *202 ")) << first;
  eval("local t = {} for i = 1, 1e9 do t[i] = ('x'):rep(i) end");
  EXPECT_EQ(eval(script), first);
  std::thread([&] { EXPECT_EQ(eval(script), first); }).join();
  ++context.seed;
  EXPECT_NE(eval(script), first);
}

// Each request of these tests checks that the next script gets a fresh state.
TEST_F(Lua, NoCallOfTheLibrariesLeavesATrace) {
  constexpr std::string_view callEverything = R"(
    local library = _G[ARGV[1]]
    local values = {string, math, _G, getmetatable(''), redis.call, cjson.null, 'len', '__index', 1}
    local calls = 0
    for _, member in pairs(library) do
      for _, first in ipairs(values) do
        for _, second in ipairs(values) do
          pcall(member, first, second, second)
          calls = calls + 1
        end
      end
    end
    return calls > 0)";
  header.limits.scriptInstructions = 1'000'000'000;
  for (const char* library : {"_G", "bit", "cjson", "cmsgpack", "coroutine", "math", "redis",
                              "string", "struct", "table"}) {
    EXPECT_EQ(say({"EVAL", callEverything, "0", library}), ":1") << library;
  }
}

TEST_F(Lua, ALimitWithinAParserOfALibrarysStringLeavesNoTrace) {
  for (std::uint64_t limit = 200; limit < 800; ++limit) {
    header.limits.scriptInstructions = limit;
    EXPECT_TRUE(eval("return cjson.decode(redis.REDIS_VERSION)").starts_with('-'));
  }
}

TEST_F(Lua, ATableOfStringsThatGrowsLeavesNoTrace) {
  for (int strings = 1; strings < 3000; strings += 1 + (strings / 8)) {
    const std::string count = std::to_string(strings);
    EXPECT_EQ(say({"EVAL", "for i = 1, ARGV[1] do local _ = 's' .. i end", "0", count}), "$-1");
  }
}

TEST_F(Lua, RandomNumbersKeepToTheirRange) {
  EXPECT_EQ(eval("local seen = {} for i = 1, 200 do seen[math.random(-1, 1) + 2] = 1 "
                 "local x = math.random() assert(x >= 0 and x < 1) end return table.maxn(seen)"),
            ":3");
  refuses("math.random(0)", "interval is empty");
  const std::string seeded = eval("math.randomseed(5) return math.random(1e9)");
  ++context.seed;
  EXPECT_EQ(eval("math.randomseed(5) return math.random(1e9)"), seeded);
}

TEST_F(Lua, PatternsMatchAsLuasOwnDo) {
  constexpr std::string_view script = R"lua(
      local s, p, at = ARGV[1], ARGV[2], tonumber(ARGV[3])
      local out = {}
      local function note(...)
        for i = 1, select('#', ...) do out[#out + 1] = tostring((select(i, ...))) end
      end
      note(pcall(string.find, s, p, at))
      note(pcall(string.find, s, p, at, true))
      note(pcall(string.match, s, p, at))
      for _, by in ipairs{'<%0%%>', '%1%2', {a = 1, b = false}, function(a, b) return b end} do
        note(pcall(string.gsub, s, p, by))
      end
      note(pcall(string.gsub, s, p, '%1', at))
      local nextMatch = s:gmatch(p)
      for i = 1, 4 do note(pcall(nextMatch)) end
      return table.concat(out, '|'))lua";
  const Words parts = {"a",      "b",  "1",    ".",    "%a",    "%D",    "%s",  "%",
                       "(",      ")",  "()",   "*",    "+",     "-",     "?",   "^",
                       "$",      "[",  "]",    "[^a]", "[a-b]", "[%d(]", "%1",  "%b()",
                       "%f[%w]", "%z", "(a*)", "(.-)", "%f",    "%b",    "[]-]"};
  const std::unique_ptr<lua_State, void (*)(lua_State*)> plain(luaL_newstate(), lua_close);
  luaL_openlibs(plain.get());
  Random random = {.seed = 1};
  for (int round = 0; round < 1500; ++round) {
    std::string subject;
    std::string pattern;
    for (auto i = random.below(9); i > 0; --i) subject += "aab1 ()]-"[random.below(9)];
    for (auto i = random.below(6); i > 0; --i) pattern += parts[random.below(parts.size())];
    const std::string at = std::to_string(static_cast<int>(random.below(12)) - 4);
    std::string chunk = "ARGV = {'";
    chunk.append(subject).append("', '").append(pattern).append("', ").append(at).append("}");
    ASSERT_EQ(luaL_dostring(plain.get(), (chunk + std::string(script)).c_str()), 0);
    const std::string expected = lua_tostring(plain.get(), -1);
    lua_settop(plain.get(), 0);
    ASSERT_EQ(say({"EVAL", script, "0", subject, pattern, at}),
              "$" + std::to_string(expected.size()) + " " + expected)
        << chunk;
  }
}

}  // namespace
}  // namespace raft::redis::lua_test
