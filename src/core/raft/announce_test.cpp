// The setting announceCommits.
#include <gtest/gtest.h>

#include "raft/raft_test_support.h"

namespace raft::announce_test {
namespace {

TEST(AnnounceCommits, IdleFollowersLearnOfACommitWithOneMoreMessageEach) {
  for (const bool announces : {false, true}) {
    Settings settings = plain;
    settings.beyond.announceCommits = announces;
    TestCluster cluster;
    for (const ServerId id : three) {
      cluster.servers.push_back(Server::start(id, three, settings, id.value, ms(0)));
    }
    cluster.stand(1);
    cluster.delivered.clear();
    cluster.run(1, Propose{{"x"}});
    EXPECT_EQ(cluster.delivered.size(), announces ? 8U : 4U);
    for (const ServerId id : {2, 3}) EXPECT_EQ(cluster.of(id).commitIndex, announces ? 1 : 0);
  }
}

}  // namespace
}  // namespace raft::announce_test
