// Calls that only Redis has.
#include "redis/lua/eval_test_support.h"

namespace raft::redis::unsupported_test {
namespace {

using UnsupportedCalls = eval_support::ScriptTest;

TEST_F(UnsupportedCalls, AFallbackWorksExceptUnderVersion4) {
  for (const MachineVersion version : {MachineVersion(3), MachineVersion(4), MachineVersion(5)}) {
    context.version = version;
    for (const char* script :
         {"return redis.pcall('INFO').err and 1", "return not pcall(redis.call, 'dump', 'k')",
          "return (cjson.new and cjson.new() or cjson).decode('1')",
          "return not pcall(string.dump)", "return not pcall(function() return loadstring end)",
          "return redis.pcall('publish', '+switch-master', 1).err and 1"}) {
      if (version.value == 4) {
        refuses(script, "does not support");
      } else {
        EXPECT_EQ(eval(script), ":1") << script;
      }
    }
  }
}

TEST_F(UnsupportedCalls, AnErrorThatLeavesTheScriptUndoesIt) {
  const std::string write = "redis.call('incr', 'n') ";
  context.version = 4;
  refuses(write + "redis.call('HEXPIRE')", "Unknown Redis command");
  context.version = 5;
  for (const char* call :
       {"redis.call('HEXPIRE')", "redis.call('JSON.GET', 'k')", "return redis.pcall('httl')",
        "error(redis.pcall('info'))", "error('no: ' .. redis.pcall('info').err)",
        "assert(pcall(redis.call, 'dump'))", "coroutine.wrap(function() gcinfo() end)()",
        "local e = redis.pcall('info') redis.pcall('httl') return e", "cjson.new()"}) {
    refuses(write + call, nothingHasChanged);
  }
  EXPECT_EQ(say({"GET", "n"}), "$1 1");
}

TEST_F(UnsupportedCalls, FromVersion6AnyUnknownCommandUndoesTheScriptThatItEnds) {
  const std::string write = "redis.call('incr', 'n') ";
  refuses(write + "redis.call('SROT')", "calls 'srot'");
  refuses(write + "return redis.pcall('object', 'new')", "calls 'object new'");
  refuses(write + "redis.call('')", nothingHasChanged);
  refuses(write + "redis.call('info')", nothingHasChanged);
  EXPECT_EQ(eval("redis.pcall('srot') return " + write), ":1");
  refuses(write + "redis.pcall('srot') redis.call('get')", "Wrong number");
  EXPECT_EQ(say({"GET", "n"}), "$1 2");
}

TEST_F(UnsupportedCalls, AScriptsOwnErrorAfterAFallbackKeepsItsWrites) {
  context.version = 5;
  const std::string start = "redis.call('incr', 'n') redis.pcall('msetex') ";
  refuses(start + "return redis.error_reply('LOCKED now')", "-LOCKED now");
  refuses(start + "redis.call('srot')", "Unknown Redis command");
  refuses(start + "KEYS.new()", "a nil value");
  EXPECT_EQ(say({"GET", "n"}), "$1 3");
}

}  // namespace
}  // namespace raft::redis::unsupported_test
