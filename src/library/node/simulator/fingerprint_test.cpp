// Members whose platforms compute different results.
#include "node/simulator/members_fixture.h"

namespace raft::node::simulator::fingerprint_test {
namespace {

constexpr const char* remedy = "the same kind of processor";

class Fingerprints : public Members {
 protected:
  void SetUp() override {
    for (SimulatedMember& member : cluster.members) member.settings.fingerprint = 1;
    Members::SetUp();
  }
};

TEST_F(Fingerprints, AJoinerThatDiffersStaysOutAndBothSidesSayWhy) {
  SimulatedMember& member = joiner();
  member.settings.fingerprint = 2;
  ASSERT_TRUE(member.start());
  timeline.run(10s);
  EXPECT_EQ(member.status().lastApplied, Index{0});
  EXPECT_EQ(leader().status().members.size(), 3U);
  EXPECT_TRUE(member.hasReported(remedy));
  EXPECT_TRUE(cluster.members[0].hasReported(remedy));
}

TEST_F(Fingerprints, AMemberGetsNoEntryWhileItDiffers) {
  SimulatedMember& member = leader();
  member.settings.fingerprint = 2;
  restart(member);
  timeline.run(10s);
  const Index applied = leader().status().lastApplied;
  EXPECT_LT(member.status().lastApplied, applied);
  EXPECT_TRUE(member.hasReported(remedy));
  member.settings.fingerprint = 1;
  restart(member);
  EXPECT_TRUE(eventually([&] { return member.status().lastApplied >= applied; }));
}

TEST_F(Fingerprints, AJoinerWithTheSameOrWithNoneVotes) {
  for (const std::uint64_t fingerprint : {1U, 0U}) {
    SimulatedMember& member = joiner();
    member.settings.fingerprint = fingerprint;
    ASSERT_TRUE(member.start());
    EXPECT_TRUE(votes(member));
  }
}

TEST(FingerprintsOfFounders, TheMajorityWorksWithoutTheOneThatDiffers) {
  Cluster cluster(1, 3);
  for (SimulatedMember& member : cluster.members) {
    member.settings.fingerprint = &member == &cluster.members[0] ? 2 : 1;
    ASSERT_TRUE(member.start());
  }
  cluster.timeline.run(10s);
  EXPECT_EQ(cluster.members[0].status().lastApplied, Index{0});
  EXPECT_GT(cluster.members[1].status().lastApplied, Index{0});
}

}  // namespace
}  // namespace raft::node::simulator::fingerprint_test
