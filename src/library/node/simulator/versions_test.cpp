// Upgrades on the simulator: when the version rises, and who is shut out afterwards.
#include <algorithm>

#include "node/simulator/fixture.h"

namespace raft::node::simulator::versions_test {
namespace {

using testing::HasSubstr;

class Versions : public Simulated {
 protected:
  void restartWith(SimulatedMember& member, MachineVersion version) {
    member.crash(Crash::Kill);
    member.knownVersion = version;
    ASSERT_TRUE(member.start());
    ASSERT_TRUE(write(member));
  }
  bool allHave(MachineVersion version) {
    return std::ranges::all_of(cluster.members, [&](const SimulatedMember& each) {
      return each.status().version == version;
    });
  }
  void upgradeAll() {
    for (SimulatedMember& member : cluster.members) restartWith(member, 2);
    ASSERT_TRUE(eventually([&] { return allHave(2); }));
  }
  static char formatOfMemberFile(const SimulatedMember& member) {
    return member.folder.files().at("member").at(8);
  }
};

TEST_F(Versions, ItRisesWhenTheLastMemberKnowsIt) {
  restartWith(cluster.members[0], 3);
  restartWith(cluster.members[1], 2);
  timeline.run(5s);
  EXPECT_TRUE(allHave(1));
  EXPECT_EQ(formatOfMemberFile(cluster.members[0]), 1);
  EXPECT_EQ(whyNotRaised(cluster.members[0].status(), 2),
            "Member 3 at host3:8000 supports only version 1.");
  restartWith(cluster.members[2], 3);
  EXPECT_TRUE(eventually([&] { return allHave(2); }));
  EXPECT_EQ(whyNotRaised(cluster.members[0].status(), 2), "");
  EXPECT_THAT(whyNotRaised(cluster.members[0].status(), 3), HasSubstr("Member 2"));
  EXPECT_TRUE(eventually([&] { return formatOfMemberFile(cluster.members[0]) == 2; }));
}

TEST_F(Versions, AMemberThatIsDownHoldsItBack) {
  cluster.members[2].crash(Crash::Kill);
  restartWith(cluster.members[0], 2);
  restartWith(cluster.members[1], 2);
  timeline.run(5s);
  EXPECT_TRUE(allHave(1));
  EXPECT_THAT(whyNotRaised(leader().status(), 2), HasSubstr("3 at host3:8000 is not connected"));
}

TEST_F(Versions, TheOptionOfOneMemberKeepsTheWayBackOpen) {
  cluster.members[0].settings.maxVersion = 1;
  for (SimulatedMember& member : cluster.members) restartWith(member, 2);
  ASSERT_TRUE(cluster.await(cluster.members[1].snapshot(5s)));
  timeline.run(5s);
  EXPECT_TRUE(allHave(1));
  EXPECT_THAT(whyNotRaised(leader().status(), 2), HasSubstr("is held at version 1"));
  restartWith(cluster.members[1], 1);
}

TEST_F(Versions, ANewClusterHasItBeforeItsFirstCommand) {
  Cluster fresh(2, 3);
  for (SimulatedMember& member : fresh.members) {
    member.knownVersion = 2;
    ASSERT_TRUE(member.start());
  }
  ASSERT_TRUE(fresh.await(fresh.members[0].call({}, 5s)));
  ASSERT_TRUE(fresh.await(fresh.members[0].call({}, 5s)));
  EXPECT_EQ(fresh.members[0].status().version, MachineVersion{2});
  EXPECT_EQ(fresh.timeline.counters["versions raised in use"], 0U);
}

TEST_F(Versions, AnOlderProgramRefusesTheFolderAndChangesNoByte) {
  upgradeAll();
  SimulatedMember& member = follower();
  timeline.run(1s);
  member.crash(Crash::Kill);
  member.knownVersion = 1;
  const auto before = member.folder.files();
  const Result<> started = member.start();
  ASSERT_FALSE(started);
  EXPECT_EQ(started.error().code, Error::Code::NeedsUpgrade);
  EXPECT_THAT(started.error().message, HasSubstr("supports version 2"));
  EXPECT_TRUE(member.folder.files() == before);
}

// The member returns to version 1 before the entry reaches it.
class LateReturn : public Versions {
 protected:
  void SetUp() override {
    Versions::SetUp();
    cluster.checks.onRaise = [this] {
      late = &follower();
      cluster.isolate(*late, 1s);
    };
    for (SimulatedMember& member : cluster.members) {
      member.crash(Crash::Kill);
      member.knownVersion = 2;
      ASSERT_TRUE(member.start());
    }
    ASSERT_TRUE(eventually([&] { return late != nullptr; }));
    late->crash(Crash::Kill);
    late->knownVersion = 1;
    ASSERT_TRUE(write(leader(), "new"));
    timeline.run(2s);
  }
  void expectStop(const std::string& place) {
    ASSERT_TRUE(late->start());
    EXPECT_FALSE(read(*late));
    ASSERT_TRUE(stops(*late));
    EXPECT_EQ(late->status().problemCode, Error::Code::NeedsUpgrade);
    EXPECT_THAT(late->status().problem, testing::AllOf(HasSubstr(place), HasSubstr("version 2")));
    restartWith(*late, 2);
  }

  SimulatedMember* late = nullptr;
};

TEST_F(LateReturn, ItStopsAtTheEntry) { expectStop("From entry"); }

TEST_F(LateReturn, ItStopsAtTheSnapshot) {
  ASSERT_TRUE(cluster.await(leader().snapshot(5s)));
  expectStop("the snapshot");
}

TEST_F(Versions, AnOlderNewcomerIsNotAdmittedAndSaysWhy) {
  upgradeAll();
  const std::vector<std::string> others = cluster.addresses();
  SimulatedMember& member = cluster.newMember();
  member.settings.join = others;
  ASSERT_TRUE(member.start());
  ASSERT_TRUE(stops(member));
  EXPECT_EQ(member.status().problemCode, Error::Code::NeedsUpgrade);
  timeline.run(2s);
  EXPECT_EQ(leader().status().members.size(), 3U);
  restartWith(member, 2);
}

}  // namespace
}  // namespace raft::node::simulator::versions_test
