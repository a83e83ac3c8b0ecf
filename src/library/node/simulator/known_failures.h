// The fixture for the known failures of replicated systems, which docs/testing.md lists. Each test
// brings its situation about, asserts that it has, and then asserts the outcome.
#pragma once
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "node/simulator/fixture.h"

namespace raft::node::simulator {

class KnownFailure : public Simulated {
 protected:
  // The key of write() and read() is not this one.
  static constexpr std::uint64_t fillerKey = 1;

  SimulatedMember& otherFollower() { return cluster.members[(leader().number() + 1) % 3]; }
  // What a read without a leader would see.
  static const std::string& valueAt(const SimulatedMember& member) {
    return member.contents.values[0];
  }
  bool leads(const SimulatedMember& member) {
    return eventually([&] { return cluster.leader() == &member; });
  }
  bool hasLeaderBesides(const SimulatedMember& old) {
    return eventually([&] { return cluster.leader() && cluster.leader() != &old; });
  }

  // Adds to the log, slowly enough for each snapshot to be finished before the next write.
  void fillUntil(const std::function<bool()>& holds) {
    for (int i = 0; i < 200 && !holds(); ++i) {
      const ClientRequest filler{.key = fillerKey, .value = std::string(100, 'x')};
      ASSERT_TRUE(cluster.await(leader().call(filler, 5s)));
      timeline.runUntil(holds, 100ms);
    }
    ASSERT_TRUE(holds());
  }
  // Afterwards the leader's log lacks entries that this member needs.
  void leaveBehind(const SimulatedMember& member) {
    const Index end = std::max(member.status().commitIndex, leader().status().commitIndex);
    fillUntil([&] { return leader().status().snapshotIndex > end + 1; });
  }

  // The last of the member's files whose name and bytes contain these. Empty if there is none.
  static std::string fileOf(const SimulatedMember& member, std::string_view inName,
                            std::string_view inBytes = {}) {
    std::string found;
    for (const auto& [name, bytes] : member.folder.files()) {
      if (name.contains(inName) && bytes.contains(inBytes)) found = name;
    }
    return found;
  }

  // Each member that runs reads this value, and then all of them have the same state.
  void expectEverywhere(const std::string& value) {
    for (SimulatedMember& member : cluster.members) {
      if (!member.isUp()) continue;
      ASSERT_TRUE(eventually([&] { return member.isAwake() && member.status().leader; }));
      const Result<std::string> reply =
          cluster.await(member.call({.kind = ClientRequest::Kind::Read}, 30s));
      EXPECT_EQ(reply ? *reply : reply.error().message, value) << member.name();
    }
    for (const SimulatedMember& member : cluster.members) {
      EXPECT_TRUE(!member.isUp() || member.contents == leader().contents) << member.name();
    }
  }
};

}  // namespace raft::node::simulator
