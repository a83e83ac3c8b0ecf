// A host's clock must not go back. If it does, the server's time goes on all the same.
#include <gtest/gtest.h>

#include "raft/raft_test_support.h"

namespace raft::clock_test {
namespace {

// s1 of three has led since 100 ms by its clock, and s2 has answered its first heartbeats at 110.
Server leaderWithLease() {
  Settings its = extended;
  its.beyond.leases = true;
  Server s1 = Server::start(1, three, its, 7, ms(0));
  const auto hear = [&](Time now, const Message& message) {
    stepChecked(s1, now, Envelope{2, 1, message});
  };
  stepChecked(s1, ms(100), Timeout{});
  hear(ms(100), PreVote::Response{0, true, 1});
  stepChecked(s1, ms(100), Written{1});
  hear(ms(100), RequestVote::Response{1, true, 1});
  stepChecked(s1, ms(100), Propose{{"x"}});
  stepChecked(s1, ms(100), Written{2});
  hear(ms(110), AppendEntries::Response{1, true, 0, 1, s1.as<Leader>()->beyond.round});
  return s1;
}

bool answersAtOnce(const Effects& effects) { return effects.more->readable != ReadId{0}; }

TEST(Clock, AFollowersTimeoutIsNotPutOffWhenTheClockIsSetBack) {
  const Time hour = std::chrono::hours(1);
  Server s1 = Server::start(1, three, plain, 7, hour);
  EXPECT_EQ(s1.deadline(), hour + ms(100));
  stepChecked(s1, hour + ms(60), Timeout{});
  stepAtAnyTime(s1, ms(10), Timeout{});  // an hour and 50 ms back
  EXPECT_EQ(s1.deadline(), ms(50));
  stepChecked(s1, ms(50), Timeout{});
  EXPECT_TRUE(s1.is<Candidate>());
}

TEST(Clock, ALeaseEndsWhenTheClockIsSetBack) {
  Server s1 = leaderWithLease();
  EXPECT_TRUE(answersAtOnce(stepChecked(s1, ms(120), Read{})));
  Server setBack = s1;
  EXPECT_FALSE(answersAtOnce(stepAtAnyTime(setBack, ms(119), Read{})));
  // The rounds that follow give it another.
  stepChecked(setBack, setBack.deadline(), Timeout{});
  const Round round = setBack.as<Leader>()->beyond.round;
  const Message heard = AppendEntries::Response{1, true, 1, 1, round};
  stepChecked(setBack, ms(125), Envelope{2, 1, heard});
  EXPECT_TRUE(answersAtOnce(stepChecked(setBack, ms(126), Read{})));
}

TEST(Clock, ANeverIsNoTime) {
  const ThrowingAssertions handler;
  Server s1 = Server::start(1, three, plain, 7, ms(0));
  Effects out;
  s1.step(Time::max(), Written{0}, out);
  EXPECT_THROW(s1.step(ms(1), Timeout{}, out), BrokenAssertion);
}

}  // namespace
}  // namespace raft::clock_test
