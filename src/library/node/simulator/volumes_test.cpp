// Cloned, stale and empty volumes.
#include <array>
#include <format>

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
  // Starts a member with an empty disk in place of the old one.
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
  EXPECT_TRUE(witness.hasReported("Keep that directory"));  // it cannot tell a last copy from this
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
  Swarm swarm(cluster, 1, Profile::Faults);
  Faults faults(swarm);
  faults.injectUntil(timeline.now());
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

TEST_F(Volumes, AnEmptyMemberWhoseListNamesOnlyItselfWaitsAndNamesTheRemedy) {
  SimulatedMember& old = follower();
  old.settings.bootstrap = {old.settings.address};
  cluster.network.mayDropDials = false;
  SimulatedMember& member = wiped(old);
  timeline.run(20s);
  EXPECT_EQ(member.status().cluster, 0U);
  EXPECT_THAT(member.status().problem, HasSubstr("add that address to the list"));
  member.settings.bootstrap.push_back(leader().settings.address);
  restart(member);
  EXPECT_EQ(read(member).value_or(""), "v");
}

TEST_F(Volumes, ANewClusterAtTheAddressOfAMemberThatIsDownStaysApart) {
  SimulatedMember& old = follower();
  old.crash(Crash::Kill);
  const std::vector list = {old.settings.address, cluster.newAddress(), cluster.newAddress()};
  std::vector<SimulatedMember*> others;
  for (const std::string& address : list) {
    SimulatedMember& other = *others.emplace_back(&cluster.newMember());
    other.settings.address = address;
    other.settings.bootstrap = list;
    other.isChecked = false;
    ASSERT_TRUE(other.start());
    timeline.run(2010ms);  // so that their ticks differ
  }
  for (SimulatedMember* other : others) {
    ASSERT_TRUE(votes(*other));
    EXPECT_NE(other->status().cluster, leader().status().cluster);
    EXPECT_FALSE(other->hasReported("a second process"));
  }
  others[0]->crash(Crash::Kill);
  ASSERT_TRUE(old.start());
  EXPECT_TRUE(write(old));
}

TEST_F(Volumes, MembersThatReturnElectNoLeaderBesideCopiesThatHaveReusedAnId) {
  const std::array copies{&cluster.copyOf(cluster.members[0]), &cluster.copyOf(cluster.members[1])};
  const std::array returning{&cluster.members[2], &joiner(), &joiner()};
  for (SimulatedMember* it : {returning[1], returning[2]}) ASSERT_TRUE(it->start() && votes(*it));
  timeline.run(2s);
  for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
  SimulatedMember& newcomer = joiner();
  newcomer.isChecked = false;
  ASSERT_TRUE(copies[0]->start() && copies[1]->start() && newcomer.start());
  ASSERT_TRUE(eventually([&] { return newcomer.status().leader.has_value(); }));
  for (SimulatedMember* it : returning) ASSERT_TRUE(it->start());
  const auto hasLeader = [&] { return returning[0]->status().leader.has_value(); };
  EXPECT_FALSE(eventually(hasLeader));
  EXPECT_TRUE(returning[0]->hasReported("has a quorum without this member"));
  EXPECT_TRUE(newcomer.status().leader);
  for (SimulatedMember* it : {copies[0], copies[1], &newcomer}) it->crash(Crash::Kill);
  EXPECT_TRUE(eventually(hasLeader));
}

// Its admission gives each of its connections a new verdict, also those that have broken unnoticed.
TEST_F(Volumes, AReplacementAnswersOnAConnectionThatWorks) {
  SimulatedMember& old = follower();
  SimulatedMember& other = cluster.members[old.number() % 3];
  other.crash(Crash::Kill);
  ASSERT_TRUE(write(old));  // so that the leader is elected again
  const std::uint32_t first = leader().number();
  old.settings.electionTimeout = 3s;
  cluster.network.mayDropDials = false;
  SimulatedMember& member = wiped(old);
  timeline.run(2s);
  cluster.network.dropAllOf(first);
  timeline.run(2s);
  ASSERT_TRUE(other.start());
  ASSERT_TRUE(eventually([&] { return member.status().id != ServerId{0}; }));
  EXPECT_TRUE(write(member));
}

TEST_F(Volumes, EachMemberReportsAndCountsAReplacement) {
  SimulatedMember& old = follower();
  const std::string report = std::format("Member 4 replaces member {}", old.status().id);
  ASSERT_TRUE(votes(wiped(old)));
  for (SimulatedMember& member : cluster.members) {
    if (&member == &old) continue;
    EXPECT_TRUE(member.hasReported(report));
    EXPECT_EQ(member.status().replacements, 1U);
    restart(member);
    timeline.run(1s);
    EXPECT_EQ(member.status().replacements, 0U);
  }
}

TEST_F(Volumes, AReplacementDoesNotEndTheHoldOfTheVersion) {
  SimulatedMember& held = follower();
  held.settings.maxVersion = 1;
  held.knownVersion = 2;
  restart(held);
  for (SimulatedMember& member : cluster.members) {
    member.knownVersion = 2;
    restart(member);
    ASSERT_TRUE(write(member));
  }
  held.crash(Crash::Kill);
  SimulatedMember& successor = cluster.newMember();
  successor.settings = held.settings;
  successor.knownVersion = 2;
  ASSERT_TRUE(successor.start() && votes(successor) && write(successor));
  EXPECT_EQ(leader().status().version, MachineVersion{1});
}

TEST_F(Volumes, AReplacementDoesNotWaitForTheAddressOfARefusedCopy) {
  SimulatedMember& member = follower();
  SimulatedMember& copy = cluster.copyOf(member);
  ASSERT_TRUE(write(member));
  timeline.run(100ms);
  member.crash(Crash::Kill);
  copy.settings.address = cluster.newAddress();
  ASSERT_TRUE(copy.start() && stops(copy));
  EXPECT_TRUE(votes(wiped(member)));
}

TEST_F(Volumes, AReplacementVotesWhileAMemberIsDownIfThatKeepsTheMajority) {
  for (int i = 0; i < 2; ++i) {
    SimulatedMember& member = joiner();
    ASSERT_TRUE(member.start() && votes(member));
  }
  cluster.members.back().crash(Crash::Kill);
  EXPECT_TRUE(votes(wiped(follower())));
}

TEST_F(Volumes, AVolumeMovesOnWhileItsOldProcessLingersWithoutIt) {
  SimulatedMember& old = follower();
  timeline.run(1s);
  old.folder.setCapacity(0);
  SimulatedMember& moved = cluster.copyOf(old);
  moved.settings.address = cluster.newAddress();
  ASSERT_TRUE(moved.start());
  timeline.run(10s);
  old.crash(Crash::Kill);
  ASSERT_TRUE(moved.isUp());
  EXPECT_TRUE(eventually([&] { return moved.status().leader.has_value(); }));
}

TEST_F(Volumes, PeersLearnTheCodeOfAProblem) {
  SimulatedMember& member = follower();
  member.folder.setCapacity(0);
  ASSERT_TRUE(write(leader()));
  EXPECT_TRUE(eventually([&] {
    const std::vector<MemberStatus> members = leader().status().members;
    return std::ranges::count(members, Error::Code::CannotWrite, &MemberStatus::problemCode) == 1;
  }));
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
