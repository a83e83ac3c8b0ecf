// The commands for bits, where a comparison with Redis cannot go: at the limits, and in their work.
#include "redis/lua/eval_test_support.h"

namespace raft::redis::bits_test {
namespace {

using Bits = eval_support::ScriptTest;
using eval_support::Words;

TEST_F(Bits, AreCountedInEachRange) {
  const std::string value = "\x81 more than a word \xff\x01";
  say({"SET", "k", value});
  const int size = 8 * static_cast<int>(value.size());
  for (int first = 0; first < size; first += 7) {
    int ones = 0;
    for (int last = first; last < size; ++last) {
      ones += (static_cast<std::uint8_t>(value[last / 8]) >> (7 - last % 8)) & 1;
      ASSERT_EQ(say({"BITCOUNT", "k", std::to_string(first), std::to_string(last - size), "BIT"}),
                ":" + std::to_string(ones));
    }
  }
}

TEST_F(Bits, EndWithTheLargestValue) {
  header.limits.requestBytes = 10;
  EXPECT_EQ(say({"SETBIT", "k", "79", "1"}), ":0");
  EXPECT_EQ(say({"GETBIT", "k", "79"}), ":1");
  EXPECT_EQ(say({"SETBIT", "k", "80", "1"}), "-ERR bit offset is not an integer or out of range");
  EXPECT_EQ(say({"GETBIT", "k", "80"}), "-ERR bit offset is not an integer or out of range");
  EXPECT_EQ(say({"STRLEN", "k"}), ":10");
  header.limits.memoryBytes = 1;
  EXPECT_TRUE(say({"SETBIT", "k", "0", "1"}).starts_with("-OOM "));
  EXPECT_EQ(say({"BITCOUNT", "k"}), ":1");
}

TEST_F(Bits, ThatStayTheSameAreNoWrite) {
  say({"SET", "k", "\x80", "PX", "50"});
  const std::uint64_t revision = store.data().database(0).revision();
  EXPECT_EQ(say({"SETBIT", "k", "0", "1"}), ":1");
  EXPECT_EQ(store.data().database(0).revision(), revision);
  EXPECT_EQ(say({"SETBIT", "k", "8", "0"}), ":0");
  EXPECT_EQ(say({"STRLEN", "k"}), ":2");
  EXPECT_EQ(say({"PTTL", "k"}), ":50");
}

TEST_F(Bits, ChargeTheBytesThatTheyAddOrCount) {
  const Words count = {"BITCOUNT", "k"};
  EXPECT_EQ(send({{"SETBIT", "k", "31999999", "1"}, count, count, count}).size(), 3U);
  const Words countOneByte = {"BITCOUNT", "k", "-1", "-1"};
  EXPECT_EQ(send(std::vector(9, countOneByte)).size(), 9U);
}

}  // namespace
}  // namespace raft::redis::bits_test
