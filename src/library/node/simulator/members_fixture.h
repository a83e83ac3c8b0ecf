// The fixture of the directed tests in which members join.
#pragma once
#include <algorithm>

#include "node/simulator/fixture.h"

namespace raft::node::simulator {

class Members : public Simulated {
 protected:
  static void restart(SimulatedMember& member) {
    member.crash(Crash::Kill);
    ASSERT_TRUE(member.start());
  }
  SimulatedMember& joiner() {
    SimulatedMember& member = cluster.newMember();
    member.settings.join = {cluster.members[0].settings.address};
    return member;
  }
  bool votes(const SimulatedMember& member) {
    return eventually([&] {
      const Status status = member.status();
      return std::ranges::any_of(status.members, [&](const MemberStatus& each) {
        return each.id == status.id && each.isVoter;
      });
    });
  }
};

}  // namespace raft::node::simulator
