// A leader keeps the entries after the snapshot that it sends.
#include <algorithm>

#include <gtest/gtest.h>

#include "raft/raft_test_support.h"

namespace raft::backlog_test {
namespace {

// s1 leads, and sends s3 a snapshot up to entry 2 that does not arrive yet.
TestCluster sendingASnapshot(Settings settings) {
  settings.beyond.noopAtElection = true;
  TestCluster cluster;
  for (const ServerId id : three) {
    cluster.servers.push_back(Server::start(id, three, settings, id.value, ms(0)));
  }
  cluster.reached = {1, 2};
  cluster.stand(1);
  cluster.run(1, Propose{{"a"}});
  cluster.run(1, Compact{2, "up to a"});
  while (cluster.of(1).as<Leader>()->beyond.transfers.empty()) cluster.timeOut(1);
  return cluster;
}

void commitAndCompact(TestCluster& cluster, int times) {
  for (int i = 0; i < times; ++i) {
    cluster.run(1, Propose{{"b", "c"}});
    cluster.run(1, Compact{cluster.of(1).lastApplied, "newer"});
  }
}

// Lets s3 catch up. Returns the number of snapshots that it needs.
std::int64_t snapshotsToCatchUp(TestCluster& cluster) {
  cluster.delivered.clear();
  cluster.reached = three;
  for (int i = 0; i < 3; ++i) cluster.timeOut(1);
  EXPECT_EQ(cluster.of(3).lastApplied, cluster.of(1).log.lastIndex());
  return std::ranges::count_if(cluster.delivered, [](const Envelope& envelope) {
    return std::holds_alternative<InstallSnapshot::Request>(envelope.message);
  });
}

TEST(Backlog, OneSnapshotIsEnoughAlthoughTheLeaderTakesNewerOnes) {
  for (const std::uint32_t inFlight : {1U, 3U}) {
    for (const std::uint64_t perMessage : {0U, 1U, 3U}) {
      Settings settings = plain;
      settings.beyond.maxMessagesInFlight = inFlight;
      settings.beyond.maxEntriesPerMessage = perMessage;
      settings.beyond.maxBytesInFlight = 100;
      TestCluster cluster = sendingASnapshot(settings);
      commitAndCompact(cluster, 5);
      cluster.run(1, Propose{{"d"}});
      EXPECT_EQ(snapshotsToCatchUp(cluster), 1);
      EXPECT_EQ(cluster.of(3).snapshot.data, Command("up to a"));
      commitAndCompact(cluster, 1);
      EXPECT_FALSE(cluster.of(1).as<Leader>()->beyond.backlog) << "nobody needs it any more";
    }
  }
}

TEST(Backlog, ItStaysWithinItsLimitAndThenANewerSnapshotFollows) {
  Settings settings = plain;
  settings.beyond.maxBacklogBytes = std::uint64_t{3} * 33;
  TestCluster cluster = sendingASnapshot(settings);
  commitAndCompact(cluster, 2);
  const Backlog& backlog = *cluster.of(1).as<Leader>()->beyond.backlog;
  EXPECT_EQ(backlog.bytes, 3U * 33);
  EXPECT_EQ(backlog.log.baseIndex(), 3);
  EXPECT_EQ(snapshotsToCatchUp(cluster), 2);
}

TEST(Backlog, NoneIsKeptForAServerThatStaysSilent) {
  TestCluster cluster = sendingASnapshot(plain);
  const Time gone = cluster.now + plain.beyond.catchUpPatience + ms(100);
  while (cluster.now < gone) cluster.timeOut(1);
  commitAndCompact(cluster, 1);
  EXPECT_FALSE(cluster.of(1).as<Leader>()->beyond.backlog);
  EXPECT_EQ(snapshotsToCatchUp(cluster), 1) << "the newest one";
}

}  // namespace
}  // namespace raft::backlog_test
