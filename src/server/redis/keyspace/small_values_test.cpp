// A small hash keeps its order, and no reply shows how a small sorted set is packed.
#include <algorithm>
#include <format>

#include <gtest/gtest.h>

#include "redis/keyspace/keyspace_test_support.h"
#include "redis/keyspace/sorted_set.h"
#include "redis/session_test_support.h"

namespace raft::redis::small_values_test {
namespace {

struct SmallValues : testing::Test {
  std::string say(const std::string& lines) { return member.talk(session, lines + "\n"); }
  void restart() {
    const std::string bytes = keyspace_support::savedBytes(member.store);
    member.store = Store();
    ASSERT_TRUE(keyspace_support::loadBytes(member.store, bytes));
  }
  static std::string arrayOf(const std::vector<std::string>& names) {
    std::string bytes = std::format("*{}\r\n", names.size());
    for (const std::string& name : names) bytes += std::format("${}\r\n{}\r\n", name.size(), name);
    return bytes;
  }

  InProcessServer member;
  RespSession session{member.service, 1, "127.0.0.1:1"};
};

TEST_F(SmallValues, AHashKeepsTheOrderInWhichItsFieldsWereAdded) {
  Random random = {.seed = 1};
  std::vector<std::string> names;
  while (names.size() < 512) {
    const std::string name = std::to_string(random.below(8 + (2 * names.size())));
    const std::uint64_t deed = random.below(6);
    if (deed == 0) say("HDEL h " + name);
    if (deed == 1) say("HPEXPIRE h 1 FIELDS 1 " + name);
    if (deed >= 2) say("HINCRBY h " + name + " 1");
    if (deed < 2) std::erase(names, name);
    if (deed >= 2 && !std::ranges::contains(names, name)) names.push_back(name);
    member.clock += 2;
    if (random.below(100) == 0) restart();
    ASSERT_EQ(say("HKEYS h\nHLEN h"), arrayOf(names) + std::format(":{}\r\n", names.size()));
    ASSERT_EQ(say("HSCAN h 0 NOVALUES"), "*2\r\n$1\r\n0\r\n" + arrayOf(names));
  }
  say("HSET h one 1 more 1");
  restart();
  EXPECT_EQ(say("HLEN h"), ":514\r\n");
}

TEST_F(SmallValues, AHashOfAnEarlierVersionPutsNewFieldsLast) {
  member.version = 6;
  say("HSET h c 1 b 1 a 1");
  const std::string before = say("HKEYS h").substr(4);
  member.version = 7;
  say("HSET h z 1 y 1");
  EXPECT_EQ(say("HKEYS h"), "*5\r\n" + before + "$1\r\nz\r\n$1\r\ny\r\n");
  EXPECT_EQ(say("HDEL h a b c y z\nEXISTS h"), ":5\r\n:0\r\n");
}

TEST_F(SmallValues, NoMemberIsTakenForTheOrderOfAHash) {
  const std::string longName(100, 'x');
  say("ZADD z 1 a 2 \x82 0 " + longName + "\nZREM z " + longName);
  EXPECT_EQ(say("ZSCAN z 0"), "*2\r\n$1\r\n0\r\n" + arrayOf({"a", "1", "\x82", "2"}));
}

// A set that has shrunk is folded only after a restart.
TEST_F(SmallValues, ASortedSetRepliesAlikeFoldedOrNot) {
  for (const MachineVersion version : {2U, 6U, 7U}) {
    member.version = version;
    say("DEL z");
    for (int i = -70; i < 70; ++i) say(std::format("ZADD z {}.5 m{}", i % 9, i));
    say("ZREMRANGEBYRANK z 20 120");
    const auto outcome = [&] {
      const Elements& set = member.store.data().database(0).find("z")->elements();
      return std::tuple(say("ZRANDMEMBER z -9\nZSCAN z 0\nZUNION 2 z z WITHSCORES\nZRANK z m8\n"
                            "ZCOUNT z -3 8\nZINTERCARD 2 z z\nMEMORY USAGE z"),
                        set.bytes(), set.digest(), sorted_set::firstRankAt(set));
    };
    auto expected = outcome();
    EXPECT_EQ(std::exchange(std::get<3>(expected), 0), 39);
    restart();
    EXPECT_EQ(outcome(), expected);
  }
}

}  // namespace
}  // namespace raft::redis::small_values_test
