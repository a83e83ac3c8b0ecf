// Slow disks, slow links and late names, with default timers. slow_run.cpp draws them at random.
#include <gmock/gmock.h>

#include "node/directory/file_kinds.h"
#include "node/limits.h"
#include "node/simulator/environment.h"
#include "node/simulator/fixture.h"
#include "wal/format.h"

namespace raft::node::simulator::slowness_test {
namespace {

using enum Error::Code;
using testing::HasSubstr;

class Slowness : public Simulated {
 protected:
  void SetUp() override {}

  void startIn(const Environment& environment, std::uint64_t snapshotAfterBytes = 1'000'000) {
    environment.applyTo(cluster);
    for (SimulatedMember& member : cluster.members) {
      member.settings.blockBytes = defaultBlockBytes;
      member.settings.segmentBytes = 100'000;
      member.settings.snapshotAfterBytes = snapshotAfterBytes;
      member.settings.reserveBytes = 1024;
      ASSERT_TRUE(member.start());
    }
    for (SimulatedMember& member : cluster.members)
      ASSERT_TRUE(cluster.await(member.call({}, 30s)));
  }

  static std::string alarmOf(const SimulatedMember& member, Error::Code code) {
    const std::vector<Alarm> alarms = member.status().alarms;
    const auto found = std::ranges::find(alarms, code, &Alarm::code);
    return found == alarms.end() ? "" : found->message;
  }

  struct Failover {
    std::uint64_t terms;
    Duration untilLeader;
    Duration untilWrite;
  };
  Failover killLeader() {
    timeline.run(2s + timeline.upTo(300ms));
    SimulatedMember& old = leader();
    SimulatedMember& other = follower();
    const Term term = old.status().term;
    const Time began = timeline.now();
    old.crash(Crash::Kill);
    const FutureResult<std::string> answer = other.call({}, 30s);
    EXPECT_TRUE(eventually([&] { return cluster.leader() != nullptr; }));
    const Duration untilLeader = timeline.now() - began;
    EXPECT_TRUE(cluster.await(answer));
    const Failover done{other.status().term.value - term.value, untilLeader,
                        timeline.now() - began};
    EXPECT_TRUE(old.start());
    EXPECT_TRUE(cluster.await(old.call({}, 30s)));
    return done;
  }

  // Returns a member that has just started, and needs a snapshot of so many bytes.
  SimulatedMember& laggard(std::uint64_t bytes) {
    SimulatedMember& member = follower();
    member.crash(Crash::Kill);
    EXPECT_TRUE(write(leader(), std::string(1000, 'x')));  // more than the leader keeps
    EXPECT_TRUE(write(leader()));
    leader().contents.ballastBytes = bytes;
    EXPECT_TRUE(cluster.await(leader().snapshot(10s)));
    leader().contents.ballastBytes = 0;
    EXPECT_TRUE(member.start());
    return member;
  }
};

TEST_F(Slowness, SlowSyncsElectALeaderWithinFiveSecondsAndAnAlarmNamesTheDisk) {
  startIn({.syncTime = 350ms});
  for (int i = 0; i < 10; ++i) EXPECT_LE(killLeader().untilLeader, 5s);
  EXPECT_THAT(alarmOf(leader(), DiskSlow), HasSubstr(leader().folder.pathOf("")));
  EXPECT_EQ(leader().status().problem, "");
  for (SimulatedMember& member : cluster.members) member.syncTime = {};
  timeline.run(syncMemory + 2s);
  EXPECT_EQ(alarmOf(leader(), DiskSlow), "");
  EXPECT_EQ(follower().status().electionTimeout, Settings().electionTimeout);
}

TEST_F(Slowness, ABusyMemberWithAFastDiskNamesTheRealCause) {
  startIn({});
  SimulatedMember& busy = leader();
  busy.syncTime = 10ms;
  for (int i = 0; i < 5; ++i) {
    busy.call({}, 30s);
    timeline.run(5ms);
    busy.beBusy(200ms);
    timeline.run(400ms);
  }
  EXPECT_TRUE(busy.hasReported("Long commands"));
  EXPECT_FALSE(busy.hasReported("faster disk"));
}

TEST_F(Slowness, AMemberThatLagsSaysSoWithinFiveSecondsAndServesAgainAfterwards) {
  startIn({});
  SimulatedMember& slow = follower();
  timeline.run(1s);
  slow.stall(Worker::Log, 4500ms);
  ASSERT_TRUE(write(leader()));
  timeline.run(4300ms);
  EXPECT_EQ(slow.status().standing, Standing::Waits);
  EXPECT_THAT(slow.status().problem, HasSubstr("lags behind"));
  EXPECT_EQ(leader().status().members.at(slow.number() - 1).health, MemberHealth::Lagging);
  EXPECT_EQ(leader().status().standing, Standing::Serves);
  timeline.run(1s);
  EXPECT_EQ(slow.status().standing, Standing::Serves);
}

TEST_F(Slowness, DisksThatBecameSlowWhileIdleElectALeaderWithinFiveSeconds) {
  startIn({});
  for (int i = 0; i < 5; ++i) {
    for (SimulatedMember& member : cluster.members) member.syncTime = {};
    for (int writes = 0; writes < 3; ++writes) ASSERT_TRUE(write(leader()));
    timeline.run(5s);
    for (SimulatedMember& member : cluster.members) member.syncTime = 350ms;
    EXPECT_LE(killLeader().untilLeader, 5s);
  }
}

TEST_F(Slowness, ACandidateWhoseVoteHasStalledWaitsForTheAnswers) {
  startIn({});
  SimulatedMember& candidate = follower();
  SimulatedMember& old = leader();
  for (SimulatedMember& member : cluster.members) member.syncTime = 200ms;
  candidate.syncTime = maxVoteTime + 100ms;
  const Term term = old.status().term;
  old.crash(Crash::Kill);
  ASSERT_TRUE(eventually([&] { return candidate.status().term > term; }));
  ASSERT_EQ(candidate.status().role, RoleName::Candidate);
  cluster.isolate(candidate, maxVoteTime + 2s);  // so the answers come late
  timeline.run(maxVoteTime);
  candidate.syncTime = 200ms;
  timeline.run(1900ms);
  EXPECT_EQ(candidate.status().role, RoleName::Candidate);
  EXPECT_TRUE(cluster.await(candidate.call({}, 5s)));
}

TEST_F(Slowness, ALeaderThatRestartsAtOnceIsNotWaitedFor) {
  for (SimulatedMember& member : cluster.members) member.settings.electionTimeout = 10s;
  startIn({});
  SimulatedMember& old = leader();
  old.crash(Crash::Kill);
  old.settings.electionTimeout = 300ms;
  ASSERT_TRUE(old.start());
  EXPECT_TRUE(cluster.await(old.call({}, 5s)));
}

TEST_F(Slowness, TheOnlyFollowerAnswersWhileItCompactsItsLog) {
  startIn({.syncTime = 120ms}, 2000);
  follower().crash(Crash::Kill);
  const Term term = leader().status().term;
  for (int i = 0; i < 100; ++i) ASSERT_TRUE(write(leader(), std::string(200, 'x')));
  EXPECT_GE(timeline.counters["snapshots taken"], 10U);
  EXPECT_EQ(leader().status().term, term);
}

TEST_F(Slowness, ALongRoundTripSplitsNoVote) {
  startIn({.roundTrip = 60ms});
  for (int i = 0; i < 20; ++i) {
    const Failover failover = killLeader();
    EXPECT_EQ(failover.terms, 1U);
    EXPECT_LE(failover.untilWrite, 7 * 60ms);
  }
  const Status status = leader().status();
  for (const MemberStatus& each : status.members) {
    EXPECT_EQ(each.roundTrip.value_or(0s) / 10ms, each.id == status.id ? 0 : 6);
  }
}

TEST_F(Slowness, ASnapshotResumesAfterEachResetAndRaisesAnAlarm) {
  startIn({.roundTrip = 60ms, .linkBytesPerSecond = 75'000}, 3500);
  SimulatedMember& member = laggard(1'500'000);
  const Time began = timeline.now();
  const auto hasLoaded = [&] { return member.hasReported("Loaded the leader's snapshot"); };
  while (!timeline.runUntil(hasLoaded, 6s) && timeline.now() < began + 40s)
    cluster.network.reset(member.number());
  EXPECT_GE(timeline.now() - began, 20s);
  EXPECT_LE(timeline.now() - began, 30s);
  EXPECT_TRUE(member.hasReported("has been interrupted 3 times"));
  EXPECT_TRUE(read(member));
  timeline.run(100ms);
  EXPECT_EQ(alarmOf(member, FetchFails), "");
}

TEST_F(Slowness, AFetchFromAFormerLeaderLeavesNoFile) {
  startIn({.linkBytesPerSecond = 75'000}, 3500);
  SimulatedMember& member = laggard(1'500'000);
  const auto hasPart = [&] {
    return std::ranges::any_of(member.folder.files(),
                               [](const auto& file) { return file.first.contains("fetched"); });
  };
  timeline.run(3s);
  ASSERT_TRUE(hasPart());
  leader().crash(Crash::Kill);
  EXPECT_TRUE(cluster.await(member.call({}, 30s)));
  timeline.run(1s);
  EXPECT_FALSE(hasPart());
}

TEST_F(Slowness, AnEntryThatIsTooLargeForTheLinkRaisesAnAlarm) {
  startIn({.linkBytesPerSecond = 20'000});
  SimulatedMember& member = leader();
  const auto answer = member.call(
      {.kind = ClientRequest::Kind::CompareAndSet, .expected = std::string(200'000, '#')}, 30s);
  timeline.run(4s);
  EXPECT_EQ(member.status().problem, "");
  timeline.run(2s);
  EXPECT_EQ(member.status().problemCode, CommitStalled);
  EXPECT_TRUE(cluster.await(answer));
  timeline.run(200ms);
  EXPECT_EQ(member.status().problem, "");
}

TEST_F(Slowness, AMemberRestartsWithoutNamesAndIsFoundAtItsLastAddress) {
  startIn({});
  timeline.run(100ms);
  for (SimulatedMember& member : cluster.members)
    cluster.network.unknownNames.insert(member.settings.address);
  for (SimulatedMember& member : cluster.members) {
    member.crash(Crash::PowerCut);
    ASSERT_TRUE(member.start());
    EXPECT_TRUE(write(member));
  }
}

// To all members, that looks like a copy in a network where the others have not started yet.
TEST_F(Slowness, AFolderOnAnotherMachineWithoutNamesDoesNotReachItsCluster) {
  startIn({});
  timeline.run(100ms);
  SimulatedMember& moved = follower();
  moved.crash(Crash::Kill);
  moved.ip = "10.9.9.9";
  for (SimulatedMember& member : cluster.members)
    cluster.network.unknownNames.insert(member.settings.address);
  ASSERT_TRUE(moved.start());
  timeline.run(10s);
  EXPECT_EQ(std::ranges::count_if(moved.status().members, &MemberStatus::isConnected), 1);
}

TEST_F(Slowness, ASlowFollowerDoesNotMakeAnIsolatedLeaderWait) {
  startIn({});
  SimulatedMember& member = leader();
  follower().syncTime = 1500ms;
  for (int i = 0; i < 20; ++i, timeline.run(500ms)) ASSERT_TRUE(write(member));
  ASSERT_GT(member.status().electionTimeout, 2s);
  cluster.isolate(member, 10s);
  timeline.run(1200ms);
  EXPECT_TRUE(member.status().noQuorum);
}

TEST_F(Slowness, AFetchOverAThinLinkDoesNotLengthenTheLeadersTimeout) {
  startIn({.linkBytesPerSecond = 75'000}, 3500);
  laggard(1'500'000);
  timeline.run(15s);
  EXPECT_EQ(leader().status().electionTimeout, Settings().electionTimeout);
}

// A proxy may hide a peer's IP address, and a new member may get one that another had.
TEST_F(Slowness, WrongLastAddressesDoNoHarm) {
  startIn({});
  for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
  SimulatedMember& first = cluster.members[0];
  first.folder.put(fileName(FileKind::Addresses),
                   "host2:8000 10.0.0.1:8000\nhost3:8000 10.0.0.2:8000\n\xff \n\nhost");
  ASSERT_TRUE(first.start());
  timeline.run(5s);
  ASSERT_TRUE(cluster.members[1].start());
  timeline.run(5s);
  ASSERT_TRUE(cluster.members[2].start());
  for (SimulatedMember& member : cluster.members) {
    EXPECT_TRUE(write(member));
    EXPECT_THAT(member.status().alarms, testing::IsEmpty());
  }
}

}  // namespace
}  // namespace raft::node::simulator::slowness_test
