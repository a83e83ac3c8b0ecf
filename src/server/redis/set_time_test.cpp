// What a time that is set back does to the store.
#include <gtest/gtest.h>

#include "redis/session_test_support.h"

namespace raft::redis::set_time_test {
namespace {

using std::chrono::milliseconds;

class SetTime : public testing::Test {
 protected:
  std::string say(std::initializer_list<std::string_view> words) {
    return server.talk(session, inResp(words));
  }
  void setTime(Millis from, Millis to) {
    server.store.onTimeSet(milliseconds(from), milliseconds(to), server.version);
    server.clock = to;
  }

  InProcessServer server;
  RespSession session{server.service, 1, "127.0.0.1:1"};
};

TEST_F(SetTime, EachKeyKeepsTheTimeThatItHasLeft) {
  say({"SET", "kept", "x"});
  for (int i = 1; i <= 100; ++i) say({"SET", std::to_string(i), "x", "PX", std::to_string(10 * i)});
  setTime(server.clock + 95, 5000);
  EXPECT_EQ(say({"TIME"}), "*2\r\n$1\r\n5\r\n$1\r\n0\r\n");
  EXPECT_EQ(say({"PTTL", "kept"}), ":-1\r\n");
  for (int i = 1; i <= 100; ++i) {
    const int left = i < 10 ? -2 : 10 * i - 95;
    EXPECT_EQ(say({"PTTL", std::to_string(i)}), ":" + std::to_string(left) + "\r\n");
  }
}

TEST_F(SetTime, EachKeyAndFieldKeepsItsTimeWhenTheTimeCatchesUp) {
  for (int i = 1; i <= 100; ++i) say({"SET", std::to_string(i), "x", "PX", std::to_string(10 * i)});
  say({"SET", "last", "x", "PXAT", std::to_string(never - 2)});
  say({"HSET", "hash", "field", "x", "other", "y"});
  say({"HPEXPIRE", "hash", "500", "FIELDS", "1", "field"});
  setTime(server.clock + 95, server.clock + 3'600'000);
  for (int i = 1; i <= 100; ++i) {
    const int left = i < 10 ? -2 : 10 * i - 95;
    EXPECT_EQ(say({"PTTL", std::to_string(i)}), ":" + std::to_string(left) + "\r\n");
  }
  EXPECT_EQ(say({"HPTTL", "hash", "FIELDS", "1", "field"}), "*1\r\n:405\r\n");
  EXPECT_EQ(say({"PEXPIRETIME", "last"}), ":" + std::to_string(never - 1) + "\r\n");
}

TEST_F(SetTime, ATimeThatIsAheadTakesNoAbsoluteDeadlineNotEvenFromAScript) {
  server.service.version = [this] { return server.version; };
  server.service.isTimeAhead = [] { return true; };
  EXPECT_EQ(say({"SET", "key", "x", "EX", "10"}), "+OK\r\n");
  for (const std::string& reply :
       {say({"SET", "key", "y", "EXAT", "9000000000"}), say({"PEXPIREAT", "key", "1"}),
        say({"EVAL", "return redis.call('expireat', 'key', 1)", "0"})})
    EXPECT_TRUE(reply.contains("admin set-time")) << reply;
  EXPECT_EQ(say({"GET", "key"}), "$1\r\nx\r\n");
}

TEST_F(SetTime, AKeyThatHasExpiredDoesNotReturn) {
  for (int i = 0; i < 3000; ++i) say({"SET", std::to_string(i), "x", "PX", "10"});
  server.clock += 20;
  say({"SET", "later", "x"});  // frees only some of the expired keys
  setTime(5000, 5000);
  EXPECT_EQ(say({"DBSIZE"}), ":1\r\n");
}

TEST_F(SetTime, AWatchOutlastsItFromVersion6On) {
  for (const auto& [version, replies] : {std::pair(5U, "*-1\r\n"), {6U, "*1\r\n+OK\r\n"}}) {
    server.version = version;
    say({"SET", "lock", "x", "PX", "1000"});
    say({"WATCH", "lock"});
    setTime(server.clock, server.clock - 5000);
    say({"MULTI"});
    say({"SET", "lock", "y"});
    EXPECT_EQ(say({"EXEC"}), replies) << version;
  }
}

TEST_F(SetTime, ARestoreOfAnEarlierBackupChangesNothing) {
  say({"SET", "lock", "x", "PX", "10"});
  const std::uint64_t digest = server.store.digest();
  setTime(server.clock + 20, server.clock + 20);
  EXPECT_EQ(server.store.digest(), digest);
  EXPECT_EQ(say({"GET", "lock"}), "$-1\r\n");
}

}  // namespace
}  // namespace raft::redis::set_time_test
