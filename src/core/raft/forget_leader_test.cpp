// The hint that servers are down. Each step also checks the invariants and the facts.
#include <gtest/gtest.h>

#include "raft/raft_test_support.h"

namespace raft::forget_leader_test {
namespace {

const Timeout leaderIsDown{.down = {1}};

// s1 leads term 2, and all have just heard from it.
TestCluster ledCluster(std::uint32_t size, bool leases = false) {
  const ServerSet all = ServerSet::firstServers(size);
  TestCluster cluster{.servers = {}};
  for (ServerId id : all) {
    Server& server = cluster.servers.emplace_back(followerOf(id, 1, logOf({1}), all));
    server.settings = extended;
    server.busy = server.settings.beyond.leases = leases;
  }
  cluster.timeOut(1);
  EXPECT_TRUE(cluster.of(1).isLeader());
  return cluster;
}

void crashLeader(TestCluster& cluster) {
  cluster.reached = {2, 3};
  for (ServerId id : cluster.reached) cluster.run(id, leaderIsDown);
}

TEST(ForgetLeader, SurvivingVotersTakeTurns) {
  TestCluster cluster = ledCluster(5);
  for (ServerId id : {2, 4, 5}) {
    EXPECT_EQ(stepChecked(cluster.of(id), cluster.now, Timeout{.down = {1, 3}}), Effects{});
    EXPECT_EQ(cluster.of(id).leader(), std::nullopt);
  }
  EXPECT_EQ(cluster.of(2).deadline(), cluster.now + ms(1));
  EXPECT_EQ(cluster.of(4).deadline(), cluster.now + ms(5));
  EXPECT_EQ(cluster.of(5).deadline(), cluster.now + ms(9));
  cluster.reached = {2, 4, 5};
  cluster.timeOut(2);
  EXPECT_TRUE(cluster.of(2).isLeader());
  EXPECT_EQ(cluster.of(4).deadline(), cluster.now + ms(100));
}

TEST(ForgetLeader, TheNextWinsIfTheFirstIsBehind) {
  TestCluster cluster = ledCluster(3);
  cluster.reached = {1, 3};
  cluster.run(1, Propose{{"x"}});
  const Time crash = cluster.now;
  crashLeader(cluster);
  cluster.timeOut(2);
  EXPECT_EQ(cluster.of(2).currentTerm, Term{2});
  cluster.timeOut(3);
  EXPECT_TRUE(cluster.of(3).isLeader());
  EXPECT_EQ(cluster.now, crash + ms(5));
}

TEST(ForgetLeader, AFalseHintOfAMinorityCausesNoElection) {
  TestCluster cluster = ledCluster(3);
  cluster.run(2, leaderIsDown);
  cluster.timeOut(2);
  cluster.timeOut(1);
  EXPECT_EQ(cluster.of(2).leader(), ServerId{1});
  for (const Server& each : cluster.servers) EXPECT_EQ(each.currentTerm, Term{2});
}

TEST(ForgetLeader, ARepeatedHintRetriesAFailedPreVote) {
  TestCluster cluster = ledCluster(3);
  const Time crash = cluster.now;
  cluster.reached = {2, 3};
  cluster.run(2, leaderIsDown);
  cluster.timeOut(2);  // s3 has no hint yet
  EXPECT_FALSE(cluster.of(2).isLeader());
  crashLeader(cluster);
  cluster.timeOut(2);
  EXPECT_TRUE(cluster.of(2).isLeader());
  EXPECT_EQ(cluster.now, crash + ms(2));
}

TEST(ForgetLeader, NeverPostponesAnElection) {
  TestCluster cluster = ledCluster(3);
  const Time due = cluster.of(3).deadline();
  stepChecked(cluster.of(3), due - ms(1), leaderIsDown);
  EXPECT_EQ(cluster.of(3).deadline(), due);
}

TEST(ForgetLeader, AHintAboutAFollowerChangesNothing) {
  TestCluster cluster = ledCluster(3);
  for (ServerId id : {1, 2}) {
    const Server before = cluster.of(id);
    EXPECT_EQ(stepChecked(cluster.of(id), cluster.now, Timeout{.down = {3}}), Effects{});
    EXPECT_EQ(cluster.of(id), before);
  }
}

TEST(ForgetLeader, KeepsThePromiseOfALease) {
  TestCluster cluster = ledCluster(3, true);
  const Time end = cluster.now + ms(100);
  Server& s2 = cluster.of(2);
  s2.as<Follower>()->electionDeadline = end + ms(50);
  crashLeader(cluster);
  EXPECT_EQ(s2.deadline(), end + ms(1));
  const Envelope request{3, 2, RequestVote::Request{3, 3, 1, 1}};
  EXPECT_FALSE(sent<RequestVote::Response>(stepChecked(s2, end - ms(1), request), 3).voteGranted);
  EXPECT_TRUE(sent<RequestVote::Response>(stepChecked(s2, end, request), 3).voteGranted);
}

}  // namespace
}  // namespace raft::forget_leader_test
