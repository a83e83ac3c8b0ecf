// Voters without the setting canLead never keep a majority from having a leader.
#include <string>

#include <gtest/gtest.h>

#include "raft/codec.h"
#include "raft/raft_test_support.h"

namespace raft::can_lead_test {
namespace {

using Outcome = Change::Outcome;

// s1 to s4, of which s4 is no member yet. Those in `unable` cannot lead.
TestCluster clusterWithout(const ServerSet& unable, Settings settings = extended) {
  settings.beyond.noopAtElection = true;
  TestCluster cluster;
  for (const ServerId id : ServerSet::firstServers(4)) {
    settings.beyond.canLead = !unable.contains(id);
    const Configuration base = three.contains(id) ? Configuration(three) : Configuration();
    cluster.servers.push_back(Server::start(id, base, settings, id.value, ms(0)));
  }
  return cluster;
}

// Lets the servers that are reached take their steps for so long.
void runFor(TestCluster& cluster, Duration duration) {
  for (const Time end = cluster.now + duration; cluster.now < end; cluster.now += ms(5)) {
    for (const Server& server : cluster.servers) {
      if (cluster.reached.contains(server.id)) cluster.run(server.id, Timeout{});
    }
  }
}

// s1 commits a command with s3 alone, and goes away.
void leaveTheLongestLogWithS3(TestCluster& cluster) {
  cluster.stand(1);
  cluster.reached = {1, 3};
  cluster.run(1, Propose{{"x"}});
  cluster.reached = {2, 3};
}

// The outcomes that s1 reports from now on.
void noteChanges(TestCluster& cluster, std::vector<Outcome>& outcomes) {
  cluster.watch = [&](const Server&, const Server&, const Effects& effects) {
    if (effects.more->change) outcomes.push_back(effects.more->change->outcome);
  };
}

TEST(CanLead, TheOnlyServerWithAnEntryStandsInAndHandsOver) {
  for (const Settings& settings : {plain, extended}) {
    TestCluster cluster = clusterWithout({3}, settings);
    leaveTheLongestLogWithS3(cluster);
    runFor(cluster, ms(3000));
    ASSERT_TRUE(cluster.of(2).isLeader());
    EXPECT_EQ(cluster.appliedBy(2).at(1).command, Command("x"));
    const Term term = cluster.of(2).currentTerm;
    runFor(cluster, ms(5000));
    EXPECT_EQ(cluster.of(2).currentTerm, term) << "it stays";
  }
}

TEST(CanLead, ItStandsInWhateverVersionOfTheCodecTheServersHave) {
  for (const ServerSet& older : {ServerSet{2}, ServerSet{3}, ServerSet{1}}) {
    TestCluster cluster = clusterWithout({3});
    cluster.wire = [&](const Envelope& envelope) {
      const bool isOld = older.contains(envelope.from) || older.contains(envelope.to);
      std::string bytes;
      encode(envelope, bytes, isOld ? 2 : 3);
      return decodeEnvelope(bytes).value();
    };
    leaveTheLongestLogWithS3(cluster);
    runFor(cluster, ms(3000));
    EXPECT_TRUE(cluster.of(2).isLeader());
    EXPECT_EQ(cluster.of(3).commitIndex, cluster.of(2).log.lastIndex());
  }
}

TEST(CanLead, NobodyStandsInUnlessACandidateNeedsIt) {
  TestCluster cluster = clusterWithout({2, 3});
  leaveTheLongestLogWithS3(cluster);
  runFor(cluster, ms(3000));
  EXPECT_EQ(cluster.of(2).currentTerm, 1);
  EXPECT_EQ(cluster.of(3).currentTerm, 1);
}

TEST(CanLead, NoTransferBeginsToAServerThatCannot) {
  TestCluster cluster = clusterWithout({3});
  cluster.stand(1);
  const Effects effects = stepChecked(cluster.of(1), cluster.now, TransferLeadership{3});
  EXPECT_EQ(effects.more->transferred, Transferred::CannotLead);
  EXPECT_TRUE(effects.send.empty());
}

TEST(CanLead, ALeaderThatLeavesHandsOverToOneThatCan) {
  TestCluster cluster = clusterWithout({2});
  cluster.stand(1);
  cluster.run(1, ChangeConfiguration{.removed = {1}});
  EXPECT_TRUE(cluster.of(3).isLeader());
}

TEST(CanLead, TheLastVoterThatCanIsNeitherRemovedNorMadeALearner) {
  TestCluster cluster = clusterWithout({2, 3});
  cluster.stand(1);
  std::vector<Outcome> outcomes;
  noteChanges(cluster, outcomes);
  cluster.run(1, ChangeConfiguration{.removed = {1}});
  cluster.run(1, ChangeConfiguration{.learners = {1}});
  EXPECT_EQ(outcomes, std::vector(2, Outcome::NoneCanLead));
  EXPECT_EQ(cluster.of(1).configuration, Configuration(three));
}

TEST(CanLead, AChangeWaitsForTheAnswerOfAVoterThatMightLead) {
  TestCluster cluster = clusterWithout({2, 3});
  cluster.reached = {1, 2};
  cluster.stand(1);
  std::vector<Outcome> outcomes;
  noteChanges(cluster, outcomes);
  cluster.run(1, ChangeConfiguration{.removed = {1}});
  cluster.reached = three;
  runFor(cluster, ms(100));
  EXPECT_EQ(outcomes, (std::vector{Outcome::Begun, Outcome::NoneCanLead}));
  EXPECT_TRUE(cluster.of(1).isLeader());
}

TEST(CanLead, TheLastVoterThatCanIsReplacedOnlyByAnotherOne) {
  for (const bool able : {true, false}) {
    TestCluster cluster = clusterWithout(able ? ServerSet{2, 3} : ServerSet{2, 3, 4});
    cluster.stand(1);
    std::vector<Outcome> outcomes;
    noteChanges(cluster, outcomes);
    cluster.run(1, ChangeConfiguration{.voters = {4}, .removed = {1}});
    runFor(cluster, ms(1000));
    EXPECT_EQ(outcomes.back(), able ? Outcome::Complete : Outcome::NoneCanLead);
    EXPECT_TRUE(cluster.of(able ? 4 : 1).isLeader());
  }
}

// Otherwise the only voter that can lead would take itself for a learner, for ever.
TEST(CanLead, ALeaderStaysUntilItsSuccessorKnowsThatItIsAVoter) {
  TestCluster cluster = clusterWithout({2, 3});
  cluster.stand(1);
  cluster.watch = [&](const Server&, const Server& after, const Effects&) {
    if (after.configuration.isJoint()) cluster.reached = three;
  };
  cluster.run(1, ChangeConfiguration{.voters = {4}, .removed = {1}});
  runFor(cluster, ms(1000));
  EXPECT_TRUE(cluster.of(1).isLeader());
  cluster.watch = {};
  cluster.reached.insert(4);
  runFor(cluster, ms(1000));
  EXPECT_TRUE(cluster.of(4).isLeader());
}

}  // namespace
}  // namespace raft::can_lead_test
