// The cost of a command follows its answer, and the shortcuts give the answers of the long way.
#include <bit>
#include <format>

#include <gmock/gmock.h>

#include "redis/keyspace/hyperloglog.h"
#include "redis/keyspace/keyspace_test_support.h"
#include "redis/session_test_support.h"

namespace raft::redis::costs_test {
namespace {

struct Costs : testing::Test {
  std::string say(const std::string& lines) { return member.talk(session, lines + "\n"); }
  std::uint64_t workOf(std::string_view line) {
    const std::vector<std::string_view> args = keyspace_support::partsOf(line);
    Dataset data = member.store.data();
    RequestState request = {.version = member.version};
    std::string text;
    Reply reply(text, Protocol::Resp2);
    execute(*findCommand(args[0], member.version), WriteCall{args, reply, data, request});
    EXPECT_FALSE(isErrorReply(text)) << text;
    return request.work;
  }
  const Item& item(std::string_view key) { return *member.store.data().database(0).find(key); }

  InProcessServer member;
  RespSession session{member.service, 1, "127.0.0.1:1"};
};

TEST_F(Costs, ACountOfAnIntersectionEndsAtItsLimit) {
  say("EVAL \"for i = 1, 20000 do redis.call('SADD', 's', i) redis.call('ZADD', 'z', i, i) end\" "
      "0");
  for (const char* line : {"SINTERCARD 2 s s LIMIT 1", "ZINTERCARD 2 z s LIMIT 2"}) {
    EXPECT_LT(workOf(line), maxCheapWork) << line;
    session.receive(std::string(line) + "\n");
    std::string out;
    const PendingRequest request = session.processInput(out).value_or(PendingRequest());
    EXPECT_FALSE(member.store.isLongRead(request.bytes, member.version));
    session.complete(member.answer(request), out);
    EXPECT_EQ(out, std::format(":{}\r\n", std::string_view(line).back()));
  }
  EXPECT_EQ(say("ZINTERCARD 2 z s"), ":20000\r\n");
  member.version = 6;
  EXPECT_GT(workOf("SINTERCARD 2 s s LIMIT 1"), 20'000 * workPerLookup);
}

TEST_F(Costs, ALongStringMovesWithoutACopyAndItsCopiesStayApart) {
  say("SETRANGE a 1000000 x");
  const char* bytes = item("a").value().data();
  EXPECT_EQ(workOf("RENAME a b"), 0);
  say("MULTI\nRENAME a b\nEXPIRE b 100\nEXEC\nCOPY b c\nCOPY b d");
  EXPECT_EQ(static_cast<const void*>(item("b").value().data()), bytes);
  say("SETRANGE c 0 c\n" + inResp({"SET", "d", std::string(1'000'001, 'd')}));
  EXPECT_EQ(say("BITCOUNT b\nGETRANGE c 0 0\nGETRANGE d 0 0"), ":4\r\n$1\r\nc\r\n$1\r\nd\r\n");
}

TEST_F(Costs, AHyperLogLogIsAsIfAllRegistersWereUnpacked) {
  HyperLogLog all;
  for (int i = 0; i < 3000; ++i) {
    const std::string element = std::to_string(i % 2900);
    ASSERT_EQ(say("PFADD h " + element), all.add(element) ? ":1\r\n" : ":0\r\n");
    if (i % 7 != 0) continue;
    ASSERT_EQ(item("h").value(), all.encode());
    const std::string count = std::format(":{}\r\n", all.count());
    ASSERT_EQ(say("PFCOUNT h\nPFCOUNT h\nPFCOUNT h none"), std::format("{0}{0}{0}", count));
  }
  EXPECT_TRUE(HyperLogLog::isDense(item("h").value()));
  say("SETRANGE h 0 X");
  EXPECT_THAT(say("PFCOUNT h"), testing::StartsWith("-WRONGTYPE"));
}

TEST_F(Costs, BitsAreCountedAndFoundAtEachSize) {
  Random random = {.seed = 1};
  std::string bytes;
  for (int ones = 0; bytes.size() < 800;) {
    bytes += static_cast<char>(bytes.size() < 300 ? 255 : random.below(256));
    ones += std::popcount(static_cast<std::uint8_t>(bytes.back()));
    const std::size_t bit = 9 * bytes.size();
    ASSERT_EQ(say(inResp({"SET", "a", bytes}) +
                  std::format("BITCOUNT a\nSETBIT b {0} 1\nBITPOS b 1\nSETBIT b {0} 0", bit)),
              std::format("+OK\r\n:{}\r\n:0\r\n:{}\r\n:1\r\n", ones, bit));
  }
}

}  // namespace
}  // namespace raft::redis::costs_test
