// What reaches a limit that Redis does not have has no effect at all.
#include <gmock/gmock.h>

#include "redis/lua/eval_test_support.h"

namespace raft::redis::savepoint_test {
namespace {

using eval_support::Words;
using testing::AllOf;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

auto isLimitError(const char* start, const char* flag) {
  return AllOf(StartsWith(start), HasSubstr(flag), EndsWith(std::string(nothingHasChanged)));
}

class AtALimit : public eval_support::ScriptTest {
 protected:
  void pushJobs(std::string_view key, int count, std::size_t padding) {
    for (int i = 0; i < count; ++i) {
      say({"RPUSH", key, std::to_string(100'000 + i) + std::string(padding, 'x')});
    }
  }
};

constexpr std::string_view moveSlowly =
    "local j = redis.call('lpop', 'from') for i = 1, 2e7 do end "
    "return redis.call('rpush', 'to', j)";

TEST_F(AtALimit, AScriptLeavesItsJobWhereItWas) {
  header.limits.scriptInstructions = 100'000;
  say({"RPUSH", "from", "job"});
  EXPECT_THAT(eval(moveSlowly), isLimitError("-ERR ", "--script-instructions"));
  EXPECT_EQ(say({"LRANGE", "from", "0", "-1"}), "*1 $3 job");
  EXPECT_EQ(say({"SCRIPT", "EXISTS", sha1Hex(moveSlowly)}), "*1 :0");

  context.version = 2;
  EXPECT_THAT(eval(moveSlowly), EndsWith("Its writes so far remain."));
  EXPECT_EQ(say({"EXISTS", "from", "to"}), ":0");
}

TEST_F(AtALimit, AScriptsOwnErrorKeepsItsWrites) {
  refuses("redis.call('set', 'a', 1) error('mine')", "mine");
  refuses("redis.call('incr', 'a') redis.call('setrange', 'b', 2^29, 'x')", "maximum allowed size");
  EXPECT_EQ(say({"GET", "a"}), "$1 2");
}

TEST_F(AtALimit, ACallThatOnlyRedisHasUndoesItsScript) {
  context.version = 5;
  say({"RPUSH", "from", "job"});
  const std::string pop = "redis.call('lpop', 'from') ";
  for (const char* call :
       {"redis.call('pubsub', 'numpat')", "return redis.pcall('INFO')",
        "redis.call('dump', 'from')", "redis.call('object', 'idletime', 'from')",
        "redis.call('publish', '+switch-master', 1)", "collectgarbage()", "cjson.new()"}) {
    EXPECT_THAT(eval(pop + call), isLimitError("-ERR the script calls '", "does not support"));
  }
  EXPECT_EQ(say({"LLEN", "from"}), ":1");
  refuses(pop + "redis.call('srot')", "Unknown Redis command");
  EXPECT_EQ(say({"LLEN", "from"}), ":0");
}

TEST_F(AtALimit, ALargeStringChangesAndIsUndoneInPlace) {
  say({"SETRANGE", "bits", "99999", "x"});
  const Item* item = store.data().database(0).find("bits");
  eval("redis.call('setbit', 'bits', 7, 1) redis.call('expire', 'bits', 9)");
  EXPECT_EQ(store.data().database(0).find("bits"), item);
  eval("redis.call('setbit', 'bits', 7, 0) redis.call('persist', 'bits') collectgarbage()");
  EXPECT_EQ(store.data().database(0).find("bits"), item);
  EXPECT_THAT(send({{"GETBIT", "bits", "7"}, {"TTL", "bits"}}), ElementsAre(":1", ":9"));
}

TEST_F(AtALimit, NoPcallHidesACommandThatWasLeftOut) {
  header.limits.requestBytes = 1000;
  for (const std::string command :
       {"'setrange', 'b', 1000, 'x'", "'setbit', 'b', 8000, 1", "'set', 'b', ('x'):rep(1000)"}) {
    EXPECT_THAT(eval("redis.call('set', 'a', 1) redis.pcall(" + command + ") return 1"),
                isLimitError("-ERR ", "--max-request"));
  }
  EXPECT_THAT(say({"SETRANGE", "b", "1000", "x"}), isLimitError("-ERR ", "--max-request"));
  EXPECT_EQ(say({"DBSIZE"}), ":0");
}

TEST_F(AtALimit, TheRarerLimitsUndoAScriptToo) {
  say({"SADD", "s", "a"});
  header.limits.scriptBytes = 4'000'000;
  const char* longNames =
      "(function(t) for i = 1, 1400 do t[i] = '>' end redis.call('xreadgroup', 'group', "
      "('g'):rep(1e5), 'c', 'streams', unpack(t)) end)({})";
  const char* deepJson =
      "(function(t) cjson.encode_max_depth(2000) for i = 1, 1500 do t = {t} end "
      "cjson.encode(t) end)({})";
  for (const std::string call :
       {"redis.call('srandmember', 's', -1000000)", "('a'):rep(300):find(('a?'):rep(300))",
        longNames, "cmsgpack.unpack(('\\145'):rep(2000))", deepJson,
        "(function(x) for i = 1, 50 do redis.call('publish', 'c', x) end end)(('x'):rep(1e5))"}) {
    EXPECT_THAT(eval("redis.call('set', 'a', 1) pcall(function() return " + call + " end)"),
                EndsWith(std::string(nothingHasChanged)));
  }
  EXPECT_EQ(say({"DBSIZE"}), ":1");
}

TEST_F(AtALimit, ATransactionFailsAsAWhole) {
  say({"SET", "long", std::string(20'000, 'x')});
  header = {.limits = {.requestBytes = 2500, .replyBytes = 10'000}, .isTransaction = true};
  EXPECT_THAT(send({{"INCR", "n"}, {"GET", "long"}, {"INCR", "n"}}),
              ElementsAre(isLimitError("-EXECABORT ", "--max-reply")));
  EXPECT_THAT(send({{"INCR", "n"}, {"LPOP", "n"}}),
              ElementsAre("+OK", ":1", StartsWith("-WRONGTYPE")));
}

TEST_F(AtALimit, ATransactionThatHasBegunRunsItsScriptsBeyondTheMemoryLimit) {
  header = {.limits = {.memoryBytes = 1000}, .isTransaction = true};
  const std::string push = "return redis.call('rpush', 'to', 'job')";
  EXPECT_THAT(send({{"SETRANGE", "a", "1999", "x"},
                    {"EVAL", push, "0"},
                    {"EVALSHA", sha1Hex(push), "0"},
                    {"EVAL", "#!lua\n" + push, "0"}}),
              ElementsAre("+OK", ":2000", ":1", ":2", ":3"));
}

TEST_F(AtALimit, ADeepReplyOrManyEventsUndoAScript) {
  refuses("redis.call('set', 'a', 1) local t = {} for i = 1, 600 do t = {t} end return t", "nests");
  say({"CONFIG", "SET", "notify-keyspace-events", "KEA"});
  header.limits.scriptBytes = 1'000'000;
  refuses("local k = ('k'):rep(1e4) for i = 1, 99 do redis.call('set', k, 1) end",
          "--script-memory");
  EXPECT_EQ(say({"DBSIZE"}), ":0");
}

TEST_F(AtALimit, ACommandKeepsTheValueThatItCannotReplyWith) {
  say({"SET", "long", std::string(20'000, 'x')});
  header.limits = {.requestBytes = 2500, .replyBytes = 10'000};
  for (const Words& words : {Words{"GETDEL", "long"}, Words{"GETSET", "long", "1"},
                             Words{"SET", "long", "1", "GET"}, Words{"GETEX", "long", "EX", "9"}}) {
    EXPECT_THAT(say(words), isLimitError("-ERR ", "--max-reply"));
  }
  EXPECT_THAT(send({{"STRLEN", "long"}, {"TTL", "long"}}), ElementsAre(":20000", ":-1"));
}

TEST_F(AtALimit, LongStringsThatDifferInFewPlacesCostNoMore) {
  pushJobs("z", 1000, 2400);
  header.limits.scriptInstructions = 1'000'000;
  EXPECT_EQ(eval("return #redis.call('lrange', 'z', 0, -1)"), ":1000");
  // Equal strings stay one string, wherever they come from.
  EXPECT_EQ(eval("local seen = {} for _, job in ipairs(redis.call('lrange', 'z', 0, -1)) do "
                 "seen[job] = true end return seen[100999 .. ('x'):rep(2400)]"),
            ":1");

  context.version = 2;
  refuses("return #redis.call('lrange', 'z', 0, -1)", "--script-instructions");
}

}  // namespace
}  // namespace raft::redis::savepoint_test
