#include "redis/waiting/waiters.h"

#include <gmock/gmock.h>

#include "redis/seeds_test_support.h"
#include "redis/waiting/parking.h"
#include "redis/waiting/waiters_test_support.h"

namespace raft::redis::waiters_test {
namespace {

using testing::StartsWith;
using waiters_support::Ending;
using waiters_support::Failure;
using waiters_support::FakeMember;
using waiters_support::Words;

class Waiting : public testing::Test, protected FakeMember {};

TEST_F(Waiting, AListWithElementsTakesOneEntryAndNoRead) {
  run({"RPUSH", "q", "a"});
  block(1, {"BLPOP", "none", "q", "0"});
  EXPECT_TRUE(reads.empty());
  endCall();
  EXPECT_EQ(replies[1], inResp({"q", "a"}));
  EXPECT_TRUE(calls.empty());
}

TEST_F(Waiting, ThereAreNoMorePopsThanElementsAndALoserKeepsItsPlace) {
  for (std::uint64_t client = 1; client <= 100; ++client) block(client, {"BLPOP", "q", "0"});
  endReads();
  EXPECT_TRUE(calls.empty());
  EXPECT_EQ(waiters.blockedCount(), 100U);
  run({"RPUSH", "q", "a", "b"});
  EXPECT_EQ(calls.size(), 2U);
  run({"LPOP", "q"});
  endAll();
  run({"RPUSH", "q", "c"});
  endAll();
  EXPECT_THAT(finished, testing::ElementsAre(1, 2));
  EXPECT_EQ(replies[2], inResp({"q", "c"}));
}

TEST_F(Waiting, ANullNeedsAReadIndexAndNoOpenPop) {
  block(1, {"BLPOP", "q", "1"});
  pass(2000);
  EXPECT_EQ(replies[1], "");
  endReads();
  EXPECT_EQ(replies[1], "*-1\r\n");
  block(2, {"BLPOP", "q", "1"});
  endReads();
  run({"RPUSH", "q", "a"});
  pass(2000);
  EXPECT_EQ(run({"CLIENT", "UNBLOCK", "2"}), ":1\r\n");
  EXPECT_EQ(replies[2], "");
  endAll();
  EXPECT_EQ(replies[2], inResp({"q", "a"}));
}

TEST_F(Waiting, AKeyThatWasNeverSeenEmptyGivesNoNull) {
  run({"RPUSH", "q", "a"});
  block(1, {"BLPOP", "q", "0"});
  block(2, {"BLPOP", "q", "1"});
  endReads();
  pass(2000);
  failCall(Failure::Refused);
  endAll();
  EXPECT_THAT(replies[1], StartsWith("-CLUSTERDOWN"));
  EXPECT_EQ(replies[2], inResp({"q", "a"}));
}

TEST_F(Waiting, ARefusedOrLatePopIsTriedAgainAndAnUnknownOneIsNot) {
  block(1, {"BLPOP", "q", "0"});
  endReads();
  run({"RPUSH", "q", "a"});
  failCall(Failure::Refused);
  EXPECT_TRUE(calls.empty());
  pass(waiterRetryMillis);
  pass(5001);
  endCall();
  EXPECT_EQ(run({"LLEN", "q"}), ":1\r\n");
  failCall(Failure::Unknown);
  EXPECT_EQ(replies[1], "-UNKNOWN Why.\r\n");
}

TEST_F(Waiting, ARefusalForGoodEndsTheWaitAndAClientThatHasLeftGetsNoError) {
  block(1, {"BRPOP", "q", "0"});
  block(2, {"BRPOP", "q", "0"});
  endReads();
  run({"LPUSH", "q", "a", "b"});
  left.insert(2);
  failCall(Failure::RefusedForGood);
  failCall(Failure::Unknown);
  EXPECT_THAT(replies[1], StartsWith("-CLUSTERDOWN"));
  EXPECT_EQ(replies[2], "");
  EXPECT_EQ(finished.size(), 2U);
}

TEST_F(Waiting, AWrongTypeIsAnErrorAtOnceButWakesNobody) {
  block(1, {"BLPOP", "q", "0"});
  endReads();
  run({"SADD", "q", "a"});
  EXPECT_TRUE(calls.empty());
  block(2, {"BLPOP", "q", "0"});
  endAll();
  EXPECT_THAT(replies[2], StartsWith("-WRONGTYPE"));
  EXPECT_EQ(waiters.blockedCount(), 1U);
}

TEST_F(Waiting, EachWayToFillAKeyWakes) {
  const auto wakes = [&](Words words, std::string_view database = "0") {
    run({"SELECT", database});
    run({"RPUSH", "from", "a"});
    run({"RPUSH", database == "0" ? "from" : "q", "a"});
    block(1, {"BLPOP", "q", "0"});
    endReads();
    run(words);
    endAll();
    EXPECT_EQ(std::exchange(replies[1], {}), inResp({"q", "a"})) << *words.begin();
    run({"FLUSHALL"});
  };
  wakes({"RENAME", "from", "q"});
  wakes({"COPY", "from", "q"});
  wakes({"LMOVE", "from", "q", "LEFT", "LEFT"});
  wakes({"EVAL", "redis.call('rpush', 'q', 'a')", "0"});
  wakes({"MOVE", "q", "0"}, "1");
  wakes({"SWAPDB", "0", "1"}, "1");
  EXPECT_EQ(waiters.keyCount(), 0U);
}

TEST_F(Waiting, ElementsGoBackInTheirOrderWhenMemoryIsFull) {
  server.version = 6;  // parks no pop by default
  const std::string large(batchBudgetBytes, 'x');
  const std::string select = inResp({"SELECT", "3"});
  run({"SELECT", "3"});
  run({"RPUSH", "q", "a", "b", large, "d", "e", "f", "g"});
  server.service.limits.memoryBytes = 1;
  block(1, {"BLPOP", "q", "0"}, select);
  block(2, {"BLMPOP", "0", "1", "q", "LEFT", "COUNT", "3"}, select + inResp({"HELLO", "3"}));
  block(3, {"BRPOP", "q", "0"}, select);
  left = {1, 2, 3};
  for (int pops = 0; pops < 3; ++pops) endCall();
  failCall(Failure::Refused);
  pass(waiterRetryMillis);
  endAll();
  EXPECT_EQ(run({"LRANGE", "q", "0", "-1"}), inResp({"a", "b", large, "d", "e", "f", "g"}));
  EXPECT_EQ(replies[1] + replies[2] + replies[3], "");
}

TEST_F(Waiting, MembersGoBackWithTheirScores) {
  server.version = 6;
  run({"ZADD", "z", "0.1", "a", "2", "b", "3", "c", "inf", "d"});
  const std::string before = run({"ZRANGE", "z", "0", "-1", "WITHSCORES"});
  block(1, {"BZPOPMIN", "z", "0"});
  block(2, {"BZMPOP", "0", "1", "z", "MAX", "COUNT", "3"}, inResp({"HELLO", "3"}));
  block(3, {"BZPOPMAX", "z", "0"});
  EXPECT_EQ(calls.size(), 2U);
  left = {1, 2, 3};
  endAll();
  EXPECT_EQ(run({"ZRANGE", "z", "0", "-1", "WITHSCORES"}), before);
}

TEST_F(Waiting, ReadersOfAStreamCostNoEntryAndEachHasItsOwnId) {
  run({"XADD", "s", "1-0", "f", "v"});
  block(1, {"XREAD", "BLOCK", "0", "STREAMS", "s", "3-0"});
  block(2, {"XREAD", "BLOCK", "0", "STREAMS", "s", "$"});
  run({"XADD", "s", "2-0", "f", "v"});  // another member may have acknowledged this already
  endAll();
  run({"XADD", "s", "3-0", "f", "v"});
  endAll();
  EXPECT_EQ(replies[1], "");
  EXPECT_EQ(replies[2], run({"XREAD", "STREAMS", "s", "2-0"}));
  EXPECT_EQ(server.entries, 3U);
}

TEST_F(Waiting, EachGroupHasItsOwnEntriesAndItsLossIsAnError) {
  run({"XGROUP", "CREATE", "s", "g", "$", "MKSTREAM"});
  run({"XGROUP", "CREATE", "s", "h", "$"});
  for (std::uint64_t client = 1; client <= 5; ++client) {
    const std::string_view group = client <= 3 ? "g" : "h";
    block(client, {"XREADGROUP", "GROUP", group, "c", "BLOCK", "0", "STREAMS", "s", ">"});
    endAll();
  }
  EXPECT_EQ(server.entries, 4U);  // two have made the consumers
  run({"XADD", "s", "1-0", "f", "v"});
  EXPECT_EQ(calls.size(), 2U);
  endAll();
  run({"XGROUP", "DESTROY", "s", "g"});
  endAll();
  EXPECT_THAT(replies[3], StartsWith("-NOGROUP"));
  run({"SET", "s", "x"});
  endAll();
  EXPECT_THAT(replies[5], StartsWith("-WRONGTYPE"));
  EXPECT_THAT(finished, testing::ElementsAre(1, 4, 2, 3, 5));
}

// Elements are numbers that rise. Clients come, time out and leave; another member takes elements.
class Crowd : public FakeMember {
 public:
  explicit Crowd(std::uint64_t seed) : random_{.seed = seed} {
    if (seed % 2 == 0) server.version = 6;
  }

  void abandon(const Receipt& receipt) override {
    std::string request = beginRequest({});
    parking::appendVerdict(request, receipt, parking::Verdict::Redeliver);
    server.answer({request});
  }

  void step() {
    const std::string key = randomKey();
    switch (random_.below(12)) {
      case 0:
      case 1: run({"RPUSH", key, "#" + std::to_string(++pushed)}); break;
      case 2: taken += run({"LPOP", key}); break;
      case 3: block(++clients, {"BLPOP", key, randomKey(), random_.below(2) ? "0" : "0.1"}); break;
      case 4: block(++clients, {"BLMPOP", "0", "1", key, "LEFT", "COUNT", "2"}); break;
      case 5: endReads(); break;
      case 6: pass(static_cast<Millis>(random_.below(60))); break;
      case 7: disturb(clients - std::min(clients, random_.below(8))); break;
      default:
        if (!calls.empty()) random_.below(10) == 0 ? failCall(Failure::Refused) : endCall();
    }
  }

  std::uint64_t pushed = 0;
  std::uint64_t clients = 0;
  std::string taken;

 private:
  std::string randomKey() { return "k" + std::to_string(random_.below(3)); }
  void disturb(std::uint64_t client) {
    const auto ending = static_cast<Ending>(random_.below(4));
    if (ending == Ending::None) left.insert(client);  // and the member has not noticed
    waiters.end(client, ending);
    isLoading = random_.below(8) == 0;
    if (!isLoading) waiters.onAllKeysChanged();
    advance();
  }

  Random random_;
};

TEST(Seeded, NoElementIsLostOrDoubledOrLeftBesideAWaiter) {
  seeds_support::forEachSeed(50, [&](std::uint64_t seed) {
    Crowd crowd(seed);
    for (int step = 0; step < 300; ++step) crowd.step();
    if (std::exchange(crowd.isLoading, false)) crowd.waiters.onAllKeysChanged();
    crowd.pass(1000);
    crowd.endAll();
    std::uint64_t emptyKeys = 0;
    std::string all = crowd.taken;
    for (const std::string_view key : {"k0", "k1", "k2"}) {
      const std::string rest = crowd.run({"LRANGE", key, "0", "-1"});
      emptyKeys += rest == "*0\r\n" ? 1U : 0U;
      all += rest;
    }
    EXPECT_LE(crowd.waiters.keyCount(), emptyKeys);
    EXPECT_EQ(crowd.waiters.blockedCount() + crowd.finished.size(), crowd.clients);
    for (const auto& [client, reply] : crowd.replies) all += reply;
    EXPECT_EQ(std::ranges::count(all, '#'), crowd.pushed);
    for (std::uint64_t each = 1; each <= crowd.pushed; ++each) {
      ASSERT_TRUE(all.contains("#" + std::to_string(each) + "\r\n")) << each;
    }
  });
}

TEST(Seeded, OneKeyServesInTheOrderOfArrival) {
  seeds_support::forEachSeed(50, [&](std::uint64_t seed) {
    Random random = {.seed = seed};
    FakeMember member;
    std::uint64_t clients = 0;
    std::uint64_t pushed = 0;
    for (int step = 0; step < 100; ++step) {
      const std::uint64_t choice = random.below(4);
      if (choice == 0) member.block(++clients, {"BRPOP", "q", "0"});
      if (choice == 1) member.run({"LPUSH", "q", std::to_string(++pushed)});
      if (choice == 2) member.endReads();
      if (choice == 3 && !member.calls.empty()) member.endCall();
    }
    member.endAll();
    EXPECT_EQ(member.server.entries, pushed + std::min(clients, pushed));
    for (std::uint64_t client = 1; client <= std::min(clients, pushed); ++client) {
      ASSERT_EQ(member.replies[client], inResp({"q", std::to_string(client)}));
    }
  });
}

}  // namespace
}  // namespace raft::redis::waiters_test
