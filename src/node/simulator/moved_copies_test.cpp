// All members move to new addresses, and one of them runs twice.
#include "node/simulator/fixture.h"

namespace raft::node::simulator::moved_copies_test {
namespace {

class MovedCopies : public Simulated {
 protected:
  void SetUp() override {
    Simulated::SetUp();
    timeline.run(1s);
    for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
    first = &moved(0);
    second = &moved(1);
    third = &moved(2);
    clone = &moved(0);
  }
  SimulatedMember& moved(std::size_t member) {
    SimulatedMember& copy = cluster.copyOf(cluster.members[member]);
    copy.settings.address = cluster.newAddress();
    copy.settings.cluster = {};
    return copy;
  }
  static void start(SimulatedMember* member, const std::vector<SimulatedMember*>& listed) {
    for (const SimulatedMember* it : listed) member->settings.join.push_back(it->settings.address);
    ASSERT_TRUE(member->start());
  }

  SimulatedMember* first = nullptr;
  SimulatedMember* second = nullptr;
  SimulatedMember* third = nullptr;
  SimulatedMember* clone = nullptr;  // of the first
};

TEST_F(MovedCopies, ElectNoLeaderEachWithAPeerOfItsOwn) {
  start(first, {clone, second});
  start(clone, {first, third});
  start(second, {first});
  start(third, {clone});
  EXPECT_FALSE(eventually([&] { return second->status().leader && third->status().leader; }));
  EXPECT_TRUE(first->hasReported(clone->settings.address + ": it is a second process"));
  clone->crash(Crash::Kill);
  EXPECT_TRUE(eventually([&] { return first->status().leader.has_value(); }));
}

TEST_F(MovedCopies, OneThatComesAfterTheMoveStops) {
  start(first, {second, third});
  start(second, {first, third});
  start(third, {first, second});
  timeline.run(5s);
  start(clone, {first, second, third});
  EXPECT_TRUE(stops(*clone));
  EXPECT_TRUE(first->hasReported(clone->settings.address + ": it is a second process"));
  EXPECT_TRUE(first->isUp() && first->status().leader);
}

}  // namespace
}  // namespace raft::node::simulator::moved_copies_test
