// The fixture of the simulator's directed tests.
#pragma once
#include <cstdint>
#include <functional>
#include <iostream>
#include <string>

#include <gmock/gmock.h>

#include "node/simulator/cluster.h"

namespace raft::node::simulator {

// Three members that serve. All checks of the seeded runs hold here, too.
class Simulated : public testing::Test {
 protected:
  void SetUp() override {
    for (SimulatedMember& member : cluster.members) ASSERT_TRUE(member.start());
    for (SimulatedMember& member : cluster.members) ASSERT_TRUE(write(member));
  }
  void TearDown() override {
    cluster.checks.finish();
    EXPECT_EQ(timeline.failure(), "");
    if (HasFailure()) std::cout << timeline.story();
  }

  Result<std::string> write(SimulatedMember& member, const std::string& value = "v") {
    return cluster.await(member.call({.value = value}, 5s));
  }
  Result<std::string> read(SimulatedMember& member) {
    return cluster.await(member.call({.kind = ClientRequest::Kind::Read}, 5s));
  }
  bool eventually(const std::function<bool()>& holds) { return timeline.runUntil(holds, 20s); }
  bool stops(SimulatedMember& member) {
    return eventually([&] { return !member.isUp(); });
  }
  SimulatedMember& leader() {
    eventually([&] { return cluster.leader() != nullptr; });
    return cluster.leader() ? *cluster.leader() : cluster.members[0];
  }
  SimulatedMember& follower() { return cluster.members[leader().number() % 3]; }
  void writeUntilSnapshotAt(const SimulatedMember& member) {
    for (int i = 0; i < 100 && member.status().snapshotIndex == Index{0}; ++i) {
      ASSERT_TRUE(write(leader(), std::string(100, 'x')));
    }
  }
  // Flips a bit in the member's last file with that word in its name.
  void expectRefusalOfDamage(const std::string& word) {
    SimulatedMember& member = follower();
    writeUntilSnapshotAt(member);
    member.stop();
    ASSERT_TRUE(stops(member));
    std::string file;
    for (const auto& [name, bytes] : member.folder.files()) {
      if (name.contains(word)) file = name;
    }
    member.folder.flipBit(file, std::uint64_t{8} * 70);
    const auto before = member.folder.files();
    const Result<> started = member.start();
    ASSERT_FALSE(started);
    EXPECT_THAT(started.error().message, testing::HasSubstr(member.folder.pathOf(file)));
    EXPECT_EQ(started.error().code, Error::Code::Damaged);
    EXPECT_TRUE(member.folder.files() == before);
  }

  Cluster cluster{1, 3};
  Timeline& timeline = cluster.timeline;
};

}  // namespace raft::node::simulator
