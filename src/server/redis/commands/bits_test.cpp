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
  EXPECT_TRUE(say({"SETBIT", "k", "80", "1"}).contains("--max-request"));
  EXPECT_TRUE(say({"GETBIT", "k", "80"}).contains("--max-request"));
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

TEST_F(Bits, AreFoundInEachRange) {
  const std::string value = std::string("\x80\0\0\x01\xff\xff\xfe\x10", 8);
  say({"SET", "k", value});
  for (const int bit : {0, 1}) {
    for (int first = 0; first < 64; first += 3) {
      int found = -1;
      for (int last = first; last < 64; ++last) {
        if (found < 0 && ((value[last / 8] >> (7 - last % 8)) & 1) == bit) found = last;
        ASSERT_EQ(say({"BITPOS", "k", std::to_string(bit), std::to_string(first),
                       std::to_string(last), "BIT"}),
                  ":" + std::to_string(found));
      }
    }
  }
}

TEST_F(Bits, AfterTheValueAreZeroUnlessTheRangeEnds) {
  say({"SET", "k", "\xff\xff"});
  EXPECT_EQ(say({"BITPOS", "k", "0", "1"}), ":16");
  EXPECT_EQ(say({"BITPOS", "k", "0", "1", "9"}), ":-1");
  EXPECT_EQ(say({"BITPOS", "k", "0", "2"}), ":-1");
}

TEST_F(Bits, ChargeOnlyTheBytesBeforeTheOneThatIsFound) {
  say({"SETBIT", "k", "31999999", "1"});
  EXPECT_EQ(send(std::vector(9, Words{"BITPOS", "k", "1"})).size(), 3U);
  EXPECT_EQ(send(std::vector(9, Words{"BITPOS", "k", "0"})).size(), 9U);
}

TEST_F(Bits, OfShorterSourcesAreZero) {
  say({"MSET", "long", "ccc", "short", "a"});
  EXPECT_EQ(say({"BITOP", "AND", "k", "long", "short", "long"}), ":3");
  EXPECT_EQ(say({"GET", "k"}), std::string("$3 a\0\0", 6));
  EXPECT_EQ(say({"BITOP", "XOR", "long", "short", "long", "missing"}), ":3");
  EXPECT_EQ(say({"GET", "long"}), "$3 \2cc");
  EXPECT_EQ(say({"BITOP", "NOT", "k", "missing"}), ":0");
  EXPECT_EQ(say({"EXISTS", "k"}), ":0");
}

TEST_F(Bits, ChargeEachSource) {
  say({"SETBIT", "k", "7999999", "1"});
  EXPECT_EQ(send(std::vector(9, Words{"BITOP", "OR", "result", "k", "k", "k"})).size(), 2U);
}

TEST_F(Bits, OfAFieldWrapSaturateOrFail) {
  const std::string most = "9223372036854775807";
  const std::string least = "-9223372036854775808";
  EXPECT_EQ(say({"BITFIELD", "k", "SET", "i64", "3", most, "INCRBY", "i64", "3", "1"}),
            "*2 :0 :" + least);
  EXPECT_EQ(say({"BITFIELD", "k", "OVERFLOW", "SAT", "INCRBY", "i64", "3", "-1"}), "*1 :" + least);
  EXPECT_EQ(say({"BITFIELD", "k", "OVERFLOW", "FAIL", "INCRBY", "u1", "3", "1"}), "*1 $-1");
  EXPECT_EQ(say({"BITFIELD", "k", "OVERFLOW", "SAT", "SET", "i8", "#1", least, "GET", "i8", "8"}),
            "*2 :0 :-128");
  EXPECT_EQ(say({"BITFIELD_RO", "k", "GET", "i1", "3", "GET", "u63", "9999"}), "*2 :-1 :0");
}

TEST_F(Bits, OfAFieldMustFitTheLargestValue) {
  header.limits.requestBytes = 10;
  const std::string error = "-ERR bit offset is not an integer or out of range";
  EXPECT_TRUE(say({"BITFIELD", "k", "SET", "u8", "0", "1", "SET", "u8", "73", "1"})
                  .contains("--max-request"));
  EXPECT_EQ(say({"BITFIELD", "k", "GET", "i64", "#288230376151711744"}), error);
  EXPECT_EQ(say({"EXISTS", "k"}), ":0");
  EXPECT_EQ(say({"BITFIELD", "k", "SET", "u8", "72", "1", "GET", "u8", "79"}), "*2 :0 :128");
}

TEST_F(Bits, OfALongKeyAllowFewerOperations) {
  const std::string key(1'000'000, 'k');
  Words words = {"BITFIELD", key};
  for (int i = 0; i < 1000; ++i) words.insert(words.end(), {"INCRBY", "u8", "0", "1"});
  context.version = 3;
  EXPECT_TRUE(say(words).ends_with(nothingHasChanged));
  context.version = 2;
  EXPECT_EQ(say(words), "-ERR this BITFIELD has too many operations for its key: split it");
  EXPECT_EQ(say({"DBSIZE"}), ":0");
}

}  // namespace
}  // namespace raft::redis::bits_test
