// A member counts if it can store, however slowly, and only then. See also health_check.h.
#include <format>

#include "node/simulator/members_fixture.h"

namespace raft::node::simulator::health_test {
namespace {

using testing::HasSubstr;

class Health : public Members {
 protected:
  void SetUp() override {
    for (SimulatedMember& member : cluster.members) enlarge(member);
    Members::SetUp();
    timeline.run(5s);
  }
  static void enlarge(SimulatedMember& member) {
    member.settings.reserveBytes = 8192;
    member.settings.segmentBytes = member.settings.snapshotAfterBytes = 1'000'000;
  }
  SimulatedMember& otherFollower() { return cluster.members[follower().number() % 3]; }
  void fill(SimulatedMember& member) {
    member.folder.setCapacity(member.folder.usedBytes());
    timeline.run(1s);
  }
  // Their disks are broken meanwhile.
  void expectReadsAfterTransfer(const std::vector<SimulatedMember*>& broken) {
    const auto renew = [&] {
      for (SimulatedMember* member : broken) member->folder.failNextSync();
      return false;
    };
    renew();
    timeline.runUntil(renew, 3s);
    for (SimulatedMember* member : broken) {
      const auto value = member->call({.kind = ClientRequest::Kind::Read}, 1s);
      timeline.runUntil(renew, 2s);
      EXPECT_TRUE(cluster.await(value)) << member->name();
    }
  }
};

TEST_F(Health, ASuccessorWhoseDiskBrokeWhileIdleKeepsItsLeader) {
  leader().transfer(follower().lastId(), 1s);
  expectReadsAfterTransfer({&follower()});
  EXPECT_EQ(follower().status().problemCode, Error::Code::CannotWrite);
}

TEST_F(Health, ABrokenMemberWithALongerTimeoutNeverLooksHealthy) {
  SimulatedMember& broken = follower();
  SimulatedMember& observer = otherFollower();
  for (const auto& [member, timeout] : {std::pair(&broken, 800ms), std::pair(&observer, 150ms)}) {
    member->crash(Crash::Kill);
    member->settings.electionTimeout = timeout;
  }
  ASSERT_TRUE(broken.start() && observer.start());
  timeline.run(5s);
  const auto looksHealthy = [&] {
    broken.folder.failNextSync();
    return observer.status().failureTolerance != 0;
  };
  leader().call({}, 1s);
  ASSERT_TRUE(eventually([&] { return !looksHealthy(); }));
  EXPECT_FALSE(timeline.runUntil(looksHealthy, 20s));
}

TEST_F(Health, ASuccessorWhoseDiskHungDeposesNoLeaderAfterwards) {
  const Term term = leader().status().term;
  follower().stall(Worker::Log, 4s);
  EXPECT_FALSE(cluster.await(leader().transfer(follower().lastId(), 1s)));
  timeline.run(10s);
  EXPECT_EQ(leader().status().term, term);
}

TEST_F(Health, AnIdleSuccessorTakesOverAfterAShortHang) {
  follower().stall(Worker::Log, 1500ms);
  EXPECT_TRUE(cluster.await(leader().transfer(follower().lastId(), 5s)));
}

TEST_F(Health, ASuccessorWhoseDiskBrokeWithItsLeadersKeepsThatLeader) {
  ASSERT_TRUE(write(leader()));
  timeline.run(100ms);
  // All have yet to seal their logs. The leader fails first, and hands over.
  follower().stall(Worker::Log, 700ms);
  otherFollower().stall(Worker::Log, 700ms);
  expectReadsAfterTransfer({&leader(), &follower(), &otherFollower()});
}

TEST_F(Health, ARemovalIsRefusedForGoodIfADiskHasHungWhileIdle) {
  SimulatedMember& hung = otherFollower();
  hung.stall(Worker::Log, 4s);
  const Result<> removed = cluster.await(follower().remove(leader().lastId(), 2s));
  ASSERT_FALSE(removed);
  EXPECT_EQ(removed.error().code, Error::Code::ChangeRefused);
  EXPECT_THAT(removed.error().message, HasSubstr(std::format("Member {} has not", hung.lastId())));
  timeline.run(5s);
  EXPECT_EQ(leader().status().failureTolerance, 1U);
}

TEST_F(Health, ARemovalThatHasBegunWaitsForADiskThatHangs) {
  SimulatedMember& leaving = follower();
  leaving.mayStop = true;
  const Index begun = leader().status().commitIndex + 2;  // after the probe
  const auto removed = leader().remove(leaving.lastId(), 30s);
  ASSERT_TRUE(eventually([&] { return leader().status().commitIndex >= begun; }));
  otherFollower().stall(Worker::Log, 10s);
  timeline.run(1s);
  EXPECT_TRUE(write(leader()));
  EXPECT_FALSE(removed->has_value());
  EXPECT_TRUE(cluster.await(removed));
}

TEST_F(Health, AFullLeaderHandsOverAndCanBeRemoved) {
  SimulatedMember& full = leader();
  fill(full);
  EXPECT_NE(&leader(), &full);
  full.mayStop = true;
  EXPECT_TRUE(cluster.await(leader().remove(full.lastId(), 5s)));
}

TEST_F(Health, AFullLeaderWhoseSuccessorBreaksTriesAnotherWithoutAPause) {
  SimulatedMember& full = joiner();
  SimulatedMember& breaking = joiner();
  full.settings.priority = 2;
  breaking.settings.priority = 1;
  full.settings.electionTimeout = 1s;  // so the pause would take ten seconds
  for (SimulatedMember* member : {&full, &breaking}) {
    enlarge(*member);
    ASSERT_TRUE(member->start() && votes(*member));
  }
  const auto leads = [&] { return full.status().role == RoleName::Leader; };
  ASSERT_TRUE(timeline.runUntil(leads, 60s));
  timeline.run(5s);
  full.folder.setCapacity(full.folder.usedBytes());
  const auto hasYielded = [&] {
    const auto alarms = full.status().alarms;
    if (std::ranges::count(alarms, Error::Code::DiskFull, &Alarm::code) != 0)
      breaking.folder.failNextSync();
    return !leads();
  };
  EXPECT_TRUE(timeline.runUntil(hasYielded, 8s));
  EXPECT_EQ(breaking.status().problemCode, Error::Code::CannotWrite);
}

TEST_F(Health, MembersStayUsableIfAllAreFullAndOneWithRoomCanJoin) {
  for (SimulatedMember& member : cluster.members) fill(member);
  const Status status = leader().status();
  for (const MemberStatus& each : status.members) {
    EXPECT_EQ(each.health, MemberHealth::DiskFull);
    EXPECT_TRUE(each.isUsable);
  }
  EXPECT_EQ(status.failureTolerance, 0U);
  EXPECT_TRUE(cluster.await(leader().transfer(std::nullopt, 5s)));
  SimulatedMember& member = joiner();
  ASSERT_TRUE(member.start());
  EXPECT_TRUE(votes(member));
}

TEST_F(Health, ANewMemberWithSlowSyncsGetsItsVoteUnderLoad) {
  SimulatedMember& member = joiner();
  enlarge(member);
  member.syncTime = 350ms;
  ASSERT_TRUE(member.start());
  const auto voters = [&] {
    return std::ranges::count_if(leader().status().members, &MemberStatus::isVoter);
  };
  for (const Time end = timeline.now() + 10s; timeline.now() < end && voters() < 4;) {
    ASSERT_TRUE(write(leader()));
    timeline.run(20ms);
  }
  EXPECT_EQ(voters(), 4);
}

TEST_F(Health, TheElectionTimeoutFallsSoonAfterAStallWithoutWrites) {
  for (SimulatedMember& member : cluster.members) member.syncTime = 2s;
  ASSERT_TRUE(cluster.await(leader().call({}, 30s)));
  timeline.run(20s);
  ASSERT_GE(follower().status().electionTimeout, 8s);
  for (SimulatedMember& member : cluster.members) member.syncTime = {};
  timeline.run(10s);
  for (const SimulatedMember& member : cluster.members)
    EXPECT_EQ(member.status().electionTimeout, member.settings.electionTimeout);
  const Index last = leader().status().commitIndex;
  timeline.run(10s);
  EXPECT_EQ(leader().status().commitIndex, last);
}

}  // namespace
}  // namespace raft::node::simulator::health_test
