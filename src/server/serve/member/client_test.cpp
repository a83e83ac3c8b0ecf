// Admission, back-pressure and closing.
#include <malloc.h>

#include "serve/member/client_test_support.h"
#include "serve/member/deliveries.h"

namespace raft::serve::client_test {
namespace {

using redis::inResp;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

std::string megabytes(std::size_t count) { return std::string(count * 1'000'000, 'x') + "y"; }

TEST_F(Clients, LargeWritesWaitForTheirTurn) {
  for (int i = 0; i < 30; ++i) connect(inResp({"set", "k", megabytes(7)}));
  EXPECT_LE(member.waitingBytes, maxOpenWriteBytes);
  run();
  for (const auto& stream : streams) EXPECT_EQ(stream->received, "+OK\r\n");
}

TEST_F(Clients, EarlierRequestsDoNotMakeAClientOfABusyMemberSlow) {
  FakeStream& stream = connect(inResp({"set", "k", megabytes(5)}));
  run();
  stream.handlers.received(inResp({"set", "k", megabytes(7)}).substr(0, 5'000'000));
  stream.hasSentMore = true;
  EXPECT_TRUE(clients.at(1).waitsForMember());
}

TEST_F(Clients, WritesThatWaitFailWithTheOneBeforeThem) {
  member.hasLeader = false;
  const FakeStream& first = connect(inResp({"set", "k", megabytes(5)}));
  EXPECT_THAT(talk(inResp({"set", "k", megabytes(5)})), StartsWith("-CLUSTERDOWN"));
  EXPECT_THAT(first.received, StartsWith("-UNKNOWN"));
}

TEST_F(Clients, FullDisksRefuseALargeRequestAlone) {
  talk("mset a 1 b 2\r\n");
  fillDisks(16'000'000);
  const std::string large = inResp({"publish", "news", megabytes(5)});
  EXPECT_THAT(talk("get a\r\npublish news 1\r\n" + large + "del a\r\n"),
              testing::MatchesRegex("[$]1\r\n1\r\n:0\r\n-OOM .* disks are full.*\r\n:1\r\n"));
  EXPECT_THAT(talk(inResp({"del", "b", megabytes(1)})), StartsWith("-OOM"));
  EXPECT_THAT(talk("multi\r\ndel b\r\n" + large + "exec\r\n"), HasSubstr("-EXECABORT"));
  EXPECT_EQ(talk("exists b\r\n"), ":1\r\n");
}

TEST_F(Clients, TheLastRoomIsForDeletionsAndReadsNeedNone) {
  fillDisks(keptRoomBytes[0]);
  const FakeStream& early = connect("publish news 1\r\n");
  run();
  EXPECT_EQ(early.received, "");  // while the alarm is new, more room may be found
  for (int i = 0; i < maxAlarmDelay / tickInterval; ++i) writes.tick();
  run();
  EXPECT_THAT(early.received, StartsWith("-OOM"));
  EXPECT_THAT(talk("publish news 1\r\n"), StartsWith("-OOM"));
  EXPECT_EQ(talk("del a\r\nflushall\r\n"), ":0\r\n+OK\r\n");
  EXPECT_THAT(talk("multi\r\ndel a\r\nexec\r\n"), EndsWith("*1\r\n:0\r\n"));
  fillDisks(keptRoomBytes[2]);
  EXPECT_EQ(talk("flushall\r\n"), "+OK\r\n");
  EXPECT_THAT(talk("del a\r\nexists a\r\n"),
              testing::AllOf(StartsWith("-OOM"), EndsWith(":0\r\n")));
}

TEST_F(Clients, SmallWritesShareTheRoomOfFullDisks) {
  fillDisks(1'000'000);
  for (int i = 0; i < 50; ++i) connect(inResp({"del", std::string(50'000, 'x')}));
  EXPECT_LT(member.waitingBytes, member.shown.logRoom / 3);
  run();
  for (const auto& stream : streams) EXPECT_EQ(stream->received, ":0\r\n");
}

TEST_F(Clients, AWriteThatWaitsWhileTheDisksFillIsJudgedAnew) {
  for (int i = 0; i < 2; ++i) connect(inResp({"set", "k", megabytes(5)}));
  const FakeStream& last = connect("exists a\r\nset a 1\r\n");
  fillDisks(1'000'000);
  run();
  EXPECT_THAT(last.received, StartsWith(":0\r\n-OOM"));
}

TEST_F(Clients, ALargeWriteWaitsForTheAlarmOfADiskThatHasJustFilled) {
  writes.freeDiskBytes = [] { return 0; };
  for (const bool areAllFull : {false, true}) {
    EXPECT_EQ(talk(inResp({"publish", "news", megabytes(5)})), "");
    if (areAllFull) fillDisks(1'000'000);
    for (int i = 0; i < maxAlarmDelay / tickInterval; ++i) writes.tick();
    run();
    EXPECT_THAT(streams.back()->received, StartsWith(areAllFull ? "-OOM" : ":0"));
  }
}

TEST_F(Clients, NoWriteWaitsForLongBehindTheOnlyFullDisk) {
  writes.freeDiskBytes = [] { return 0; };
  member.shown.alarms = {{Error::Code::DiskFull}};
  for (int i = 0; i < maxAlarmDelay / tickInterval; ++i) writes.tick();
  EXPECT_EQ(talk(inResp({"publish", "news", megabytes(5)})), ":0\r\n");
}

TEST_F(Clients, AnIdleOneKeepsNoRequest) {
  const auto allocated = [] { return ::mallinfo2().uordblks + ::mallinfo2().hblkhd; };
  const std::size_t before = allocated();
  const std::string key(redis::batchBudgetBytes, 'x');  // a longer one is for LongReads
  for (int i = 0; i < 10; ++i) {
    talk(inResp({"del", megabytes(1)}) + "*");
    talk(inResp({"del", megabytes(1)}) + inResp({"get", key}));
  }
  EXPECT_LT(allocated(), before + (5 * key.size()));
}

TEST_F(Clients, OneThatDoesNotReadRunsNoFurtherCommand) {
  talk(inResp({"set", "k", megabytes(5)}));
  FakeStream& slow = connect("get k\r\nget k\r\nincr n\r\n");
  slow.reads = false;
  run();
  EXPECT_EQ(talk("exists n\r\n"), ":0\r\n");
  slow.resumeReading();
  run();
  EXPECT_TRUE(slow.received.ends_with(":1\r\n"));
}

TEST_F(Clients, OneThatNeverReadsGetsAnErrorAndIsClosed) {
  talk(inResp({"set", "k", megabytes(5)}));
  FakeStream& slow = connect("get k\r\nget k\r\nincr n\r\n");
  slow.reads = false;
  run();
  for (int i = 0; i <= maxStalledSeconds; ++i) clients.at(2).checkForStall();
  EXPECT_TRUE(slow.unsent.ends_with("have not run\r\n"));
  for (int i = 0; i <= maxStalledSeconds; ++i) clients.at(2).checkForStall();
  EXPECT_TRUE(slow.isBroken);
}

TEST_F(Clients, FullBuffersHoldLargeRequestsAndRepliesButNoSmallOnes) {
  talk(inResp({"set", "k", megabytes(1)}));
  constexpr std::uint64_t other = 99;
  budget.set(other, 2 * budget.limit());
  const std::string half = inResp({"set", "k", megabytes(1)}).substr(0, 500'000);
  EXPECT_FALSE(connect(half).isPaused);  // one may finish its request
  const FakeStream& writer = connect(half);
  const FakeStream& reader = connect("get k\r\n");
  EXPECT_EQ(talk("exists k\r\n"), ":1\r\n");
  EXPECT_TRUE(writer.isPaused && reader.received.empty());
  budget.set(other, 0);
  run();
  EXPECT_TRUE(!writer.isPaused && reader.received.ends_with("xy\r\n"));
}

TEST_F(Clients, OneIsNotSlowWhileTheMemberHasNotReadWhatItSent) {
  FakeStream& stream = connect(inResp({"set", "k", megabytes(1)}).substr(0, 500'000));
  EXPECT_FALSE(clients.at(1).waitsForMember());
  stream.hasSentMore = true;
  EXPECT_TRUE(clients.at(1).waitsForMember());
}

TEST_F(Clients, AnEndlessTransactionIsSlowAndHoldsNoMoreThanARequest) {
  FakeStream& stream = connect("multi\r\n");
  stream.hasSentMore = true;
  for (int i = 0; i < 10; ++i) stream.handlers.received(inResp({"set", "k", megabytes(5)}));
  run();
  EXPECT_FALSE(clients.at(1).waitsForMember());
  EXPECT_LE(budget.holders().at(1).bytes, shared.service.limits.requestBytes);
}

TEST_F(Clients, OneThatClosesItsSideStillGetsItsReplies) {
  FakeStream& stream = connect("incr n\r\nselect 0\r\nincr n\r\n");
  stream.handlers.ended();
  EXPECT_THAT(ended, IsEmpty());
  run();
  EXPECT_EQ(stream.received, ":1\r\n+OK\r\n:2\r\n");
  EXPECT_THAT(ended, ElementsAre(1));
}

TEST_F(Clients, ADroppedOneEndsAfterItsOpenRequestAndRunsNoOther) {
  FakeStream& stream = connect("incr n\r\nselect 0\r\nincr n\r\n");
  clients.at(1).drop("-Bye\r\n");
  stream.handlers.closed("");
  EXPECT_THAT(ended, IsEmpty());
  run();
  EXPECT_EQ(talk("get n\r\n"), "$1\r\n1\r\n");
  EXPECT_EQ(stream.received, "-Bye\r\n");
  EXPECT_THAT(ended, ElementsAre(1));
}

TEST_F(Clients, QuitEndsOnlyTheMembersSide) {
  EXPECT_EQ(talk("quit\r\nping\r\n"), "+OK\r\n");
  EXPECT_TRUE(streams[0]->hasEndedSending && !streams[0]->isBroken);
  streams[0]->handlers.ended();
  EXPECT_THAT(ended, ElementsAre(1));
}

TEST_F(Clients, AJobIsSettledOnlyWhenTheStoreKnowsItsFate) {
  const auto stream = std::make_shared<FakeStream>();
  IdleHost host;
  Deliveries deliveries(host, member);
  deliveries.track(deliveries.open(), 1, stream, 3);
  EXPECT_TRUE(stream->isWatched);
  EXPECT_FALSE(deliveries.settleAll());
  stream->received = "job";
  EXPECT_FALSE(deliveries.settleAll());
  run();
  EXPECT_TRUE(deliveries.settleAll());
}

}  // namespace
}  // namespace raft::serve::client_test
