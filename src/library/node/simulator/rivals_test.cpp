// A cluster and its successor meet, and the operator has not ordered a retirement.
#include <tuple>

#include "node/simulator/lost_site_fixture.h"

namespace raft::node::simulator::rivals_test {
namespace {

using testing::HasSubstr;

// Whether the successor comes from a backup, and whether the members have a password.
class Successor : public LostSite, public testing::WithParamInterface<std::tuple<bool, bool>> {
 protected:
  void SetUp() override {
    LostSite::SetUp();
    cluster.network.mayDropDials = false;
    if (std::get<1>(GetParam())) cluster.setPassword("secret");
    std::get<0>(GetParam()) ? restoreEmptyBackup(a, 0) : void(recover(a, false));
  }
  static void expectRefusal(const SimulatedMember& member) {
    ASSERT_TRUE(member.isUp());
    EXPECT_EQ(member.status().standing, Standing::Refuses);
    EXPECT_THAT(member.status().problem, HasSubstr("serves no client"));
  }
};

TEST_P(Successor, OldHostsThatBootBesideItServeNobodyAndKeepTheirData) {
  ASSERT_TRUE(a.start() && serves(a) && b.start() && c.start());
  EXPECT_FALSE(serves(b));
  a.crash(Crash::Kill);
  timeline.run(20s);
  ASSERT_TRUE(a.start());
  timeline.run(10s);
  EXPECT_TRUE(serves(a));
  expectRefusal(b);
  expectRefusal(c);
  EXPECT_EQ(b.status().leader, std::nullopt);

  a.crash(Crash::Kill);
  restart(b);
  restart(c);
  EXPECT_TRUE(serves(b));
}

TEST_P(Successor, ADrillAtAMembersAddressYieldsEvenWhileProductionRestartsAMember) {
  ASSERT_TRUE(b.start() && c.start() && serves(b));
  a.settings.cluster = {};
  ASSERT_TRUE(a.start());
  timeline.run(5s);
  expectRefusal(a);
  for (SimulatedMember* member : {&b, &c}) {
    member->crash(Crash::Kill);
    timeline.run(10s);
    ASSERT_TRUE(member->start());
    EXPECT_TRUE(serves(*member));
    timeline.run(5s);
  }
  EXPECT_FALSE(serves(a));

  for (SimulatedMember* member : {&b, &c}) member->crash(Crash::Kill);
  timeline.run(5s);
  EXPECT_TRUE(serves(a));
  ASSERT_TRUE(b.start() && c.start() && serves(b));
  timeline.run(5s);
  expectRefusal(a);
}

TEST_P(Successor, ADrillWithTwoMembersYieldsAsAWhole) {
  SimulatedMember& heir = newMember();
  a.settings.cluster = {};
  for (const SimulatedMember* old : {&b, &c}) cluster.separate(a, *old, 20s);
  ASSERT_TRUE(b.start() && c.start() && serves(b) && a.start() && heir.start() && votes(heir));
  timeline.run(30s);
  expectRefusal(a);
  expectRefusal(heir);
  EXPECT_TRUE(serves(b) && serves(c));
}

TEST_P(Successor, OneThatListsTheOldClusterFromAnotherAddressYields) {
  ASSERT_TRUE(b.start() && c.start() && serves(b));
  a.settings.address = cluster.newAddress();
  ASSERT_TRUE(a.start());
  timeline.run(1s);
  expectRefusal(a);
  EXPECT_TRUE(serves(b));
}

INSTANTIATE_TEST_SUITE_P(Kinds, Successor, testing::Combine(testing::Bool(), testing::Bool()));

}  // namespace
}  // namespace raft::node::simulator::rivals_test
