#include "redis/waiting/redelivery.h"

#include <gmock/gmock.h>

#include "redis/keyspace/keyspace_test_support.h"
#include "redis/waiting/waiters_test_support.h"

namespace raft::redis::redelivery_test {
namespace {

using keyspace_support::loadBytes;
using keyspace_support::partsOf;
using keyspace_support::savedBytes;
using parking::Verdict;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;
using testing::StartsWith;

class Parking : public testing::Test {
 protected:
  static Redelivery process(std::uint32_t member, std::uint64_t start) {
    Redelivery made(start);
    made.setMember(member);
    return made;
  }

  std::string run(const std::string& line) { return server.talk(session_, line + "\n"); }
  std::string pop(const Receipt& receipt, std::string_view line, const RequestHeader& header = {}) {
    std::string request = beginRequest(header);
    parking::appendPark(request, receipt, partsOf(line));
    const std::string answer = server.answer({request});
    std::string_view replies = answer;
    return std::string(takeReply(replies));
  }
  Redelivery::Outcome propose(Redelivery& member) {
    const std::string request = member.takeRequest();
    return request.empty() ? Redelivery::Outcome() : member.onAnswer(server.answer({request}));
  }
  const ParkedPops& parked() const { return server.store.data().parked; }

  InProcessServer server;
  Redelivery one = process(1, 7);

 private:
  RespSession session_{server.service, 1, "a:1"};
};

TEST_F(Parking, AReleasedPopLeavesNothingAndAnAbandonedOneGoesBack) {
  run("RPUSH q a b c");
  const std::uint64_t bytes = server.store.data().bytes();
  const Receipt first = one.open();
  EXPECT_EQ(pop(first, "BRPOP none q 0"), inResp({"q", "c"}));
  EXPECT_EQ(run("LRANGE q 0 -1"), inResp({"a", "b"}));
  one.settle(first, Verdict::Redeliver);
  EXPECT_THAT(propose(one).recovered, IsEmpty());
  EXPECT_EQ(server.store.data().bytes(), bytes);
  const Receipt second = one.open();
  EXPECT_EQ(pop(second, "BRPOP q 0"), inResp({"q", "c"}));
  one.settle(second, Verdict::Release);
  propose(one);
  one.settle(second, Verdict::Redeliver);
  propose(one);
  EXPECT_EQ(run("LRANGE q 0 -1"), inResp({"a", "b"}));
  EXPECT_EQ(parked().size(), 0U);
  EXPECT_EQ(one.takeRequest(), "");
}

TEST_F(Parking, EachKindOfPopIsUndoneInItsDatabaseAndItsOrderWithFullMemory) {
  run("SELECT 3\nRPUSH l a b c d e f g\nZADD z -inf a 0.1 b 3 c 1e300 d 4e-320 e");
  const std::string show = "LRANGE l 0 -1\nZRANGE z 0 -1 WITHSCORES";
  const std::string before = run(show);
  for (const Protocol protocol : {Protocol::Resp2, Protocol::Resp3}) {
    for (const char* line : {"BLPOP l 0", "blpop l 0", "BRPOP l 0", "BLMPOP 0 1 l LEFT COUNT 2",
                             "BLMPOP 0 1 l RIGHT COUNT 9", "BZPOPMIN z 0", "BZPOPMAX z 0",
                             "BZMPOP 0 1 z MAX COUNT 9"}) {
      const Receipt receipt = one.open();
      pop(receipt, line, {.protocol = protocol, .limits = {.memoryBytes = 1}, .database = 3});
      one.settle(receipt, Verdict::Redeliver);
    }
    EXPECT_EQ(run("DBSIZE"), ":0\r\n");
    const std::string verdicts = one.takeRequest().substr(beginRequest({}).size());
    one.onAnswer(server.answer({beginRequest({.limits = {.memoryBytes = 1}}) + verdicts}));
    EXPECT_EQ(run(show), before);
  }
}

TEST_F(Parking, APopThatTakesNothingOutOfTheStoreParksNothing) {
  run("SET s v\nRPUSH q " + std::string(2000, 'x'));
  EXPECT_EQ(pop(one.open(), "BRPOP none 0"), "*-1\r\n");
  EXPECT_THAT(pop(one.open(), "BRPOP s 0"), StartsWith("-WRONGTYPE"));
  EXPECT_THAT(pop(one.open(), "BRPOP q 0", {.limits = {.requestBytes = 256, .replyBytes = 1024}}),
              StartsWith("-ERR the reply would have more"));
  EXPECT_THAT(pop(one.open(), "BRPOPLPUSH q r 0"), StartsWith("$2000"));
  EXPECT_THAT(pop(one.open(), "FLUSHALL"), StartsWith("-ERR"));
  EXPECT_EQ(parked().size(), 0U);
  EXPECT_EQ(run("DBSIZE"), ":2\r\n");
}

TEST_F(Parking, NeitherAClientNorAScriptNorVersion1HasTheMembersCommands) {
  run("RPUSH q a");
  EXPECT_THAT(run("\"\" release x"), StartsWith("-ERR unknown command"));
  EXPECT_THAT(run("EVAL \"return redis.call('', 'release', 'x')\" 0"), StartsWith("-ERR Unknown"));
  server.version = 1;
  EXPECT_THAT(pop(one.open(), "BRPOP q 0"), StartsWith("-ERR unknown command"));
}

TEST_F(Parking, AKeyOfAnotherTypeIsReported) {
  run("RPUSH q a");
  const Receipt receipt = one.open();
  pop(receipt, "BRPOP q 0");
  run("SET q v");
  one.settle(receipt, Verdict::Redeliver);
  EXPECT_EQ(propose(one).lost, 1U);
  EXPECT_EQ(parked().size(), 0U);
}

TEST_F(Parking, AVerdictIsSentUntilItHasAReply) {
  run("RPUSH q a");
  const Receipt receipt = one.open();
  pop(receipt, "BRPOP q 0");
  one.settle(receipt, Verdict::Redeliver);
  server.answer({one.takeRequest()});
  EXPECT_EQ(one.takeRequest(), "");
  one.onAnswer("");
  EXPECT_EQ(propose(one).lost, 0U);
  EXPECT_EQ(one.takeRequest(), "");
  EXPECT_EQ(run("LRANGE q 0 -1"), inResp({"a"}));
}

TEST_F(Parking, AMembersNextProcessPutsBackAllThatTheLastHasParked) {
  constexpr std::uint64_t count = maxVerdictsPerRequest + 5;
  for (std::uint64_t job = 0; job < count; ++job) run("LPUSH q " + std::to_string(job));
  const std::string before = run("LRANGE q 0 -1");
  for (std::uint64_t job = 0; job < count; ++job) pop(one.open(), "BRPOP q 0");
  const Redelivery::ClusterView cluster = {.leads = true, .members = {1, 2}};
  Redelivery other = process(2, 7);
  for (Redelivery* member : {&one, &other}) {
    member->review(parked(), cluster, 100 * redeliveryDelayMillis);
    EXPECT_EQ(member->takeRequest(), "");
  }
  Redelivery next = process(1, 3);
  for (const std::uint64_t part : {maxVerdictsPerRequest, std::uint64_t{5}}) {
    next.review(parked(), {.members = {1, 2}}, 0);
    EXPECT_THAT(propose(next).recovered, ElementsAre(Pair(1, part)));
  }
  EXPECT_EQ(run("LRANGE q 0 -1"), before);
}

TEST_F(Parking, TheLeaderWaitsForAMemberInTroubleAsLongAsThatSettlesItsPops) {
  run("RPUSH q a b");
  const Receipt first = one.open();
  pop(first, "BRPOP q 0");
  pop(one.open(), "BRPOP q 0");
  Redelivery two = process(2, 1);
  const auto recoveredAfter = [&](Millis elapsed, bool leads) {
    two.review(parked(), {.leads = leads, .members = {1, 2}, .inTrouble = {1}}, elapsed);
    return propose(two).recovered;
  };
  EXPECT_THAT(recoveredAfter(0, true), IsEmpty());
  EXPECT_THAT(recoveredAfter(redeliveryDelayMillis - 1, true), IsEmpty());
  one.settle(first, Verdict::Release);
  propose(one);
  EXPECT_THAT(recoveredAfter(1, true), IsEmpty());
  EXPECT_THAT(recoveredAfter(redeliveryDelayMillis, false), IsEmpty());
  EXPECT_THAT(recoveredAfter(0, true), ElementsAre(Pair(1, 1)));
  EXPECT_EQ(run("LRANGE q 0 -1"), inResp({"a"}));
}

TEST_F(Parking, TheLeaderDoesNotWaitForARemovedMember) {
  run("RPUSH q a");
  pop(one.open(), "BRPOP q 0");
  Redelivery two = process(2, 1);
  two.review(parked(), {.leads = true, .members = {2}}, 0);
  EXPECT_THAT(propose(two).recovered, ElementsAre(Pair(1, 1)));
}

TEST_F(Parking, WithoutTheSettingNoOtherProcessPutsAPopBack) {
  run("RPUSH q a");
  pop(one.open(), "BRPOP q 0");
  const Redelivery::ClusterView cluster = {
      .leads = true, .members = {1, 2}, .inTrouble = {1}, .redelivers = false};
  Redelivery leader = process(2, 1);
  for (int i = 0; i < 3; ++i) leader.review(parked(), cluster, redeliveryDelayMillis);
  EXPECT_EQ(leader.takeRequest(), "");
  Redelivery next = process(1, 8);
  next.review(parked(), cluster, 0);
  EXPECT_THAT(propose(next).recovered, IsEmpty());
  EXPECT_EQ(parked().size(), 0U);
  EXPECT_EQ(run("EXISTS q"), ":0\r\n");
}

TEST_F(Parking, APopFollowsASwapAndEndsWithAFlush) {
  const auto keysAfter = [&](const std::string& line) {
    run("FLUSHALL\nSELECT 1\nRPUSH q a");
    const Receipt receipt = one.open();
    pop(receipt, "BRPOP q 0", {.database = 1});
    run(line);
    one.settle(receipt, Verdict::Redeliver);
    propose(one);
    return std::pair(server.store.data().database(1).size(), server.store.data().keyCount());
  };
  EXPECT_THAT(keysAfter("SWAPDB 1 2"), Pair(0, 1));
  EXPECT_THAT(keysAfter("SWAPDB 2 1\nSWAPDB 2 1\nSELECT 2\nFLUSHDB"), Pair(1, 1));
  EXPECT_THAT(keysAfter("FLUSHDB"), Pair(0, 0));
  EXPECT_THAT(keysAfter("FLUSHALL"), Pair(0, 0));
  server.version = 6;
  EXPECT_THAT(keysAfter("FLUSHALL"), Pair(1, 1));
}

TEST_F(Parking, ANewClusterRedeliversAndAnOlderOneKeepsItsSetting) {
  server.service.version = [this] { return server.version; };
  for (const auto& [first, value] : {std::pair(1U, "yes"), {5U, "no"}, {6U, "no"}, {7U, "yes"}}) {
    server.store = Store();
    server.version = first;
    run("SET a 1\nDEL a");
    server.version = latestVersion;
    EXPECT_EQ(run("CONFIG GET redelivery"), inResp({"redelivery", value})) << first;
    run("SET a 1");
    EXPECT_EQ(run("CONFIG GET redelivery"), inResp({"redelivery", value})) << first;
  }
  server.store = Store();
  run("CONFIG SET redelivery no");
  Store loaded;
  ASSERT_TRUE(loadBytes(loaded, savedBytes(server.store)));
  server.store = loaded;
  run("FLUSHALL");
  EXPECT_EQ(run("CONFIG GET redelivery"), inResp({"redelivery", "no"}));
}

TEST_F(Parking, ASnapshotAndTheDigestHaveTheSettingsAndTheParkedPops) {
  run("CONFIG SET redelivery no");
  run("RPUSH q a b");
  EXPECT_THAT(savedBytes(server.store), StartsWith("RLSTORE1"));
  const Receipt receipt = one.open();
  pop(receipt, "BRPOP q 0");
  std::set<std::uint64_t> digests;
  for (const char* line :
       {"PING", "CONFIG SET redelivery yes", "CONFIG SET notify-keyspace-events KA"}) {
    run(line);
    const std::string bytes = savedBytes(server.store);
    Store loaded;
    ASSERT_TRUE(loadBytes(loaded, bytes));
    EXPECT_EQ(loaded.digest(), server.store.digest());
    EXPECT_EQ(loaded.data().settings, server.store.data().settings);
    digests.insert(loaded.digest());
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      Store cut;
      EXPECT_FALSE(loadBytes(cut, bytes.substr(0, size))) << size;
    }
    server.store = loaded;
  }
  one.settle(receipt, Verdict::Release);
  propose(one);
  digests.insert(server.store.digest());
  EXPECT_EQ(digests.size(), 4U);
}

class ParkingWaiters : public testing::Test, protected waiters_support::FakeMember {};

TEST_F(ParkingWaiters, WithoutTheSettingOnlyAPopThatGotNoReplyReturns) {
  run({"CONFIG", "SET", "redelivery", "no"});
  run({"RPUSH", "q", "a", "b"});
  block(1, {"BRPOP", "q", "0"});
  endAll();
  block(2, {"BRPOP", "q", "0"});
  failCall(waiters_support::Failure::Unknown);
  EXPECT_THAT(released, ElementsAre(1));
  EXPECT_THAT(abandoned, ElementsAre(2));
  EXPECT_THAT(delivered, IsEmpty());
}

TEST_F(ParkingWaiters, Version6ParksOnlyAPopThatRemovesAndOnlyWithTheSetting) {
  server.version = 6;
  run({"RPUSH", "q", "a", "b", "c"});
  block(1, {"BRPOP", "q", "0"});
  endAll();
  run({"CONFIG", "SET", "redelivery", "yes"});
  block(1, {"BRPOPLPUSH", "q", "r", "0"});
  endAll();
  EXPECT_EQ(receipts, 0U);
  block(2, {"BRPOP", "q", "0"});
  endAll();
  EXPECT_EQ(replies[2], inResp({"q", "a"}));
  EXPECT_THAT(delivered, ElementsAre(1));
  EXPECT_EQ(server.store.data().parked.size(), 1U);
}

TEST_F(ParkingWaiters, APopIsAbandonedIfItsClientHasLeftOrItsOutcomeIsUnknown) {
  run({"CONFIG", "SET", "redelivery", "yes"});
  run({"RPUSH", "q", "a", "b"});
  block(1, {"BRPOP", "q", "0"});
  left.insert(1);
  endCall();
  EXPECT_THAT(calls, IsEmpty());  // a second way back would double the element
  block(2, {"BRPOP", "q", "0"});
  failCall(waiters_support::Failure::Unknown);
  EXPECT_THAT(replies[2], StartsWith("-UNKNOWN"));
  EXPECT_THAT(abandoned, ElementsAre(1, 2));
  EXPECT_THAT(delivered, IsEmpty());
}

}  // namespace
}  // namespace raft::redis::redelivery_test
