// The thesis, §4.3: changes of members through joint configurations, sentence by sentence.
#include <vector>

#include <gtest/gtest.h>

#include "raft/membership_test_support.h"
#include "raft/quorum.h"

namespace raft::thesis_4_joint_test {
namespace {

using Cluster = ChangingCluster;
using Outcome = Change::Outcome;

// §4.3: "Once a given server adds the new configuration entry to its log, it uses that
// configuration for all future decisions": of three servers, two are replaced.
TEST(Thesis43, MoreThanOneVoterIsChangedThroughTheJointConfiguration) {
  Cluster s(5);
  s.run(1, ChangeConfiguration{.voters = {4, 5}, .removed = {2, 3}});
  s.settle(1);
  EXPECT_EQ(configurationsOf(s.of(1).log),
            (Configurations{{.voters = {1, 2, 3}, .learners = {4, 5}},
                            {.voters = {1, 2, 3}, .nextVoters = {1, 4, 5}},
                            ServerSet{1, 4, 5}}));
  EXPECT_EQ(s.outcomes(), (std::vector{Outcome::Begun, Outcome::Complete}));
  EXPECT_EQ(s.of(4).log, s.of(1).log);
  EXPECT_EQ(s.of(2).log.lastIndex(), 4);  // C_new is not sent to those who are gone
}

// A cluster of one server that has caught up new ones, in joint consensus with itself.
Cluster jointOfFive() {
  Cluster s(5);
  s.run(1, ChangeConfiguration{.learners = {4, 5}});
  s.settle(1);
  s.reached = {1};
  s.run(1, ChangeConfiguration{.voters = {4, 5}, .removed = {2, 3}});
  return s;
}

// §4.3: "Agreement (for elections and entry commitment) requires majorities from both the old and
// new configurations."
// Membership.8.
TEST(Thesis43, AJointConfigurationNeedsBothMajoritiesToCommit) {
  const Configuration joint{.voters = {1, 2, 3}, .nextVoters = {1, 4, 5}};
  for (const ServerSet& reached : {ServerSet{1, 2, 3}, {1, 4, 5}, {1, 2, 4}, {1, 3, 5}, {1}}) {
    TestCluster s;
    s.servers = {leaderOf(1, 2, logOf({1, 2}), joint)};
    for (ServerId id : {2, 3, 4, 5}) s.servers.push_back(followerOf(id, 2, logOf({1, 2}), joint));
    s.reached = reached;
    s.timeOut(1);
    s.run(1, Propose{{"x"}});
    EXPECT_EQ(s.of(1).commitIndex, isMajority(reached, joint) ? 3 : 0)
        << testing::PrintToString(reached);
  }
}

TEST(Thesis43, AJointConfigurationNeedsBothMajoritiesToElect) {
  const Configuration joint{.voters = {1, 2, 3}, .nextVoters = {1, 4, 5}};
  for (std::uint32_t bits = 0; bits < 16; ++bits) {
    TestCluster s;
    for (ServerId id : {1, 2, 3, 4, 5}) s.servers.push_back(followerOf(id, 2, logOf({2}), joint));
    s.reached = {1};
    for (std::uint32_t i = 0; i < 4; ++i) {
      if (bits >> i & 1) s.reached.insert(i + 2);
    }
    s.stand(1);
    EXPECT_EQ(s.of(1).is<Leader>(), isMajority(s.reached, joint)) << bits;
  }
}

// §4.3: "If the leader crashes, a new leader may be chosen under either C_old or C_old,new": one
// that has C_old,new commits it and goes on to C_new, though it never heard of the wish.
// Membership.9.
TEST(Thesis43, ANewLeaderCarriesOnWhatItFindsInItsLog) {
  Cluster s = jointOfFive();
  s.reached = {1, 2, 3, 4, 5};
  s.settle(1);
  ASSERT_EQ(s.of(1).configuration, Configuration(ServerSet{1, 4, 5}));

  TestCluster t;
  const Entry joint{.term = 2,
                    .command = encode({.voters = {1, 2, 3}, .nextVoters = {1, 4, 5}}),
                    .type = EntryType::Configuration};
  Log log = logOf({1, 2});
  log.append(joint);
  for (ServerId id : {1, 2, 3, 4, 5}) {
    t.servers.push_back(
        Server::start(id, three, plain, id.value, ms(0), {2, {}, Log(log.from(1))}));
  }
  t.stand(4);
  ASSERT_TRUE(t.of(4).is<Leader>());
  EXPECT_TRUE(t.of(4).as<Leader>()->beyond.changing);
  EXPECT_EQ(t.of(4).configurationIndex, 3);
  t.run(4, Propose{{"x"}});
  for (int i = 0; i < 4; ++i) t.timeOut(4);
  EXPECT_EQ(configurationsOf(t.of(4).log).back(), Configuration(ServerSet{1, 4, 5}));
  EXPECT_EQ(configurationsOf(t.of(4).log).size(), 2u);
  EXPECT_FALSE(t.of(4).as<Leader>()->beyond.changing);
}

// §4.3: one under C_old overwrites it, and everybody falls back.
TEST(Thesis43, ALeaderUnderTheOldConfigurationOverwritesWhatWasNotCommitted) {
  Cluster s(3);
  s.reached = {1};
  s.run(1, ChangeConfiguration{.learners = {4}});
  EXPECT_EQ(s.of(1).configuration.learners, ServerSet{4});
  s.reached = {2, 3};
  s.elect(2);
  s.run(2, Propose{{"x"}});
  s.reached = {1, 2, 3};
  s.timeOut(2);
  s.timeOut(2);
  EXPECT_EQ(s.of(1).configuration, Configuration(three));
  EXPECT_EQ(s.of(1).configurationIndex, 0);
}

}  // namespace
}  // namespace raft::thesis_4_joint_test
