// State machines that need time: clients, reads and snapshots wait for them, the servers do not.
#include <gtest/gtest.h>

#include "sim/led_test_support.h"
#include "sim/recorder_test_support.h"

namespace raft::sim::slow_machine_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// The state machine takes 5 ms for an entry.
constexpr MachinePace slow{.applyMin = milliseconds(5), .applyMax = milliseconds(5)};

TEST(SlowMachine, AppliesOneEntryAfterAnother) {
  Nobody nobody;
  World world = led(s1Leads({.pace = slow}));
  world.runUntil(milliseconds(500), nobody);
  for (int i = 0; i < 3; ++i) propose(world, 1, "x", nobody);
  const auto committed = [](const World& now) { return now.server(1).lastApplied == Index{2}; };
  ASSERT_TRUE(world.runUntil(seconds(1), nobody, committed));
  const Time given = world.now();
  EXPECT_EQ(world.machine(1).lastApplied(), 1);
  for (const Index applied : {2, 3, 4}) {
    const auto next = [&](const World& now) { return now.machine(1).lastApplied() == applied; };
    ASSERT_TRUE(world.runUntil(seconds(1), nobody, next));
    EXPECT_EQ(world.now(), given + milliseconds(5) * (applied.value - 1));
  }
}

TEST(SlowMachine, ForgetsItsWorkInACrash) {
  Nobody nobody;
  World world = led(s1Leads({.pace = slow}));
  world.runUntil(milliseconds(500), nobody);
  propose(world, 1, "x", nobody);
  world.runUntil(milliseconds(503), nobody);
  EXPECT_EQ(world.server(1).lastApplied, 2);
  world.crash(1, nobody);
  world.runUntil(milliseconds(600), nobody);
  EXPECT_EQ(world.machine(1).lastApplied(), 0);
  world.restart(1, nobody);
  world.runUntil(seconds(3), nobody);
  EXPECT_EQ(world.machine(1).lastApplied(), world.server(1).lastApplied);
  EXPECT_GE(world.machine(1).lastApplied(), 2);
}

TEST(SlowMachine, TakesAndInstallsSnapshots) {
  MachinePace pace = slow;
  pace.saveMin = pace.saveMax = milliseconds(20);
  pace.installMin = pace.installMax = milliseconds(100);
  WorldSettings settings =
      s1Leads({.raft = {.beyond = {.compactAfter = 5}}, .pace = pace, .entriesKept = 0});
  settings.clients = {{.start = milliseconds(100), .interval = milliseconds(1), .requests = 30}};
  World world(settings);
  Recorder told;
  world.runUntil(milliseconds(90), told);
  world.crash(3, told);
  world.runUntil(seconds(3), told);
  world.restart(3, told);
  world.runUntil(seconds(6), told);
  for (ServerId id : {1, 2, 3}) {
    EXPECT_EQ(world.machine(id).lastApplied(), 31) << id.value;
    EXPECT_GE(world.server(id).log.baseIndex(), 20) << id.value;
  }
  EXPECT_TRUE(told.broken.empty());
}

}  // namespace
}  // namespace raft::sim::slow_machine_test
