// Commands that need a log entry only at times: pops, TTL, scripts, and reads of fields.
#include <gtest/gtest.h>

#include "redis/session_test_support.h"

namespace raft::redis::reads_test {
namespace {

struct WithoutEntry : testing::Test {
  std::string say(const std::string& line) { return member.talk(session, line + "\n"); }

  InProcessServer member;
  RespSession session{member.service, 1, "127.0.0.1:1"};
};

TEST_F(WithoutEntry, APopOfMissingKeysRepliesAsInTheLog) {
  say("SELECT 3\nSET text 1");
  for (const std::string pop :
       {"LPOP a", "RPOP a 2", "LPOP a -1", "LMPOP 2 a b LEFT", "LMOVE a text LEFT LEFT",
        "RPOPLPUSH a b", "SPOP a 2", "ZPOPMIN a", "ZPOPMAX a 1 1", "ZMPOP 1 a MIN COUNT 2"}) {
    const std::string logged = say("DEL a\n" + pop);
    const std::uint64_t entries = member.entries;
    EXPECT_EQ(":0\r\n" + say(pop), logged) << pop;
    EXPECT_EQ(member.entries, entries) << pop;
  }
}

TEST_F(WithoutEntry, APopFindsAJobThatItsMemberHadNotApplied) {
  say("RPUSH b 1 2");
  EXPECT_EQ(say("LPOP b"), "$1\r\n1\r\n");
  EXPECT_EQ(member.reads, 0U);
  const Dataset stale;
  member.service.data = [&] { return &stale; };
  EXPECT_EQ(say("LMPOP 2 a b LEFT\nLLEN b"), "*2\r\n$1\r\nb\r\n*1\r\n$1\r\n2\r\n:0\r\n");
  EXPECT_EQ(member.reads, 1U);
}

TEST_F(WithoutEntry, AScriptIsAReadUntilItWrites) {
  const std::string script =
      "EVAL \"return redis.call('GET', KEYS[1]) or redis.call('INCR', KEYS[1])\" 1 ";
  say("SET a 7\n" + script + "a");
  EXPECT_EQ(say(script + "a"), "$1\r\n7\r\n");
  EXPECT_EQ(member.entries, 1U);
  EXPECT_EQ(say(script + "b"), ":1\r\n");
  const std::uint64_t reads = member.reads;
  EXPECT_EQ(say(script + "c"), ":1\r\n");
  EXPECT_EQ(member.reads, reads);
}

TEST_F(WithoutEntry, AScriptCannotHideItsWriteOrItsLength) {
  for (const std::string deed : {"pcall(redis.pcall, 'SET', 'a', 1)", "for i = 1, 1e6 do end"}) {
    const std::string script = "EVAL \"if ARGV[1] then " + deed + " end return 5\" 0";
    say(script);
    const std::uint64_t entries = member.entries;
    EXPECT_EQ(say(script), ":5\r\n");
    EXPECT_EQ(member.entries, entries);
    EXPECT_EQ(say(script + " now"), ":5\r\n");
    EXPECT_EQ(member.entries, entries + 1);
  }
  EXPECT_EQ(say("GET a"), "$1\r\n1\r\n");
}

TEST_F(WithoutEntry, AScriptStaysAReadAfterALongTransaction) {
  const std::string script = "EVAL \"for i = 1, 1e5 do end\" 0\n";
  say("MULTI\n" + script + "EXEC");
  say("MULTI\n" + script + script + script + script + "EXEC");
  EXPECT_EQ(member.entries, 2U);
  say(script);
  EXPECT_EQ(member.entries, 2U);
}

TEST_F(WithoutEntry, AFieldIsReadWhileAnotherExpires) {
  say("HSET h stays 1 goes 2\nHPEXPIRE h 10 FIELDS 1 goes");
  member.clock += 11;
  EXPECT_EQ(say("HGET h stays\nHEXISTS h other\nEXISTS h"), "$1\r\n1\r\n:0\r\n:1\r\n");
  EXPECT_EQ(member.entries, 1U);
  EXPECT_EQ(say("HGET h goes"), "$-1\r\n");
  EXPECT_EQ(member.entries, 2U);
}

TEST_F(WithoutEntry, AFieldsTtlIsExactWithOneEntryForEachChangeOfItsReply) {
  say("HSETEX h EX 3 FIELDS 1 f v");
  for (int left = 3000; left > 0; --left, ++member.clock) {
    ASSERT_EQ(say("HTTL h FIELDS 1 f"), "*1\r\n:" + std::to_string((left + 999) / 1000) + "\r\n");
  }
  EXPECT_EQ(member.entries, 1U + 2);
}

TEST_F(WithoutEntry, ATtlIsExactWithOneEntryForEachChangeOfItsReply) {
  say("SET k v EX 3");
  for (int left = 3000; left > 0; --left, ++member.clock) {
    ASSERT_EQ(say("TTL k"), ":" + std::to_string((left + 500) / 1000) + "\r\n") << left;
  }
  EXPECT_EQ(member.entries, 1U + 3);
  member.clock -= 2000;  // as at a member whose clock is behind
  EXPECT_EQ(say("TTL k\nPTTL k"), ":0\r\n:499\r\n");
}

}  // namespace
}  // namespace raft::redis::reads_test
