// Pre-vote, stickiness and check quorum on some servers of a cluster and not on others.
#include <algorithm>

#include <gtest/gtest.h>

#include "raft/effort_test_support.h"
#include "raft/election_test_support.h"

namespace raft::pre_vote_mixed_test {
namespace {

// The cluster as a whole: whoever leads, follows or was away, whatever each has on or off.
Settings mixed(std::uint32_t bits) {
  Settings settings = plain;
  settings.beyond.preVote = (bits & 1) != 0;
  settings.beyond.leaderStickiness = (bits & 2) != 0;
  settings.beyond.checkQuorum = (bits & 4) != 0;
  return settings;
}

TestCluster clusterOf(std::uint32_t mix) {
  TestCluster cluster;
  for (ServerId id : three) {
    cluster.servers.push_back(Server::start(id, three, mixed(mix), 1, ms(0)));
    mix /= 8;
  }
  return cluster;
}

// Each server with each of the settings on or off: whoever stands when the leader is silent wins.
TEST(PreVoteMixed, AnyMixOfSettingsElects) {
  for (std::uint32_t mix = 0; mix < 8 * 8 * 8; ++mix) {
    TestCluster cluster = clusterOf(mix);
    for (ServerId id : {1, 2, 3, 1}) {
      cluster.stand(id);
      ASSERT_TRUE(cluster.of(id).is<Leader>()) << "mix " << mix;
      for (ServerId peer : three) ASSERT_EQ(cluster.of(peer).leader(), id) << "mix " << mix;
    }
  }
}

// Thesis §9.6: "The Pre-Vote algorithm solves the issue of a partitioned server disrupting the
// cluster when it rejoins." All have it on, and whatever else.
TEST(PreVoteMixed, AServerThatWasCutOffDisturbsNobodyWhenItReturns) {
  for (std::uint32_t rest = 0; rest < 4 * 4 * 4; ++rest) {
    const std::uint32_t mix =
        1 | (rest & 3) << 1 | 1 << 3 | (rest >> 2 & 3) << 4 | 1 << 6 | (rest >> 4 & 3) << 7;
    TestCluster cluster = clusterOf(mix);
    cluster.stand(1);
    cluster.reached = {1, 2};
    for (int i = 0; i < 50; ++i) {
      const auto due = [&](ServerId id) { return cluster.of(id).deadline(); };
      cluster.timeOut(std::ranges::min(std::array<ServerId, 3>{1, 2, 3}, {}, due));
    }
    EXPECT_EQ(cluster.of(3).currentTerm, 1);
    cluster.reached = three;
    cluster.timeOut(1);  // all hear the leader …
    cluster.of(3).as<Follower>()->electionDeadline = cluster.now;
    cluster.run(3, Timeout{});  // … and s3 does not care
    EXPECT_TRUE(cluster.of(1).is<Leader>()) << "mix " << mix;
    EXPECT_EQ(cluster.of(1).currentTerm, 1) << "mix " << mix;
    cluster.timeOut(1);
    EXPECT_EQ(cluster.of(3).leader(), 1) << "mix " << mix;
  }
}

// Whatever the mix: a server whose term is newer, and whose own log nobody would elect, is not left
// alone with it. Its refusal of the leader's next heartbeat ends the older term.
TEST(PreVoteMixed, AServerInANewerTermIsNotStranded) {
  for (std::uint32_t mix = 0; mix < 8 * 8 * 8; ++mix) {
    TestCluster cluster = clusterOf(mix);
    cluster.stand(1);
    cluster.run(1, Propose{{"x"}});
    cluster.of(3).currentTerm = 7;
    cluster.of(3).log = {};
    cluster.of(3).durableIndex = 0;
    cluster.of(3).commitIndex = cluster.of(3).lastApplied = 0;
    cluster.of(3).role = Follower{.electionDeadline = cluster.now};
    cluster.run(3, Timeout{});
    cluster.timeOut(1);  // its heartbeat is refused, if it still leads
    for (ServerId id : {1, 2, 1}) {
      if (!cluster.of(id).is<Leader>()) cluster.stand(id);
      if (cluster.of(id).is<Leader>()) cluster.timeOut(id);
    }
    ASSERT_TRUE(cluster.of(1).is<Leader>()) << "mix " << mix;
    ASSERT_GT(cluster.of(1).currentTerm, 7) << "mix " << mix;
    ASSERT_EQ(cluster.of(3).leader(), 1) << "mix " << mix;
    ASSERT_EQ(cluster.of(3).log, cluster.of(1).log) << "mix " << mix;
  }
}

// With each server's settings by chance, and all that goes wrong in runWithFailures.
TEST(PreVoteMixed, FailuresBreakNoPromise) {
  for (std::uint64_t seed = 1; seed <= scaled(60); ++seed) {
    std::vector<ServerId> leaders(1000, 0);
    const auto prepare = [&](TestCluster& cluster) {
      Random chance{.seed = seed};
      for (Server& server : cluster.servers) {
        server.settings = mixed(static_cast<std::uint32_t>(chance.below(8)));
        server.settings.beyond.priority = static_cast<std::uint32_t>(chance.below(3));
      }
    };
    const auto check = [&](TestCluster& cluster) {
      for (const Server& server : cluster.servers) {
        if (!server.is<Leader>()) continue;
        ServerId& its = leaders.at(server.currentTerm.value);
        EXPECT_TRUE(its == 0 || its == server.id) << "two leaders of one term";
        its = server.id;
      }
      for (const Server& one : cluster.servers) {
        for (const Server& other : cluster.servers) {
          const Index both = std::min(one.commitIndex, other.commitIndex);
          EXPECT_EQ(one.log.between(1, both), other.log.between(1, both));
        }
      }
    };
    runWithFailures(seed, 150, prepare, check);
    if (HasFailure()) FAIL() << "seed " << seed;
  }
}

}  // namespace
}  // namespace raft::pre_vote_mixed_test
