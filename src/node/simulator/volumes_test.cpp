// Cloned, stale and empty volumes.
#include "node/simulator/faults.h"
#include "node/simulator/members_fixture.h"

namespace raft::node::simulator::volumes_test {
namespace {

using testing::HasSubstr;

class Volumes : public Members {
 protected:
  void SetUp() override {
    cluster.useBootstrap();
    Members::SetUp();
  }
  // The same machine with an empty disk, which has started.
  SimulatedMember& wiped(SimulatedMember& old) {
    old.crash(Crash::Kill);
    SimulatedMember& member = cluster.newMember();
    member.settings = old.settings;
    EXPECT_TRUE(member.start());
    return member;
  }
};

TEST_F(Volumes, CopiesOfAllMembersStopAndTheOriginalsReportThem) {
  const std::vector addresses = {cluster.newAddress(), cluster.newAddress(), cluster.newAddress()};
  std::vector<SimulatedMember*> clones;
  for (const SimulatedMember& member : cluster.members) {
    SimulatedMember& clone = cluster.copyOf(member);
    clone.settings.address = addresses[clones.size()];
    clone.settings.bootstrap = addresses;
    ASSERT_TRUE(clones.emplace_back(&clone)->start());
  }
  for (SimulatedMember* clone : clones) {
    ASSERT_TRUE(stops(*clone));
    EXPECT_EQ(clone->status().problemCode, Error::Code::Duplicate);
  }
  EXPECT_EQ(leader().status().problemCode, Error::Code::Duplicate);
  for (SimulatedMember& member : cluster.members) EXPECT_TRUE(write(member));
  timeline.run(31s);
  EXPECT_EQ(leader().status().problem, "");
}

TEST_F(Volumes, AMemberMovesOnlyWithThePassword) {
  cluster.setPassword("right");
  SimulatedMember& member = follower();
  member.settings.address = cluster.newAddress();
  member.password = "wrong";
  restart(member);
  EXPECT_FALSE(write(member));
  EXPECT_TRUE(member.hasReported("password"));
  member.password = "right";
  restart(member);
  EXPECT_TRUE(write(member));
}

TEST_F(Volumes, AFollowerKeepsAStaleCopyFromVoting) {
  SimulatedMember& member = follower();
  SimulatedMember& witness = cluster.members[member.number() % 3];
  SimulatedMember& copy = cluster.copyOf(member);
  ASSERT_TRUE(write(member));
  timeline.run(100ms);
  const Term term = witness.status().term;
  leader().crash(Crash::Kill);
  member.crash(Crash::Kill);
  timeline.run(1s);
  ASSERT_TRUE(copy.start());
  ASSERT_TRUE(stops(copy));
  timeline.run(5s);
  EXPECT_THAT(copy.status().problem, HasSubstr("Replace a member"));
  EXPECT_EQ(witness.status().term, term);
  EXPECT_TRUE(witness.hasReported("stale copy"));
  ASSERT_TRUE(member.start());
  EXPECT_TRUE(eventually([&] { return witness.status().problem.empty(); }));
}

TEST_F(Volumes, EachLostVolumeIsReplacedInTurn) {
  ASSERT_TRUE(write(leader(), "kept"));
  for (std::size_t i = 0; i < 3; ++i) {
    SimulatedMember& member = wiped(cluster.members[i]);
    ASSERT_TRUE(votes(member));
    EXPECT_EQ(read(member).value_or(""), "kept");
    EXPECT_EQ(member.status().members.size(), 3U);
  }
}

TEST_F(Volumes, TheOperatorRemovesAMemberThatIsWipedBeforeItsMoveIsRecorded) {
  Faults faults(cluster, timeline.now(), [](SimulatedMember&) {});
  timeline.run(5s);
  SimulatedMember& old = follower();
  old.settings.address = cluster.newAddress();
  restart(old);
  faults.restartEmpty(old);
  EXPECT_TRUE(votes(cluster.members.back()));
  timeline.run(1s);
  EXPECT_EQ(leader().status().members.size(), 3U);
}

TEST_F(Volumes, AnEmptyMemberThatIsGoneReplacesNobody) {
  SimulatedMember& member = follower();
  SimulatedMember& other = cluster.members[member.number() % 3];
  SimulatedMember& survivor = leader();
  cluster.network.mayDropDials = false;
  other.crash(Crash::Kill);
  SimulatedMember& empty = wiped(member);
  timeline.run(2s);
  cluster.isolate(empty, 10s);  // so that its connections stay open
  empty.crash(Crash::PowerCut);
  ASSERT_TRUE(member.start() && other.start());
  ASSERT_TRUE(write(member));
  member.crash(Crash::Kill);
  ASSERT_TRUE(write(survivor));
  timeline.run(5s);
  ASSERT_TRUE(member.start());
  EXPECT_TRUE(write(member));
}

TEST_F(Volumes, TwoEmptyMembersWaitForTheThirdAndThenNameTheRemedy) {
  cluster.members[2].crash(Crash::Kill);
  SimulatedMember& first = wiped(cluster.members[0]);
  wiped(cluster.members[1]);
  EXPECT_FALSE(write(first));
  EXPECT_THAT(first.status().problem, HasSubstr("host3:8000 does not answer"));
  ASSERT_TRUE(cluster.members[2].start());
  EXPECT_FALSE(write(first));
  EXPECT_THAT(first.status().problem, HasSubstr("run recover()"));
}

TEST_F(Volumes, EmptyMembersWithDifferentListsCreateNoCluster) {
  SimulatedMember& one = cluster.newMember();
  SimulatedMember& two = cluster.newMember();
  one.settings.bootstrap = two.settings.bootstrap = {one.settings.address, two.settings.address};
  two.settings.bootstrap.push_back(cluster.newAddress());
  ASSERT_TRUE(one.start() && two.start());
  EXPECT_FALSE(write(one));
  EXPECT_THAT(one.status().problem, HasSubstr("the same list"));
}

TEST_F(Volumes, AnEmptyMemberJoinsAClusterThatItsListDoesNotName) {
  SimulatedMember& old = follower();
  old.settings.bootstrap = {old.settings.address};
  cluster.network.mayDropDials = false;
  EXPECT_EQ(read(wiped(old)).value_or(""), "v");
}

TEST_F(Volumes, AMajorityOfFoundersDoesNotStartBesideAListedCluster) {
  SimulatedMember& one = cluster.newMember();
  SimulatedMember& two = cluster.newMember();
  one.isChecked = two.isChecked = false;
  one.settings.cluster = two.settings.cluster = {"host1:8000", "host4:8000", "host5:8000"};
  ASSERT_TRUE(one.start() && two.start());
  timeline.run(30s);
  for (SimulatedMember* member : {&one, &two}) {
    member->settings.bootstrap = std::exchange(member->settings.cluster, {});
    restart(*member);
  }
  timeline.run(5s);
  EXPECT_EQ(one.status().term, Term{0});
  EXPECT_EQ(one.status().problemCode, Error::Code::OtherCluster);
}

}  // namespace
}  // namespace raft::node::simulator::volumes_test
