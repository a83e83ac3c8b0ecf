// EVAL and SCRIPT as clients see them.
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/lua/eval_test_support.h"

namespace raft::redis::eval_test {
namespace {

using Scripts = eval_support::ScriptTest;

constexpr std::string_view shaOfReturnOne = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";

TEST_F(Scripts, ValuesBecomeReplies) {
  EXPECT_EQ(eval("return {1, -2.9, 'a', true, false, {}, {{7}}, nil, 8}"),
            "*7 :1 :-2 $1 a :1 $-1 *0 *1 *1 :7");
  EXPECT_EQ(eval("return {{ok = 'a\\nb'}, {err = 'X y'}, type}"), "*3 +a b -X y $-1");
  EXPECT_EQ(eval("return {0/0, 1e300}"), "*2 :-9223372036854775808 :-9223372036854775808");
  EXPECT_EQ(say({"EVAL", "return {KEYS, ARGV}", "1", "k", "a", ""}), "*2 *1 $1 k *2 $1 a $0 ");
  const std::string tagged =
      "redis.setresp(3) return {false, {double = 1.5}, {map = {a = 1}}, {set = {b = true}},"
      "{big_number = '1\\n2'}, {verbatim_string = {format = 'md', string = 'x'}}}";
  EXPECT_EQ(eval(tagged), "*6 :0 $3 1.5 *2 $1 a :1 *1 $1 b $3 1 2 $1 x");
  header.protocol = Protocol::Resp3;
  EXPECT_EQ(eval(tagged), "*6 #f ,1.5 %1 $1 a :1 ~1 $1 b (1 2 =5 md :x");
  EXPECT_EQ(eval("return {true, false}"), "*2 :1 _");
}

TEST_F(Scripts, RepliesBecomeValues) {
  EXPECT_EQ(eval("return cjson.encode{redis.call('set', 'k', 1), redis.call('incr', 'k'),"
                 "redis.call('mget', 'k', 'none'), redis.pcall('rename', 'none', 'k')}"),
            R"($53 [{"ok":"OK"},2,["2",false],{"err":"ERR no such key"}])");
  EXPECT_EQ(eval("redis.setresp(3) return type(redis.call('get', 'none'))"), "$3 nil");
}

TEST_F(Scripts, NumbersBecomeArgumentsWithoutLoss) {
  for (const auto& [number, text] :
       std::vector<std::pair<std::string, std::string>>{{"2^53 - 1", "9007199254740991"},
                                                        {"1e15", "1000000000000000"},
                                                        {"-0.1", "-0.1"},
                                                        {"1/3", "0.3333333333333333"},
                                                        {"1e-7", "1e-7"},
                                                        {"-1.5e300", "-1.5e+300"},
                                                        {"2^63", "9223372036854776000"},
                                                        {"1/0", "inf"},
                                                        {"0/0", "nan"}}) {
    EXPECT_EQ(eval("return {ok = redis.call('echo', " + number + ")}"), "+" + text);
  }
}

TEST_F(Scripts, AnErrorNamesItsScriptAndLine) {
  const auto at = [](std::string_view script, std::string_view line) {
    return " script: " + sha1Hex(script) + ", on @user_script:" + std::string(line) + ".";
  };
  const std::string_view call = "#!lua\n\nredis.call('rename', 'a', 'b')";
  EXPECT_EQ(eval(call), "-ERR no such key" + at(call, "3"));
  EXPECT_EQ(eval("error('x')"), "-ERR user_script:1: x" + at("error('x')", "1"));
  EXPECT_EQ(eval("x = 1"),
            "-ERR user_script:1: Attempt to modify a readonly table" + at("x = 1", "1"));
  EXPECT_EQ(
      eval("return +"),
      "-ERR Error compiling script (new function): user_script:1: unexpected symbol near '+'");
  refuses("error({})", "-ERR unknown error");
  refuses("error()", "-ERR nil");
  refuses("('x'):rep()", "bad argument #1 to 'rep'");
  EXPECT_EQ(eval("return {pcall(redis.call, 'rename', 'a', 'b')}"), "*2 $-1 $15 ERR no such key");
  EXPECT_EQ(eval("return {xpcall(function() error({1}) end, function(e) return e[1] + 1 end)}"),
            "*2 $-1 :2");
  EXPECT_EQ(eval("return {xpcall(function() return 5, 6 end, error)}"), "*3 :1 :5 :6");
}

TEST_F(Scripts, TheLibraryRedis) {
  EXPECT_EQ(eval("return {redis.error_reply('MY own'), redis.error_reply('-word'),"
                 "redis.status_reply('fine'), redis.status_reply(1)}"),
            "*4 -MY own -ERR word +fine -ERR wrong number or type of arguments");
  EXPECT_EQ(eval("return redis.sha1hex('return 1')"), "$40 " + std::string(shaOfReturnOne));
  EXPECT_EQ(eval("redis.log(redis.LOG_WARNING, 'x') redis.set_repl(redis.REPL_NONE)"
                 "return {redis.replicate_commands(), redis.REDIS_VERSION}"),
            "*2 :1 $5 7.4.1");
  EXPECT_EQ(eval("local t = os.clock() while os.clock() < t + 1e-4 do end return type(os.exit)"),
            "$3 nil");
  refuses("redis.log(9, 'x')", "Invalid debug level");
  refuses("redis.set_repl(4)", "Invalid replication flags");
  refuses("redis.setresp(4)", "RESP version must be 2 or 3");
  refuses("redis.call()", "at least one argument");
  refuses("redis.call('get', {})", "must be strings or integers");
  refuses("redis.call('get')", "Wrong number of args");
  refuses("redis.call('none')", "Unknown Redis command");
  for (const std::string words : {"'multi'", "'eval', 'return 1', 0", "'script', 'flush'"}) {
    refuses("redis.call(" + words + ")", "not allowed from script");
  }
  refuses("redis.call('info')", "does not support");
  EXPECT_EQ(eval("return {redis.acl_check_cmd('get', 'k'), redis.acl_check_cmd('dump')}"),
            "*2 :1 $-1");
}

TEST_F(Scripts, TheUsualLibrariesWork) {
  EXPECT_EQ(eval("local t = {3, 1, 2} table.sort(t) table.insert(t, 1, 0) table.remove(t)"
                 "return table.concat(t, ',') .. ('%5.1f'):format(math.pi) .. ('ab'):rep(3)"),
            "$16 0,1,2  3.1ababab");
  EXPECT_EQ(
      eval("local sum = 0 for n in coroutine.wrap(function()"
           "  for _, v in pairs{a = 1, 2} do coroutine.yield(v) end end) do sum = sum + n end "
           "return {sum, bit.tohex(255, 2), cjson.decode('[null]')[1] == cjson.null}"),
      "*3 :3 $2 ff :1");
}

TEST_F(Scripts, ReadOnlyScriptsAndShebangs) {
  constexpr std::string_view refusal = "-ERR Write commands are not allowed from read-only";
  EXPECT_TRUE(say({"EVAL_RO", "redis.call('del', 'k')", "0"}).starts_with(refusal));
  refuses("#!lua flags=allow-stale,no-writes\nredis.call('del', 'k')", refusal);
  EXPECT_EQ(say({"EVAL_RO", "#!lua flags=no-writes\nreturn 1", "0"}), ":1");
  EXPECT_EQ(say({"EVAL_RO", "#!lua\nreturn 1", "0"}),
            "-ERR Can not execute a script with write flag using *_ro command.");
  refuses("#!lua", "Invalid script shebang");
  refuses("#!sh\n", "Unexpected engine in script shebang: #!sh");
  refuses("#!lua a=b\n", "Unknown lua shebang option: a=b");
  refuses("#!lua flags=x\n", "Unexpected flag in script shebang: x");
}

TEST_F(Scripts, TheCacheKeepsWhatCompiles) {
  EXPECT_EQ(say({"EVALSHA", shaOfReturnOne, "0"}),
            "-NOSCRIPT No matching script. Please use EVAL.");
  EXPECT_EQ(say({"SCRIPT", "LOAD", "return 1"}), "$40 " + std::string(shaOfReturnOne));
  EXPECT_EQ(say({"EVALSHA_RO", upperCase(shaOfReturnOne), "0"}), ":1");
  EXPECT_EQ(say({"EVALSHA", shaOfReturnOne, "1"}),
            "-ERR Number of keys can't be greater than number of args");
  eval("error()");
  eval("(");
  EXPECT_TRUE(say({"SCRIPT", "LOAD", "("}).starts_with("-ERR Error compiling"));
  EXPECT_EQ(say({"SCRIPT", "EXISTS", sha1Hex("error()"), sha1Hex("("), ""}), "*3 :1 :0 :0");
  EXPECT_TRUE(say({"SCRIPT", "KILL"}).starts_with("-NOTBUSY"));
  EXPECT_EQ(say({"SCRIPT", "FLUSH", "ASYNC"}), "+OK");
  EXPECT_EQ(store.data().bytes(), 0U);
}

TEST_F(Scripts, BeyondTheMemoryLimitScriptsOfVersion3ReadAndDeleteAndAreNotKept) {
  context.version = 3;
  header.limits.memoryBytes = 200;
  say({"SCRIPT", "LOAD", "return 1"});
  EXPECT_TRUE(say({"SET", "k", "v"}).starts_with("-OOM"));
  EXPECT_TRUE(say({"SCRIPT", "LOAD", "return 2"}).starts_with("-OOM"));
  EXPECT_EQ(say({"SCRIPT", "LOAD", "return 1"}), "$40 " + std::string(shaOfReturnOne));
  refuses("redis.pcall('set', 'k', 1) redis.call('set', 'k', 1)", "-OOM");
  refuses("#!lua\nreturn 1", "-OOM");
  EXPECT_EQ(eval("#!lua flags=allow-oom\nreturn redis.call('set', 'k', 1)"), "+OK");
  EXPECT_EQ(eval("redis.call('del', 'k') return redis.call('set', 'k', 2)"), "+OK");
  EXPECT_EQ(store.data().scripts.size(), 1U);
}

TEST_F(Scripts, TheCacheIsIndependentOfTheMemoryLimit) {
  header.limits.memoryBytes = 1;
  say({"SCRIPT", "LOAD", "return 2"});
  EXPECT_EQ(say({"SET", "k", "v"}), "+OK");
  refuses("redis.call('set', 'k', 1)", "-OOM");
  EXPECT_EQ(eval("return 1"), ":1");
  EXPECT_EQ(say({"EVALSHA", shaOfReturnOne, "0"}), ":1");
  EXPECT_EQ(say({"SCRIPT", "LOAD", "return 3"}), "$40 " + sha1Hex("return 3"));
}

TEST_F(Scripts, NewScriptsOfEvalDisplaceOnlyTheirKindByLastUse) {
  context.version = 3;
  eval("--old");
  context.version = 4;
  say({"SCRIPT", "LOAD", "--loaded"});
  for (const char* script : {"--loaded", "--called", "--idle"}) eval(script);
  say({"EVALSHA", sha1Hex("--called"), "0"});
  header.isTransaction = true;
  eval("--queued");
  header = {};
  for (int i = 0; i < 700; ++i) eval(i % 400 == 0 ? "--busy" : "return " + std::to_string(i));
  for (const char* script : {"--old", "--loaded", "--called", "--queued", "--busy", "return 200"}) {
    EXPECT_EQ(say({"SCRIPT", "EXISTS", sha1Hex(script)}), "*1 :1") << script;
  }
  EXPECT_EQ(say({"SCRIPT", "EXISTS", sha1Hex("--idle"), sha1Hex("return 199")}), "*2 :0 :0");
  EXPECT_EQ(store.data().scripts.size(), 4 + maxEvaluatedScripts);
}

TEST_F(Scripts, ADroppedScriptLeavesNoHalfOfATransaction) {
  context.version = 4;
  say({"RPUSH", "jobs", "job"});
  for (std::uint64_t i = 1; i <= maxEvaluatedScripts + 1; ++i) eval("return " + std::to_string(i));
  EXPECT_TRUE(say({"EVALSHA", shaOfReturnOne, "0"}).starts_with("-NOSCRIPT"));
  header.isTransaction = true;
  EXPECT_TRUE(
      send({{"LPOP", "jobs"}, {"EVALSHA", shaOfReturnOne, "0"}}).at(0).starts_with("-EXECABORT"));
  EXPECT_EQ(send({{"LLEN", "jobs"}}).at(1), ":1");
}

TEST(ScriptCache, AnyNewScriptBringsThoseOfEarlierVersionsWithinTheBudget) {
  ScriptCache cache;
  for (std::uint64_t i = 0; i < maxScriptsPerPool + 50; ++i) cache.add(std::to_string(i));
  cache.use(sha1Hex("new"), "new", ScriptCache::Pool::Evaluated, 4);
  EXPECT_EQ(cache.size(), maxScriptsPerPool + 1);
}

TEST(ScriptCache, APoolHasABudgetOfBytes) {
  ScriptCache cache;
  for (const char letter : {'a', 'b', 'c'}) {
    const std::string text(maxScriptPoolBytes / 3, letter);
    cache.use(sha1Hex(text), text, ScriptCache::Pool::Loaded, 4);
    EXPECT_NE(cache.find(sha1Hex(text)), nullptr);
  }
  EXPECT_EQ(cache.size(), 2U);
}

TEST(ScriptCache, ItsSnapshotHasAFixedFormat) {
  ScriptCache cache;
  for (const char* text : {"return 1", "", "return 1"}) cache.add(text);
  const std::string bytes(
      "\2\0\0\0\0\0\0\0"
      "\0\0\0\0\0\0\0\0"
      "\10\0\0\0\0\0\0\0return 1",
      32);
  EXPECT_EQ(keyspace_support::savedBytes(cache), bytes);
  for (std::size_t size = 0; size <= bytes.size(); ++size) {
    ScriptCache loaded;
    EXPECT_EQ(keyspace_support::loadBytes(loaded, bytes.substr(0, size)), size == bytes.size());
  }
}

TEST(ScriptCache, ACopyStaysAsItWasAndALoadedOneIsEqual) {
  ScriptCache cache;
  for (int i = 0; i < 100; ++i) cache.add(std::to_string(i));
  const ScriptCache copy = cache;
  for (int i = 100; i < 200; ++i) cache.add(std::to_string(i));
  ScriptCache loaded;
  ASSERT_TRUE(keyspace_support::loadBytes(loaded, keyspace_support::savedBytes(copy)));
  EXPECT_EQ(loaded.digest(), copy.digest());
  EXPECT_EQ(loaded.bytes(), copy.bytes());
  EXPECT_NE(cache.digest(), copy.digest());
  for (int i = 0; i < 200; ++i) {
    const std::string sha = sha1Hex(std::to_string(i));
    ASSERT_NE(cache.find(sha), nullptr);
    EXPECT_EQ(*cache.find(sha), std::to_string(i));
    EXPECT_EQ(loaded.find(sha) != nullptr, i < 100);
  }
}

TEST_F(Scripts, TheLockOfRedisPy) {
  const std::string ifOwner =
      "local token = redis.call('get', KEYS[1]) "
      "if not token or token ~= ARGV[1] then return 0 end ";
  const std::string release = ifOwner + "redis.call('del', KEYS[1]) return 1";
  const std::string reacquire = ifOwner + "redis.call('pexpire', KEYS[1], ARGV[2]) return 1";
  const std::string extend = ifOwner + R"(
      local expiration = redis.call('pttl', KEYS[1])
      if not expiration then expiration = 0 end
      if expiration < 0 then return 0 end
      local newttl = ARGV[2]
      if ARGV[3] == "0" then newttl = ARGV[2] + expiration end
      redis.call('pexpire', KEYS[1], newttl)
      return 1)";
  say({"SET", "lock", "mine", "NX", "PX", "1000"});
  EXPECT_EQ(say({"EVAL", extend, "1", "lock", "mine", "500", "0"}), ":1");
  EXPECT_EQ(say({"PTTL", "lock"}), ":1500");
  EXPECT_EQ(say({"EVAL", reacquire, "1", "lock", "mine", "700"}), ":1");
  EXPECT_EQ(say({"EVAL", release, "1", "lock", "theirs"}), ":0");
  EXPECT_EQ(say({"PTTL", "lock"}), ":700");
  EXPECT_EQ(say({"EVALSHA", sha1Hex(release), "1", "lock", "mine"}), ":1");
  EXPECT_EQ(say({"EXISTS", "lock"}), ":0");
}

TEST_F(Scripts, TheLockOfRedlock) {
  const std::string each = "for i, key in ipairs(KEYS) do ";
  const std::string set =
      each + R"(redis.call("set", key, ARGV[1], "PX", ARGV[2]) end return #KEYS)";
  const std::string acquire =
      each + R"(if redis.call("exists", key) == 1 then return 0 end end )" + set;
  const std::string extend =
      each + R"(if redis.call("get", key) ~= ARGV[1] then return 0 end end )" + set;
  const std::string release = "local count = 0 " + each + R"(
      if redis.call("get", key) == ARGV[1] then redis.pcall("del", key) count = count + 1 end end
      return count)";
  EXPECT_EQ(say({"EVAL", acquire, "2", "a", "b", "mine", "1000"}), ":2");
  EXPECT_EQ(say({"EVAL", acquire, "2", "c", "b", "theirs", "1000"}), ":0");
  EXPECT_EQ(say({"EVAL", extend, "1", "a", "mine", "5000"}), ":1");
  context.time += std::chrono::seconds(2);
  EXPECT_EQ(say({"EVAL", extend, "2", "a", "b", "mine", "5000"}), ":0");
  EXPECT_EQ(say({"EVAL", release, "2", "a", "b", "mine"}), ":1");
}

}  // namespace
}  // namespace raft::redis::eval_test
