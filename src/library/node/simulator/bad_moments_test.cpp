// Faults that strike between two steps of one task, where seeded runs seldom put them.
#include <deque>

#include "node/calls/pending_calls.h"
#include "node/simulator/known_failures.h"
#include "node/storage/log_queue.h"
#include "wal/format.h"

namespace raft::node::simulator::bad_moments_test {
namespace {

TEST(WaitingCommands, TheyFreeTheirBytesWhenTheyExpireSentOrUnsent) {
  const Budgets budgets;
  PendingProposals proposals(1, budgets);
  proposals.add({"sent", Time(), [](const Result<std::string>&) {}});
  proposals.send(1, 1, false, [](const machine::Payload&) {});
  proposals.add({"unsent", Time(), [](const Result<std::string>&) {}});
  proposals.expire(Time(), {});
  EXPECT_EQ(proposals.bytes(), 0U);
}

TEST(WaitingReads, AReadIndexHoldsForAllEarlierReadsAndForNoLaterOne) {
  PendingReads reads;
  for (int i = 0; i < 2; ++i) {
    reads.add(Time::max(), [](const Result<>&) {});
    ASSERT_TRUE(reads.nextRequestId(false));
  }
  const std::uint64_t resent = reads.nextRequestId(true).value_or(0);
  reads.add(Time::max(), [](const Result<>&) {});
  reads.onResponse(resent, 7);
  for (int i = 0; i < 2; ++i) {
    EXPECT_FALSE(reads.canServe(6));
    ASSERT_TRUE(reads.canServe(7));
    reads.serveNext();
  }
  EXPECT_FALSE(reads.canServe(7));
}

// A job runs at once, and ends when the test says so.
struct MemberFileQueue : testing::Test, Host {
  Time now() override { return {}; }
  Duration wallTime() override { return {}; }
  void dial(LinkId, const std::string&) override {}
  void send(LinkId, std::string) override {}
  void close(LinkId) override {}
  void report(const Event&) override {}
  void run(Worker, std::function<void()> work, std::function<void()> then) override {
    work();
    endJob = std::move(then);
  }

  std::function<void()> endJob;
};

TEST_F(MemberFileQueue, AFailedWriteIsRepeatedUnlessANewerOneWaits) {
  for (const std::uint64_t newest : {1U, 2U}) {
    wal::MemoryFolder folder;
    LogQueue queue(*this, folder, wal::Log::read(folder, 1, true, 1024).value(), {},
                   [](const Input&) {});
    queue.addMemberFile({.roster = {.starts = 1}});
    folder.failNextWrite();
    queue.turn(false);
    if (newest != 1) queue.addMemberFile({.roster = {.starts = newest}});
    endJob();
    ASSERT_NE(queue.problem(), "");
    queue.turn(false);
    endJob();
    wal::MemoryFolder expected;
    ASSERT_TRUE(writeRosterFile(expected, {.roster = {.starts = newest}}));
    EXPECT_TRUE(folder.files() == expected.files()) << newest;
  }
}

// Each test starts the members, after it has chosen their settings.
class BadMoment : public KnownFailure {
 protected:
  void SetUp() override {}
  void start() { KnownFailure::SetUp(); }
  void takeSnapshot(SimulatedMember& member) {
    ASSERT_TRUE(write(member));
    ASSERT_TRUE(cluster.await(member.snapshot(10s)));
  }
  // Returns a follower that is down, and needs the leader's snapshot.
  SimulatedMember& straggler() {
    SimulatedMember& late = follower();
    late.crash(Crash::Kill);
    timeline.run(10s);
    leaveBehind(late);
    return late;
  }
};

TEST_F(BadMoment, CallsThatAreLostWithALinkAreResentOnTheOtherLink) {
  start();
  for (int round = 0; round < 5; ++round) {
    SimulatedMember& member = follower();
    cluster.network.reset(member.number());
    timeline.run(2ms);
    cluster.isolate(member, 100ms);  // so both sides dial
    timeline.run(2s);
    const auto isLost = std::make_shared<bool>(false);
    member.onSend = [isLost](std::string& bytes) {
      if (bytes.contains("lost") && !std::exchange(*isLost, true)) bytes.assign(64, '\xff');
    };
    const auto pendingRead = member.call({.kind = ClientRequest::Kind::Read}, 5s);
    EXPECT_TRUE(write(member, "lost"));
    EXPECT_TRUE(cluster.await(pendingRead));
    EXPECT_TRUE(*isLost);
  }
}

TEST_F(BadMoment, WritesWaitWhileTooMuchIsUncommitted) {
  for (SimulatedMember& each : cluster.members) each.serviceSettings.budgets.waitingBytes = 3000;
  start();
  for (SimulatedMember& each : cluster.members) each.stall(Worker::Log, 100ms);
  std::deque<FutureResult<std::string>> answers;
  for (SimulatedMember& each : cluster.members) {
    answers.push_back(each.call({.value = std::string(1200, 'x')}, 5s));
    timeline.run(20ms);
  }
  for (const auto& answer : answers) EXPECT_TRUE(cluster.await(answer));
}

TEST_F(BadMoment, TheReserveIsRefilledAfterASnapshotOvertakesAMeasurement) {
  for (SimulatedMember& each : cluster.members) each.settings.reserveBytes = 10'000;
  start();
  SimulatedMember& member = follower();
  takeSnapshot(member);
  timeline.run(1s);
  member.stall(Worker::Transfer, 2s);
  timeline.run(1s);
  takeSnapshot(member);
  timeline.run(2s);
  member.folder.put(wal::reserveFileName, "");
  timeline.run(2s);
  EXPECT_GE(member.folder.files().at(wal::reserveFileName).size(), 10'000U);
}

TEST_F(BadMoment, AFailedReadOfABlockFreesItsSlot) {
  for (SimulatedMember& each : cluster.members) each.serviceSettings.budgets.pendingBlockReads = 1;
  for (SimulatedMember& each : cluster.members) each.serviceSettings.budgets.blocksInFlight = 1;
  start();
  SimulatedMember& late = straggler();
  leader().folder.failNextRead();
  ASSERT_TRUE(late.start());
  expectEverywhere("v");
  EXPECT_FALSE(leader().folder.failedReads().empty());
}

TEST_F(BadMoment, AnOldSnapshotIsRemovedWhenItsTransferEnds) {
  start();
  SimulatedMember& late = straggler();
  const std::string sent = fileOf(leader(), "snapshot");
  ASSERT_TRUE(late.start());
  late.stall(Worker::Transfer, 4s);
  ASSERT_TRUE(eventually([&] { return late.hasReported("Fetching"); }));
  takeSnapshot(leader());
  timeline.run(100ms);
  ASSERT_EQ(fileOf(leader(), sent), sent);
  expectEverywhere("v");
  timeline.run(5s);
  EXPECT_EQ(fileOf(leader(), sent), "");
}

TEST_F(BadMoment, ARemovalWaitsIfAnotherVoterFailsAfterItHasBegun) {
  start();
  SimulatedMember& leaving = follower();
  SimulatedMember& failing = otherFollower();
  leaving.mayStop = true;
  timeline.run(5s);
  const Index begun = leader().status().commitIndex + 2;  // after the probe of the disks
  const auto removed = leader().remove(leaving.lastId(), 30s);
  ASSERT_TRUE(eventually([&] { return leader().status().commitIndex >= begun; }));
  failing.crash(Crash::Kill);
  timeline.run(2s);
  EXPECT_TRUE(write(leader()));
  EXPECT_FALSE(removed->has_value());
  ASSERT_TRUE(failing.start());
  EXPECT_TRUE(cluster.await(removed));
}

// Only member 3 holds the version back, and it returns with an empty disk.
class HeldVersion : public BadMoment {
 protected:
  void expectToStay(MachineVersion known, std::optional<MachineVersion> allowed) {
    cluster.useBootstrap();
    cluster.members[0].knownVersion = cluster.members[1].knownVersion = 2;
    SimulatedMember& old = cluster.members[2];
    old.knownVersion = known;
    old.settings.maxVersion = allowed;
    start();
    old.crash(Crash::Kill);
    SimulatedMember& member = cluster.newMember();
    member.settings = old.settings;
    member.knownVersion = known;
    ASSERT_TRUE(member.start());
    timeline.run(10s);
    ASSERT_TRUE(member.isUp());
    EXPECT_TRUE(write(member));
    EXPECT_EQ(leader().status().version, MachineVersion{1});
  }
};

TEST_F(HeldVersion, ItStaysWhileAnOlderMemberReplacesItself) { expectToStay(1, std::nullopt); }

TEST_F(HeldVersion, ItStaysWhileAMemberWithTheOptionReplacesItself) { expectToStay(2, 1); }

TEST_F(BadMoment, MembersWhoseTurnsAreAllLongReplaceADeadLeader) {
  struct LongTurns final : Judge {
    explicit LongTurns(Cluster& its) : cluster(its) {}
    void afterTurn(const SimulatedMember& member) override {
      cluster.members[member.number() - 1].pause(110ms);
    }
    Cluster& cluster;
  } longTurns(cluster);
  start();
  SimulatedMember& old = leader();
  for (SimulatedMember* member : {&follower(), &otherFollower()}) {
    member->judges = {&longTurns};
  }
  old.crash(Crash::PowerCut);
  cluster.isolate(old, 60s);
  cluster.network.unknownNames.insert(old.settings.address);  // so no dial is refused
  EXPECT_TRUE(hasLeaderBesides(old));
}

}  // namespace
}  // namespace raft::node::simulator::bad_moments_test
