// Handovers, priorities, standbys and local reads.
#include "node/simulator/members_fixture.h"

namespace raft::node::simulator::regions_test {
namespace {

using testing::HasSubstr;

class Regions : public Members {
 protected:
  bool leadsWithin(const SimulatedMember& member, Duration time) {
    return timeline.runUntil([&] { return cluster.leader() == &member; }, time);
  }
  void stop(SimulatedMember& member) {
    member.stop();
    ASSERT_TRUE(stops(member));
  }
  void prefer(SimulatedMember& member, std::uint32_t priority = 1) {
    member.settings.priority = priority;
    stop(member);
    ASSERT_TRUE(member.start());
  }
  void moveThirdAway() {
    cluster.network.distance[third.number()] = 50ms;
    ASSERT_TRUE(cluster.await(first.transfer(first.lastId(), 5s)));
    timeline.run(2s);
  }
  SimulatedMember& startStandby() {
    SimulatedMember& member = joiner();
    member.settings.standby = true;
    EXPECT_TRUE(member.start());
    return member;
  }
  SimulatedMember& addStandby() {
    SimulatedMember& member = startStandby();
    EXPECT_TRUE(cluster.await(first.add(member.settings.address, 5s)));
    return member;
  }
  MemberStatus statusOf(const SimulatedMember& member) {
    return leader().status().members.at(member.lastId().value - 1);
  }
  Result<std::string> readLocal(SimulatedMember& member, const ReadBounds& bounds = {}) {
    const auto answer = std::make_shared<std::optional<Result<std::string>>>();
    member.readLocal(bounds, 1s, [answer, &member](const Result<>& done) {
      *answer =
          done ? Result<std::string>(member.contents.values[0]) : std::unexpected(done.error());
    });
    return cluster.await(answer);
  }

  SimulatedMember& first = cluster.members[0];
  SimulatedMember& second = cluster.members[1];
  SimulatedMember& third = cluster.members[2];
};

TEST_F(Regions, CleanStopsKeepTheLeadNear) {
  moveThirdAway();
  for (int i = 0; i < 20; ++i) {
    SimulatedMember& old = leader();
    stop(old);
    ASSERT_NE(&leader(), &third) << i;
    ASSERT_TRUE(old.start());
    ASSERT_TRUE(write(old));
    timeline.run(i % 2 * 1s);
  }
}

TEST_F(Regions, ARemovedLeaderHandsOverToTheNearMember) {
  moveThirdAway();
  first.mayStop = true;
  EXPECT_TRUE(cluster.await(second.remove(first.lastId(), 5s)));
  EXPECT_EQ(&leader(), &second);
}

TEST_F(Regions, ANearMemberThatHasNotAppliedItsLogIsNoSuccessor) {
  moveThirdAway();
  second.crash(Crash::Kill);
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(write(first, std::string(2000, 'x')));
  timeline.run(4s);
  ASSERT_TRUE(second.start());
  second.stall(Worker::Machine, 8s);
  timeline.run(2500ms);
  ASSERT_GE(statusOf(second).matchIndex, statusOf(third).matchIndex);
  stop(first);
  EXPECT_EQ(&leader(), &third);
}

TEST_F(Regions, ANearMemberWithASlowDiskIsNoSuccessor) {
  cluster.network.distance[third.number()] = 8ms;
  ASSERT_TRUE(cluster.await(first.transfer(first.lastId(), 5s)));
  second.syncTime = 60ms;
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(write(second));
  timeline.run(1s);
  stop(first);
  EXPECT_EQ(&leader(), &third);
}

TEST_F(Regions, EquallySlowDisksKeepTheLeadNear) {
  for (SimulatedMember& member : cluster.members) member.syncTime = 20ms;
  moveThirdAway();
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(write(second));
  timeline.run(1s);
  stop(first);
  EXPECT_EQ(&leader(), &second);
}

TEST_F(Regions, ASuccessorThatRestartsWithinAHeartbeatDoesNotStand) {
  ASSERT_TRUE(cluster.await(first.transfer(first.lastId(), 5s)));
  const Term term = first.status().term;
  for (int i = 0; i < 20; ++i) {
    third.stall(Worker::Log, 200ms);
    ASSERT_TRUE(write(first));
    first.transfer(third.lastId(), 100ms);
    timeline.run(1ms);
    third.crash(Crash::Kill);
    timeline.run(2ms);
    ASSERT_TRUE(third.start());
    for (int round = 0; round < 20; ++round) {  // each read makes the leader send at once
      first.call({.kind = ClientRequest::Kind::Read}, 5s);
      timeline.run(2ms);
    }
    timeline.run(2s);
  }
  EXPECT_EQ(first.status().term, term);
}

TEST_F(Regions, AFollowerThatStopsDuringAHandoverAnswersItsCall) {
  for (Duration delay = 0ms; delay < 10ms; delay += 500us) {
    ASSERT_TRUE(cluster.await(first.transfer(first.lastId(), 5s)));
    ASSERT_TRUE(write(second));
    first.transfer(third.lastId(), 5s);
    const auto answer = second.call({.key = 1, .value = "x"}, 5s);
    timeline.run(delay);
    stop(second);
    EXPECT_TRUE(cluster.await(answer)) << delay / 1us;
    ASSERT_TRUE(second.start());
    timeline.run(1s);
  }
}

TEST_F(Regions, ThePreferredMemberLeadsWithinTenTimeoutsAndNoCallFails) {
  for (int i = 0; i < 5; ++i) {
    prefer(third);
    const Time due = timeline.now() + (10 * third.settings.electionTimeout);
    while (cluster.leader() != &third && timeline.now() < due) {
      ASSERT_TRUE(write(first) && read(second));
      timeline.run(20ms);
    }
    ASSERT_EQ(cluster.leader(), &third);
  }
  const Term term = third.status().term;
  prefer(second);
  timeline.run(10s);
  EXPECT_EQ(second.status().term, term);
}

TEST_F(Regions, ACrashLoopGetsTheLeadEverMoreRarely) {
  prefer(third);
  int leads = 0;
  for (const Time end = timeline.now() + 120s; leadsWithin(third, end - timeline.now()); ++leads) {
    third.crash(Crash::Kill);
    ASSERT_TRUE(write(first));
    ASSERT_TRUE(third.start());
  }
  EXPECT_THAT(leads, testing::AllOf(testing::Ge(3), testing::Le(12)));
}

TEST_F(Regions, ATransferOverrulesThePrioritiesOfItsTime) {
  prefer(third);
  ASSERT_TRUE(leadsWithin(third, 5s));
  ASSERT_TRUE(cluster.await(second.transfer(first.lastId(), 5s)));
  prefer(third);
  EXPECT_FALSE(leadsWithin(third, 20s));
  EXPECT_TRUE(second.status().isPriorityOverruled);
  prefer(second, 2);
  EXPECT_TRUE(leadsWithin(second, 5s));
  EXPECT_FALSE(second.status().isPriorityOverruled);
}

TEST_F(Regions, ATransferToTheLeaderOverrulesThemToo) {
  prefer(third);
  ASSERT_TRUE(leadsWithin(third, 5s));
  stop(third);
  ASSERT_TRUE(cluster.await(first.transfer(leader().lastId(), 5s)));
  ASSERT_TRUE(third.start());
  EXPECT_FALSE(leadsWithin(third, 10s));
}

TEST_F(Regions, AStandbyLagsByWhatItsDiskLacks) {
  SimulatedMember& standby = addStandby();
  timeline.run(1s);
  standby.stall(Worker::Log, 4s);
  ASSERT_TRUE(write(first));
  timeline.run(3s);
  EXPECT_GT(statusOf(standby).lagTime, 2900ms);
}

TEST_F(Regions, ThreeStandbysAndAVoterMayDie) {
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(write(addStandby()));
  timeline.run(1s);
  EXPECT_EQ(leader().status().failureTolerance, 1U);
  EXPECT_LT(statusOf(cluster.members[3]).lagTime.value_or(1h), 1s);
  for (SimulatedMember& member : cluster.members) {
    if (member.number() >= 3) member.crash(Crash::PowerCut);
  }
  EXPECT_TRUE(write(first));
  timeline.run(10s);
  EXPECT_GT(statusOf(cluster.members[3]).lagTime, 10s);
}

TEST_F(Regions, OnlyPromoteGivesAStandbyAVote) {
  SimulatedMember& standby = addStandby();
  standby.settings.standby = false;
  writeUntilSnapshotAt(standby);
  for (SimulatedMember& member : cluster.members) restart(member);
  EXPECT_TRUE(cluster.await(first.add(standby.settings.address, 5s)));
  stop(standby);
  timeline.run(1s);
  EXPECT_EQ(cluster.await(first.promote(4, 1s)).error().code, Error::Code::ChangeRefused);
  ASSERT_TRUE(standby.start());
  EXPECT_FALSE(votes(standby));
  EXPECT_TRUE(cluster.await(follower().promote(4, 5s)));
  EXPECT_TRUE(statusOf(standby).isVoter && !statusOf(standby).isStandby);
}

TEST_F(Regions, AStandbyJoinsWhileOneMemberIsDownAndAnotherPinsTheVersion) {
  stop(second);
  second.knownVersion = 2;
  second.settings.maxVersion = 1;
  ASSERT_TRUE(second.start());
  stop(third);
  SimulatedMember& standby = startStandby();
  timeline.run(3s);
  EXPECT_TRUE(write(standby));
  EXPECT_TRUE(statusOf(standby).isStandby);
}

TEST(Standby, InABootstrapListIsNoFounder) {
  Cluster cluster(1, 4);
  cluster.useBootstrap();
  SimulatedMember& standby = cluster.members[0];
  standby.settings.standby = true;
  for (SimulatedMember& member : cluster.members) ASSERT_TRUE(member.start());
  ASSERT_TRUE(cluster.await(standby.call({}, 10s)));
  EXPECT_EQ(standby.lastId(), ServerId{4});
  EXPECT_TRUE(standby.status().members.at(3).isStandby);

  standby.crash(Crash::Kill);
  SimulatedMember& wiped = cluster.newMember();
  wiped.settings = standby.settings;
  for (const bool hasOption : {false, true}) {
    wiped.settings.standby = hasOption;
    ASSERT_TRUE(wiped.start());
    EXPECT_EQ(cluster.await(wiped.call({}, 10s)).has_value(), hasOption);
    wiped.crash(Crash::Kill);
  }
}

TEST(Standby, ReplacesNoVoter) {
  Cluster cluster(1, 3);
  cluster.useBootstrap();
  for (SimulatedMember& member : cluster.members) ASSERT_TRUE(member.start());
  ASSERT_TRUE(cluster.await(cluster.members[2].call({}, 10s)));
  cluster.members[2].crash(Crash::Kill);
  SimulatedMember& wiped = cluster.newMember();
  wiped.settings = cluster.members[2].settings;
  wiped.settings.standby = true;
  ASSERT_TRUE(wiped.start());
  EXPECT_FALSE(cluster.await(wiped.call({}, 10s)));
  EXPECT_THAT(wiped.status().problem, HasSubstr("is a standby, and only then"));
}

TEST(Standby, WithTheOnlyBackupLetsNoEmptyClusterBegin) {
  Cluster cluster(1, 2);
  cluster.useBootstrap();
  cluster.members[1].settings.standby = cluster.members[1].serviceSettings.bootstrapsFromBackup =
      true;
  for (SimulatedMember& member : cluster.members) ASSERT_TRUE(member.start());
  cluster.timeline.run(5s);
  EXPECT_THAT(cluster.members[0].status().problem, HasSubstr("Give it to a voter"));
}

TEST_F(Regions, ALoneMemberReadsLocallyWithinItsBounds) {
  ASSERT_TRUE(write(first, "last"));
  const LogPosition last{first.status().cluster, first.status().lastApplied};
  EXPECT_EQ(readLocal(third, {.after = last}).value(), "last");
  EXPECT_EQ(readLocal(third, {.maxAge = 0s}).value(), "last");
  timeline.run(1s);
  first.crash(Crash::Kill);
  second.crash(Crash::Kill);
  timeline.run(5s);
  EXPECT_TRUE(readLocal(third, {.maxAge = 6s}));
  EXPECT_FALSE(readLocal(third, {.maxAge = 4s}));
  restart(third);
  timeline.run(1s);
  EXPECT_EQ(third.status().lastApplied, Index{0});
  EXPECT_EQ(readLocal(third).value(), "last");
  EXPECT_FALSE(readLocal(third, {.maxAge = 1h}));
  EXPECT_FALSE(readLocal(third, {.after = {last.cluster, 1000}}));
  EXPECT_EQ(readLocal(third, {.after = {2, 1}}).error().code, Error::Code::OtherCluster);
  EXPECT_EQ(readLocal(startStandby()).error().code, Error::Code::NoState);
}

}  // namespace
}  // namespace raft::node::simulator::regions_test
