// Restored members go on with a history of their own, and then meet the one that they have left.
#include <tuple>

#include "node/simulator/restored_fixture.h"

namespace raft::node::simulator::other_history_test {
namespace {

// The restored members' log is shorter or longer than the third one's, which has an election
// timeout of so many per cent of theirs. The last parameter shifts the random numbers.
class AllRestart : public Restored,
                   public testing::WithParamInterface<std::tuple<int, int, int>> {};

TEST_P(AllRestart, AMajorityWithOtherCommitsDoesNotYieldToALaterTerm) {
  const auto [writes, percent, draws] = GetParam();
  for (int i = 0; i < draws; ++i) timeline.random.next();
  cluster.network.mayDropDials = false;
  beginTerms(3);
  loseWrites(false);
  restore();
  for (int i = 0; i < writes; ++i) ASSERT_TRUE(call(*restored[0], {.value = "new"}));
  restartRestored();
  ahead.settings.electionTimeout = ahead.settings.electionTimeout * percent / 100;
  expectThatItStops();
}

INSTANTIATE_TEST_SUITE_P(Draws, AllRestart,
                         testing::Combine(testing::Values(1, 30), testing::Values(50, 100, 200),
                                          testing::Range(0, 3)));

TEST_F(Restored, AMajorityThatHasOnlyElectedDoesNotYieldToALaterTerm) {
  cluster.network.mayDropDials = false;
  ASSERT_TRUE(write(ahead, "lost"));
  beginTerms(3);
  loseWrites(false);
  for (SimulatedMember* member : restored) ASSERT_TRUE(member->start());
  restartRestored();
  ASSERT_TRUE(ahead.start() && stops(ahead));
  EXPECT_TRUE(call(*restored[0], {.value = "new"}));
}

TEST_F(Members, EarlierCopiesYieldToALaterTermAlthoughItsTimeWasSetBack) {
  cluster.network.mayDropDials = false;
  for (SimulatedMember& member : cluster.members) member.wallOffset = 24h;
  timeline.run(1s);
  ASSERT_TRUE(write(leader()));
  timeline.run(2s);
  SimulatedMember& first = cluster.copyOf(cluster.members[0]);
  SimulatedMember& second = cluster.copyOf(cluster.members[1]);
  SimulatedMember& latest = cluster.members[2];
  for (SimulatedMember& member : cluster.members) member.wallOffset = {};
  first.wallOffset = second.wallOffset = {};
  timeline.run(1s);
  ASSERT_TRUE(cluster.await(leader().setTime(5s)));
  ASSERT_TRUE(cluster.await(leader().transfer({}, 5s)));
  ASSERT_TRUE(write(latest, "latest"));
  // The originals go first, or they could commit an entry that no starting member has.
  for (const int original : {0, 1}) cluster.members[original].crash(Crash::Kill);
  latest.stop();
  ASSERT_TRUE(stops(latest));
  ASSERT_TRUE(first.start() && second.start() && latest.start());
  EXPECT_EQ(read(latest), "latest");
}

// Both histories have entries of a term with the number 2.
class ReusedTerm : public Restored {
 protected:
  void SetUp() override {
    Restored::SetUp();
    cluster.network.mayDropDials = false;
    for (SimulatedMember* member : {restored[0], restored[1], &ahead})
      member->settings.snapshotAfterBytes = 1U << 20U;
    for (SimulatedMember& member : cluster.members) member.crash(Crash::Kill);
    for (SimulatedMember& member : cluster.members) ASSERT_TRUE(member.start());
    ASSERT_TRUE(write(ahead, "lost"));
    reused = ahead.status().term;
  }

  Term reused = 0;
};

TEST_F(ReusedTerm, AMemberWithOtherCommandsOfAPastTermStops) {
  loseWrites(false);
  restore();
  ASSERT_EQ(restored[0]->status().term, reused);
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(call(*restored[0], {.value = "new"}));
  restartRestored();
  ASSERT_TRUE(call(*restored[0], {.value = "new"}));
  expectThatItStaysOut();
}

TEST_F(ReusedTerm, ItAlsoStopsIfTheLeaderIsElectedAfterItsStart) {
  loseWrites(false);
  restore();
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(call(*restored[0], {.value = "new"}));
  restartRestored();
  expectThatItStops();
}

TEST_F(ReusedTerm, AMajorityDoesNotYieldToALongerLogOfThatTermAfterCleanStops) {
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(write(ahead, "lost"));
  loseWrites(true);
  restore();
  ASSERT_EQ(restored[0]->status().term, reused);
  for (SimulatedMember* member : restored)  // so that the third one stands first
    member->settings.electionTimeout = 3 * ahead.settings.electionTimeout;
  restartRestored(true);
  expectThatItStops();
}

// So many writes follow the restore. The second parameter shifts the random numbers.
class ReusedTermInSnapshots : public ReusedTerm,
                              public testing::WithParamInterface<std::tuple<int, int>> {};

TEST_P(ReusedTermInSnapshots, TheMemberWithTheLostWritesStops) {
  const auto [writes, draws] = GetParam();
  for (int i = 0; i < draws; ++i) timeline.random.next();
  loseWrites(true);
  restore();
  for (int i = 0; i < writes; ++i) ASSERT_TRUE(call(*restored[0], {.value = "new"}));
  restartRestored(true);
  ASSERT_TRUE(call(*restored[0], {.value = "new"}));
  expectThatItStaysOut();
}

INSTANTIATE_TEST_SUITE_P(Writes, ReusedTermInSnapshots,
                         testing::Combine(testing::Values(0, 3, 5, 8, 30), testing::Range(0, 4)));

// Whether the restored members, and the third one, have put their entries into a snapshot.
class ReusedTermAndStops : public ReusedTerm,
                           public testing::WithParamInterface<std::tuple<bool, bool>> {};

TEST_P(ReusedTermAndStops, AMajorityWithFewerCommandsDoesNotYieldToALaterTerm) {
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(write(ahead, "lost"));
  beginTerms(4);
  loseWrites(std::get<1>(GetParam()));
  restore();
  ASSERT_EQ(restored[0]->status().term, reused);
  restartRestored(std::get<0>(GetParam()));
  expectThatItStops();
}

INSTANTIATE_TEST_SUITE_P(Cleanly, ReusedTermAndStops,
                         testing::Combine(testing::Bool(), testing::Bool()));

}  // namespace
}  // namespace raft::node::simulator::other_history_test
