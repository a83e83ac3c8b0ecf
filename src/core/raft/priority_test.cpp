// A preferred server remembers its troubles. transfer_test.cpp has the transfer for priority.
#include <gtest/gtest.h>

#include "raft/raft_test_support.h"

namespace raft::priority_test {
namespace {

constexpr Duration pause = 10 * plain.electionTimeoutMax;

// s2 has priority 7, and follows s1 in term 4.
Server preferred() {
  Server s2 = followerOf(2, 4, logOf({4}), three);
  s2.settings.beyond.priority = 7;
  s2.as<Follower>()->leaderId = 1;
  return s2;
}

AppendEntries::Response answerOf(Server& s2, Time now) {
  const AppendEntries::Request heartbeat{s2.currentTerm, 1, 1, 4};
  return sent<AppendEntries::Response>(stepChecked(s2, now, Envelope{1, 2, heartbeat}), 1);
}

Effects ask(Server& s2, Time now) {
  return stepChecked(s2, now, Envelope{1, 2, TimeoutNow::Request{4, 1, /*askFirst=*/true}});
}

TEST(Preference, AServerTriesItsDiskBeforeItAsksForPreVotes) {
  Server s2 = preferred();
  const Effects effects = ask(s2, ms(1));
  ASSERT_EQ(effects.write, (Write{.id = 1, .currentTerm = 4}));
  for (const Send& send : effects.send) EXPECT_EQ(send.after, 1);
  stepChecked(s2, ms(2), Written{1});
  stepChecked(s2, ms(3), Envelope{3, 2, PreVote::Response{4, true, 5}});
  EXPECT_TRUE(answerOf(s2, ms(4)).couldWin);
}

TEST(Preference, ASlowWriteSuspendsThePriorityAndWhatTheOthersAnswer) {
  Server s2 = preferred();
  ask(s2, ms(1));
  const Time late = ms(1) + plain.electionTimeoutMin;
  stepChecked(s2, late, Written{1});
  stepChecked(s2, late, Envelope{3, 2, PreVote::Response{4, true, 5}});
  EXPECT_EQ(answerOf(s2, late + pause - ms(1)).priority, 0U);
  const AppendEntries::Response later = answerOf(s2, late + pause);
  EXPECT_EQ(later.priority, 7U);
  EXPECT_FALSE(later.couldWin);
}

TEST(Preference, SoDoesAFailedWrite) {
  Server s2 = preferred();
  ask(s2, ms(1));
  stepChecked(s2, ms(2), WriteFailed{1});
  stepChecked(s2, ms(3), Written{2});
  EXPECT_EQ(answerOf(s2, ms(4)).priority, 0U);
}

TEST(Preference, ThePauseDoublesWithEachAttemptThatFails) {
  Server s2 = preferred();
  Time now = ms(1);
  for (const int pauses : {1, 2, 4, 8, 16, 32, 64, 64}) {
    stepChecked(s2, now, Envelope{1, 2, TimeoutNow::Request{s2.currentTerm, 1}});
    ASSERT_TRUE(s2.is<Candidate>());
    stepChecked(s2, now, Written{s2.lastWrite});
    now += pauses * pause;
    EXPECT_EQ(answerOf(s2, now - ms(1)).priority, 0U) << pauses;
    EXPECT_EQ(answerOf(s2, now).priority, 7U) << pauses;
  }
}

TEST(Preference, ALeaderAsksEachServerOfHigherPriority) {
  Server s1 = leaderOf(1, 4, logOf({4}), three);
  const auto answer = [&](ServerId from, std::uint32_t priority, bool couldWin) {
    const AppendEntries::Response response{
        .term = 4, .success = true, .matchIndex = 1, .priority = priority, .couldWin = couldWin};
    return sent<TimeoutNow::Request>(stepChecked(s1, ms(1), Envelope{from, 1, response}), from);
  };
  EXPECT_TRUE(answer(3, 9, false).askFirst);
  EXPECT_TRUE(answer(2, 5, false).askFirst);
  EXPECT_FALSE(answer(2, 5, true).askFirst);
}

}  // namespace
}  // namespace raft::priority_test
