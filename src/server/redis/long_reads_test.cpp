// Which reads visit so much data that they leave the event loop.
#include <format>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "redis/keyspace/keyspace_test_support.h"
#include "redis/session_test_support.h"

namespace raft::redis::long_reads_test {
namespace {

class LongRead : public testing::Test {
 protected:
  // Runs the command so many times, with its number in place of {0}, and 30 kB in place of {1}.
  void repeat(int times, std::string_view command) {
    for (int i = 1; i <= times; ++i) {
      const std::string line = std::vformat(command, std::make_format_args(i, ballast_));
      ASSERT_FALSE(member_.talk(session_, line + '\n').starts_with('-')) << command;
    }
  }
  void expectLongAndShort(std::string_view longRead, std::string_view shortRead) const {
    EXPECT_TRUE(isLong(longRead)) << longRead;
    EXPECT_FALSE(isLong(shortRead)) << shortRead;
  }

 private:
  bool isLong(std::string_view command) const {
    std::string request = beginRequest({});
    appendCommand(request, keyspace_support::partsOf(command));
    return member_.store.isLongRead(request, latestVersion);
  }

  InProcessServer member_;
  RespSession session_{member_.service, 1, "127.0.0.1:1"};
  std::string ballast_ = std::string(30'000, 'x');
};

TEST_F(LongRead, OfStringsDependsOnTheRangeOrTheKeys) {
  repeat(1, "SETRANGE text 2000000 x");
  repeat(20, "SET small{0} x");
  expectLongAndShort("BITCOUNT text", "BITCOUNT text 0 99");
  expectLongAndShort("BITPOS text 1", "BITPOS text 1 -99");
  expectLongAndShort("KEYS *", "SCAN 0 COUNT 2");
  expectLongAndShort("SCAN 0 COUNT 99", "SCAN 0 COUNT many");
  std::string count = "PFCOUNT";
  for (int i = 0; i < 99; ++i) count += " key";
  expectLongAndShort(count, "PFCOUNT key key");
}

TEST_F(LongRead, OfCollectionsDependsOnTheElementsThatItVisits) {
  repeat(40, "ZADD sorted {0} {0}{1}");
  repeat(20, "SADD set {0}{1}");
  expectLongAndShort("ZRANGE sorted 0 -1", "ZRANGE sorted 0 9");
  expectLongAndShort("ZSCAN sorted 0 COUNT 99", "SSCAN set 0 COUNT 99");
  expectLongAndShort("ZUNION 2 set set", "SUNION set missing");
  expectLongAndShort("SORT_RO sorted ALPHA", "SORT_RO missing ALPHA");
}

TEST_F(LongRead, OfAStreamDependsOnItsGroupsConsumersAndPendingEntries) {
  repeat(1100, "XADD jobs {0} field value");
  repeat(600, "XGROUP CREATE jobs group{0} 0");
  repeat(600, "XREADGROUP GROUP group1 consumer{0} COUNT 2 STREAMS jobs >");
  repeat(40, "XADD large {0} field {1}");
  expectLongAndShort("XINFO STREAM large FULL", "XINFO STREAM large");
  expectLongAndShort("XINFO GROUPS jobs", "XINFO GROUPS large");
  expectLongAndShort("XINFO CONSUMERS jobs group1", "XINFO CONSUMERS jobs group2");
  expectLongAndShort("XPENDING jobs group1 - + 2000", "XPENDING jobs group1 - 9 2000");
}

}  // namespace
}  // namespace raft::redis::long_reads_test
