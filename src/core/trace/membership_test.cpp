// Changes of members, told.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "trace/narrator.h"
#include "trace/sentence.h"

namespace raft::trace::membership_test {
namespace {

using std::chrono::milliseconds;
using testing::HasSubstr;

const Names abcd({"A", "B", "C", "D", "E"});

// A leads term 2 and has committed an entry of it; all have everything.
struct Cluster {
  Time now = milliseconds(1000);
  Server a = leader();

  static Server leader() {
    Server a{{{.id = 1,
               .configuration = {{1, 2, 3}},
               .currentTerm = 2,
               .votedFor = ServerId{1},
               .log = Log(Entries{Entry::noop(2)}),
               .commitIndex = 1,
               .lastApplied = 1},
              {.durableIndex = 1, .baseConfiguration = {{1, 2, 3}}}}};
    Leader role{.heartbeatDeadline = milliseconds(1030)};
    role.progress.assign(3, {.nextIndex = 2, .matchIndex = 1});
    a.role = role;
    return a;
  }
  // A sentence of each fact of the step, on a line of its own.
  std::string step(const Input& input) {
    Remembered before;
    before.remember(a);
    Effects effects;
    effects.listening = true;
    a.step(now, input, effects);
    std::string out;
    for (const Fact& fact : factsOf({now, input, effects, a}, abcd, before)) {
      out += sentence(fact, abcd) + "\n";
    }
    return out;
  }
  std::string durable() { return step(Written{a.lastWrite}); }
  std::string acknowledges(ServerId peer, Index index, Round round = 0) {
    return step(Envelope{peer, 1,
                         AppendEntries::Response{.term = a.currentTerm,
                                                 .success = true,
                                                 .prevLogIndex = index,
                                                 .matchIndex = index,
                                                 .round = round}});
  }
};

TEST(MembershipTelling, ANewServerLearnsAndThenVotes) {
  Cluster s;
  const std::string begins = s.step(ChangeConfiguration{.voters = {4}});
  EXPECT_THAT(
      begins,
      HasSubstr(
          "A starts to add D as a voter: D has no vote until it has caught up (thesis §4.2.1)"));
  EXPECT_THAT(begins, HasSubstr("A uses the configuration {A B C} learning {D}"));
  s.durable();
  s.acknowledges(2, 2);
  const std::string close = s.acknowledges(4, 2, 1);
  EXPECT_THAT(close, HasSubstr("A finds that D has caught up: round 1 took 0 ms"));
  EXPECT_THAT(close, HasSubstr("only D's vote changes"));
  s.durable();
  s.acknowledges(2, 3, 1);
  const std::string end = s.acknowledges(3, 3, 1);
  EXPECT_THAT(
      end,
      HasSubstr("A completes its membership change: the configuration {A B C D} is committed"));
}

TEST(MembershipTelling, AJointConfigurationIsLeftWhenItIsCommitted) {
  Cluster s;
  s.step(ChangeConfiguration{.removed = {2, 3}});
  EXPECT_EQ(s.a.configuration, (Configuration{.voters = {1, 2, 3}, .nextVoters = {1}}));
  s.durable();
  const std::string end = s.acknowledges(2, 2);
  EXPECT_THAT(end, HasSubstr("2 of 3 old and 1 of 1 new voters"));
  EXPECT_THAT(end, HasSubstr("the joint configuration is committed"));
}

TEST(MembershipTelling, ARemovedLeaderStepsDown) {
  Cluster s;
  s.step(ChangeConfiguration{.removed = {1}});
  s.durable();
  s.acknowledges(2, 2);
  const std::string end = s.acknowledges(3, 2);
  EXPECT_THAT(end, HasSubstr("A steps down from leader to follower: the configuration {B C} is "
                             "committed, and A has no vote in it (thesis §4.2.2)"));
}

TEST(MembershipTelling, RefusalsSayWhy) {
  Cluster s;
  const auto answer = [&](const ChangeConfiguration& wish) { return s.step(wish); };
  EXPECT_THAT(answer({.voters = {4}, .removed = {4}}),
              HasSubstr("D cannot be both a voter and removed"));
  EXPECT_THAT(answer({.removed = {1, 2, 3}}), HasSubstr("no voter would be left"));
  EXPECT_THAT(answer({.voters = {2}}), HasSubstr("nothing would change"));
  s.step(ChangeConfiguration{.removed = {3}});
  EXPECT_THAT(answer({.removed = {2}}), HasSubstr("the previous change is not complete"));
  Cluster early;
  early.a.currentTerm = 3;
  EXPECT_THAT(early.step(ChangeConfiguration{.removed = {3}}),
              HasSubstr("until it commits an entry of its term 3"));
  Cluster follower;
  follower.a.role = Follower{.leaderId = ServerId{2}};
  EXPECT_THAT(follower.step(ChangeConfiguration{.removed = {3}}),
              HasSubstr("A refuses to remove C and names B as the leader"));
}

TEST(MembershipTelling, ALearnerThatIsSilentIsGivenUp) {
  Cluster s;
  s.step(ChangeConfiguration{.voters = {4}});
  s.durable();
  s.acknowledges(2, 2);
  s.now += milliseconds(5000);
  const std::string end = s.step(Timeout{});
  EXPECT_THAT(end, HasSubstr("A stops waiting for D: D acknowledged nothing new for 5000 ms"));
}

TEST(MembershipTelling, AnAnswerFromBeforeAServerWasAddedIsIgnored) {
  Cluster s;
  s.step(ChangeConfiguration{.learners = {4}});
  EXPECT_THAT(s.acknowledges(4, 1, 0),
              HasSubstr("it answers a message from before D was added (thesis §4.1)"));
}

// Found by a hunt (seed 14026): one that was never committed is cut off, and another stands there.
TEST(MembershipTelling, AConfigurationThatReplacesAnotherAtItsIndexIsUsed) {
  Cluster s;
  s.step(ChangeConfiguration{.learners = {4}});  // at index 2, and durable nowhere else
  const Configuration other{.voters = {1, 2, 3}, .learners = {5}};
  const Entry entry{.term = 3, .command = encode(other), .type = EntryType::Configuration};
  const std::string said = s.step(Envelope{2, 1,
                                           AppendEntries::Request{.term = 3,
                                                                  .leaderId = 2,
                                                                  .prevLogIndex = 1,
                                                                  .prevLogTerm = 2,
                                                                  .entries = Entries{entry},
                                                                  .leaderCommit = 1}});
  EXPECT_EQ(s.a.configuration, other);
  EXPECT_THAT(said, HasSubstr("uses the configuration {A B C} learning {E}"));
}

}  // namespace
}  // namespace raft::trace::membership_test
