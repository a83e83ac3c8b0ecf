// Members whose states differ, on the simulator.
#include <algorithm>
#include <format>

#include "node/simulator/members_fixture.h"

namespace raft::node::simulator::divergence_test {
namespace {

using testing::HasSubstr;

class Divergence : public Members {
 protected:
  void SetUp() override {
    Members::SetUp();
    for (SimulatedMember& member : cluster.members) member.mayDiffer = true;
  }
  void corrupt(SimulatedMember& member) {
    member.contents.flaw = member.number();
    ASSERT_TRUE(write(leader()));
    ASSERT_TRUE(eventually([&] { return member.knowsItIsWrong(); }));
    timeline.run(1s);
  }
  SimulatedMember& besides(const SimulatedMember& member) {
    return cluster.members[member.number() % 3];
  }
  void expectRefusals(SimulatedMember& member) {
    for (const Result<std::string>& reply : {read(member), write(member)}) {
      ASSERT_FALSE(reply);
      EXPECT_EQ(reply.error().kind, Error::Kind::NotDone);
      EXPECT_EQ(reply.error().code, Error::Code::Diverged);
      EXPECT_THAT(reply.error().message, HasSubstr("Replace a member"));
    }
  }
};

TEST_F(Divergence, AWrongLeaderServesNobodyAndGivesUpTheLead) {
  SimulatedMember& wrong = leader();
  corrupt(wrong);
  expectRefusals(wrong);
  EXPECT_NE(&leader(), &wrong);
  EXPECT_TRUE(write(besides(wrong)));
  const Status healthy = besides(wrong).status();
  EXPECT_EQ(healthy.problemCode, Error::Code::Diverged);
  EXPECT_THAT(healthy.problem,
              HasSubstr(std::format("state of member {} differs", wrong.status().id)));
  for (const MemberStatus& each : healthy.members) {
    EXPECT_EQ(each.hasDiverged, each.id == wrong.status().id);
  }
  EXPECT_FALSE(cluster.await(besides(wrong).transfer(wrong.status().id, 5s)));
}

TEST_F(Divergence, AWrongMemberVotesAndLetsTheOthersStand) {
  SimulatedMember& wrong = follower();
  corrupt(wrong);
  for (int round = 0; round < 10; ++round) {
    SimulatedMember& old = leader();
    ASSERT_NE(&old, &wrong);
    old.crash(Crash::Kill);
    ASSERT_NE(&leader(), &wrong);
    EXPECT_TRUE(write(leader()));
    ASSERT_TRUE(old.start());
    EXPECT_TRUE(write(old));
  }
}

TEST_F(Divergence, AWrongMemberWithTheLongestLogPassesItOnAndWithdraws) {
  SimulatedMember& wrong = follower();
  SimulatedMember& right = besides(wrong);
  SimulatedMember& old = leader();
  corrupt(wrong);
  right.crash(Crash::Kill);
  ASSERT_TRUE(write(old, "latest"));
  old.crash(Crash::Kill);
  ASSERT_TRUE(right.start());
  ASSERT_TRUE(eventually([&] { return cluster.leader() == &right; }));
  EXPECT_EQ(read(right).value_or(""), "latest");
  expectRefusals(wrong);
}

TEST_F(Divergence, AWrongLeaderPassesOnNoSnapshotAndYieldsToAMemberThatReturns) {
  SimulatedMember& wrong = follower();
  SimulatedMember& behind = besides(wrong);
  SimulatedMember& old = leader();
  corrupt(wrong);
  behind.crash(Crash::Kill);
  for (int i = 0; i < 100; ++i) ASSERT_TRUE(write(old, std::string(100, 'x')));
  ASSERT_TRUE(write(old, "latest"));
  old.crash(Crash::Kill);
  ASSERT_TRUE(behind.start());
  ASSERT_TRUE(eventually([&] { return cluster.leader() == &wrong; }));
  EXPECT_FALSE(read(behind));
  EXPECT_LT(behind.status().snapshotIndex, wrong.status().snapshotIndex);
  ASSERT_TRUE(old.start());
  ASSERT_TRUE(eventually([&] { return cluster.leader() == &old; }));
  EXPECT_EQ(read(behind).value_or(""), "latest");
}

TEST_F(Divergence, ARestartFromAWrongSnapshotServesNobody) {
  SimulatedMember& wrong = follower();
  corrupt(wrong);
  ASSERT_TRUE(cluster.await(wrong.snapshot(5s)));
  wrong.crash(Crash::PowerCut);
  ASSERT_TRUE(wrong.start());
  expectRefusals(wrong);
  timeline.run(10s);
  expectRefusals(wrong);
}

TEST_F(Divergence, ARestartThatGetsTheRightStateServesAgain) {
  SimulatedMember& wrong = follower();
  corrupt(wrong);
  wrong.stop();
  ASSERT_TRUE(stops(wrong));
  ASSERT_TRUE(wrong.start());
  ASSERT_TRUE(eventually([&] { return wrong.status().problem.empty(); }));
  EXPECT_TRUE(read(wrong));
  timeline.run(1s);
  EXPECT_EQ(leader().status().problem, "");
}

TEST_F(Divergence, AnEarlierDifferenceDoesNotReturnWhenAWitnessOfTheRepairLeaves) {
  SimulatedMember& repaired = follower();
  SimulatedMember& witness = besides(repaired);
  const std::vector others{&joiner(), &joiner()};
  for (SimulatedMember* member : others) {
    member->mayDiffer = true;
    ASSERT_TRUE(member->start() && votes(*member));
  }
  corrupt(repaired);
  repaired.contents.flaw = 0;
  for (SimulatedMember* member : others) member->contents.flaw = member->number();
  ASSERT_TRUE(eventually([&] { return !repaired.knowsItIsWrong(); }));
  timeline.run(100ms);
  witness.crash(Crash::Kill);
  timeline.run(1s);
  EXPECT_TRUE(write(repaired));
  for (const SimulatedMember* member : others) EXPECT_TRUE(member->knowsItIsWrong());
}

TEST_F(Divergence, AMemberThatHasFailedToStoreACopyStaysAWitness) {
  SimulatedMember& wrong = leader();
  SimulatedMember& lagging = besides(wrong);
  SimulatedMember& whole = besides(lagging);
  lagging.crash(Crash::Kill);
  wrong.contents.flaw = 1;
  ASSERT_TRUE(write(wrong) && cluster.await(wrong.snapshot(5s)));
  timeline.run(1s);
  ASSERT_TRUE(lagging.start());
  lagging.folder.setCapacity(1U << 30U, lagging.folder.files().size() + 1);
  ASSERT_TRUE(eventually([&] { return lagging.hasReported("unconfirmed: the disk is full"); }));
  ASSERT_TRUE(cluster.await(wrong.transfer(whole.status().id, 5s)));
  lagging.folder.setCapacity(UINT64_MAX);
  ASSERT_TRUE(write(lagging));
  EXPECT_TRUE(eventually([&] { return wrong.knowsItIsWrong(); }));
  EXPECT_FALSE(lagging.hasReported("Loaded the leader's snapshot"));
}

TEST_F(Divergence, TheAlarmEndsWhenTheWrongMemberIsRemoved) {
  SimulatedMember& wrong = follower();
  corrupt(wrong);
  const Result<> refused = cluster.await(leader().remove(leader().status().id, 5s));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Error::Code::ChangeRefused);
  wrong.mayStop = true;
  ASSERT_TRUE(cluster.await(leader().remove(wrong.status().id, 5s)));
  timeline.run(1s);
  EXPECT_EQ(besides(wrong).status().problem, "");
  EXPECT_EQ(besides(besides(wrong)).status().problem, "");
}

TEST_F(Divergence, ANewMemberJudgesTheDigestsThatCameBeforeItsSnapshot) {
  corrupt(follower());
  for (int i = 0; i < 40; ++i) ASSERT_TRUE(write(leader(), std::string(100, 'x')));
  ASSERT_TRUE(cluster.await(leader().snapshot(5s)));
  leader().stall(Worker::Transfer, 300ms);
  SimulatedMember& newcomer = joiner();
  newcomer.mayDiffer = true;
  ASSERT_TRUE(newcomer.start());
  ASSERT_TRUE(eventually([&] { return newcomer.hasReported("Voters"); }));
  timeline.run(500ms);  // less than until the next comparison
  EXPECT_EQ(newcomer.status().problemCode, Error::Code::Diverged);
}

TEST_F(Divergence, WithoutAMajorityNobodyServesUntilTheStatesAgree) {
  for (SimulatedMember& member : cluster.members) member.contents.flaw = member.number();
  ASSERT_TRUE(write(leader()));
  timeline.run(5s);
  for (SimulatedMember& member : cluster.members) {
    EXPECT_THAT(member.status().problem, HasSubstr("No majority agrees"));
    for (const Result<std::string>& reply : {read(member), write(member)})
      EXPECT_TRUE(!reply && reply.error().code == Error::Code::Diverged);
  }
  for (SimulatedMember& member : cluster.members) {  // no snapshot keeps a state in doubt
    member.stop();
    ASSERT_TRUE(stops(member) && member.start());
  }
  timeline.run(10s);
  for (SimulatedMember& member : cluster.members) EXPECT_TRUE(write(member));
}

TEST_F(Divergence, WithoutADigestAMemberWithOtherRepliesServesNobody) {
  for (SimulatedMember& member : cluster.members) {
    member.crash(Crash::Kill);
    member.hasDigest = false;
    ASSERT_TRUE(member.start());
  }
  ASSERT_TRUE(write(leader()));
  timeline.run(5s);
  SimulatedMember& odd = follower();
  EXPECT_EQ(odd.status().problem, "");
  odd.isChecked = false;
  odd.contents.values[1] = "odd";
  ASSERT_TRUE(cluster.await(leader().call({.kind = ClientRequest::Kind::Append, .key = 1}, 5s)));
  for (int round = 0; round < 3; ++round) {  // later replies agree, and the report stays
    timeline.run(5s);
    EXPECT_THAT(odd.status().problem, HasSubstr("The replies of this member differ"));
    EXPECT_THAT(leader().status().problem, HasSubstr(std::format("of member {}", odd.status().id)));
    EXPECT_FALSE(write(odd) || read(odd));
    EXPECT_TRUE(write(leader()));
  }
}

}  // namespace
}  // namespace raft::node::simulator::divergence_test
