// Commands that need a log entry only at times: pops, and TTL.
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
