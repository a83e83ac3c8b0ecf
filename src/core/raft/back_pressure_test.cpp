// A leader refuses proposals while more than maxUncommittedBytes wait to be committed.
#include <gtest/gtest.h>

#include "raft/effort_test_support.h"
#include "raft/raft_test_support.h"
#include "raft/unreliable_cluster_test_support.h"

namespace raft::back_pressure_test {
namespace {

Settings backPressure(std::uint64_t bytes) {
  Settings settings = plain;
  settings.beyond.maxUncommittedBytes = bytes;
  return settings;
}

// s1 leads term 4 with 1^1 2^2 3^4 4^4. Commands have three bytes each.
Server leader(std::uint64_t mostUncommitted) {
  Server s1 = leaderOf(1, 4, logOf({1, 2, 4, 4}), three);
  s1.settings = backPressure(mostUncommitted);
  return s1;
}

Effects refused(std::uint64_t bytes) { return {.proposed = TooMuchUncommitted{.bytes = bytes}}; }

bool isAccepted(const Effects& effects) {
  return std::holds_alternative<Accepted>(*effects.proposed);
}

TEST(BackPressure, AProposalIsRefusedWhileTooMuchWaitsToBeCommitted) {
  Server s1 = leader(10);
  s1.commitIndex = s1.lastApplied = 4;
  EXPECT_TRUE(isAccepted(stepChecked(s1, ms(1), Propose{{"1234", "12"}})));
  const Index last = s1.log.lastIndex();
  EXPECT_EQ(stepChecked(s1, ms(2), Propose{{"12345"}}), refused(6));
  EXPECT_EQ(s1.log.lastIndex(), last);
  EXPECT_TRUE(isAccepted(stepChecked(s1, ms(3), Propose{{"1234"}})));  // just what is left
  EXPECT_EQ(stepChecked(s1, ms(4), Propose{{"1"}}), refused(10));
  stepChecked(s1, ms(5), Written{2});
  stepChecked(s1, ms(5),
              Envelope{2, 1, AppendEntries::Response{4, true, 4, 5}});  // four bytes are committed
  EXPECT_EQ(stepChecked(s1, ms(6), Propose{{"12345"}}), refused(6));
  EXPECT_TRUE(isAccepted(stepChecked(s1, ms(6), Propose{{"1234"}})));
}

// It never blocks: were it not so, a proposal larger than the bound could never be made.
TEST(BackPressure, OneProposalOfAnySizeIsTakenWhenNothingWaits) {
  Server s1 = leader(3);
  s1.commitIndex = s1.lastApplied = 4;
  EXPECT_TRUE(isAccepted(stepChecked(s1, ms(1), Propose{{"123456789"}})));
  EXPECT_EQ(stepChecked(s1, ms(2), Propose{{"1"}}), refused(9));
  EXPECT_TRUE(isAccepted(stepChecked(s1, ms(3), Propose{{""}})));  // adds nothing
  EXPECT_TRUE(isAccepted(stepChecked(s1, ms(3), Propose{})));
}

// The entries of earlier leaders wait, too, once this one leads.
TEST(BackPressure, WhatIsInheritedCounts) {
  Server s1 = leader(10);
  s1.commitIndex = s1.lastApplied = 1;
  EXPECT_EQ(stepChecked(s1, ms(1), Propose{{"12"}}), refused(9));  // 2^2 3^4 4^4
  EXPECT_TRUE(isAccepted(stepChecked(s1, ms(1), Propose{{"1"}})));
}

// Were it not so, such a leader could never commit anything: there would be no room for the entry
// of its own term that commits the others (§5.4.2).
TEST(BackPressure, WhatIsInheritedDoesNotBlockALeaderWithoutAnEntryOfItsOwn) {
  Server s1 = leader(3);
  s1.currentTerm = 5;
  s1.commitIndex = s1.lastApplied = 1;
  EXPECT_TRUE(isAccepted(stepChecked(s1, ms(1), Propose{{"12345"}})));
  EXPECT_EQ(stepChecked(s1, ms(1), Propose{{"1"}}), refused(14));
}

// Whatever was committed or appended between two proposals, without the leader or by it.
TEST(BackPressure, IsWhatTheLogSays) {
  for (std::uint64_t seed = 1; seed <= scaled(30); ++seed) {
    Settings settings = backPressure(100);
    settings.electionTimeoutMax = ms(200);
    settings.beyond.noopAtElection = seed % 2 == 0;
    UnreliableCluster cluster(3, settings, seed);
    std::uint64_t refusals = 0;
    cluster.watch = [&](const Server& before, const Input& input, const Server& after,
                        const Effects& effects) {
      const auto* proposal = std::get_if<Propose>(&input);
      if (!proposal || !before.is<Leader>()) return;
      std::uint64_t waits = 0;
      for (const Entry& entry : before.log.from(before.commitIndex + 1)) {
        waits += entry.command.bytes().size();
      }
      std::uint64_t more = 0;
      for (const Command& command : proposal->commands) more += command.bytes().size();
      const bool own = before.log.lastTerm() == before.currentTerm;
      const bool taken = waits == 0 || !own || more == 0 || waits + more <= 100;
      EXPECT_EQ(isAccepted(effects), taken);
      EXPECT_EQ(after.log.lastIndex() > before.log.lastIndex(), taken);
      if (!taken) {
        EXPECT_EQ(effects, refused(waits));
      }
      refusals += !taken;
    };
    for (int i = 0; i < 1500 && !HasFailure(); ++i) cluster.happen();
    EXPECT_GT(refusals, 3u);
    if (HasFailure()) FAIL() << "seed " << seed;
  }
}

}  // namespace
}  // namespace raft::back_pressure_test
