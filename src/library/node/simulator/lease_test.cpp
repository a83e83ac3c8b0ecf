// What lease reads gain and cost. The seeded runs check that they are safe.
#include "node/simulator/fixture.h"
#include "wal/format.h"

namespace raft::node::simulator::lease_test {
namespace {

class Leases : public Simulated {
 protected:
  void SetUp() override {
    cluster.network.mayDropDials = false;
    cluster.network.oneWayDelay = 30ms;
    for (SimulatedMember& member : cluster.members) member.settings.leaseReads = true;
    Simulated::SetUp();
    timeline.run(1s);
  }

  Duration timeToRead(SimulatedMember& member) {
    const Time began = timeline.now();
    EXPECT_TRUE(read(member));
    return timeline.now() - began;
  }
  void restart(SimulatedMember& member) {
    member.crash(Crash::Kill);
    ASSERT_TRUE(member.start());
  }
  static bool hasEarlierFormat(const SimulatedMember& member) {
    const std::string file = member.folder.files().at(std::string(wal::memberFileName));
    return wal::readPreamble(file, "RAFT-MBR", "", 2).has_value();
  }
};

TEST_F(Leases, SaveARoundTripAtEachMember) {
  for (int i = 0; i < 20; ++i) {
    EXPECT_LT(timeToRead(leader()), 1ms);
    EXPECT_LT(timeToRead(follower()), 90ms);
  }
  EXPECT_EQ(leader().status().readsByLease, 40U);
  EXPECT_EQ(leader().status().readsByQuorum, 0U);
}

TEST_F(Leases, EndInASuspend) {
  leader().suspendedFor += 1s;
  EXPECT_GE(timeToRead(leader()), 60ms);
  EXPECT_EQ(leader().status().readsByQuorum, 1U);
  timeline.run(200ms);
  EXPECT_LT(timeToRead(leader()), 1ms);
}

TEST_F(Leases, DoNotDelayATransfer) {
  const Time began = timeline.now();
  EXPECT_TRUE(cluster.await(leader().transfer({}, 5s)));
  EXPECT_LT(timeline.now() - began, 200ms);
}

TEST_F(Leases, DelayAFailoverByOneTimeout) {
  SimulatedMember& survivor = follower();
  leader().crash(Crash::Kill);
  EXPECT_LT(timeToRead(survivor), 300ms + 7 * 60ms);
}

TEST_F(Leases, OnlyAMemberWithoutTheOptionPromisesNothing) {
  SimulatedMember& pinned = follower();
  SimulatedMember& without = cluster.members[pinned.number() % 3];
  ASSERT_NE(&without, &leader());
  pinned.settings.maxVersion = 1;
  without.settings.leaseReads = false;
  for (SimulatedMember* member : {&pinned, &without}) {
    restart(*member);
    EXPECT_FALSE(hasEarlierFormat(*member));
    timeline.run(1s);
    EXPECT_EQ(hasEarlierFormat(*member), member == &without);
    EXPECT_LT(timeToRead(leader()), 1ms);
  }
  pinned.settings.leaseReads = false;
  restart(pinned);
  timeline.run(1s);
  EXPECT_GE(timeToRead(leader()), 60ms);
}

}  // namespace
}  // namespace raft::node::simulator::lease_test
