// The whole server on the simulator: seeded runs.
#include "torment/simulator/run.h"

#include <vector>

#include <gmock/gmock.h>

#include "node/simulator/seeds.h"
#include "raft/effort_test_support.h"

namespace raft::torment::simulator::run_test {
namespace {

TEST(Seeded, NoRunOfTheServerFails) { node::simulator::runChosenSeeds(runServer, 300); }

TEST(Seeded, RunsOfTheServerContainWhatTheyAreMeantToTest) {
  std::vector<const char*> lacking{"kills",
                                   "power cuts",
                                   "crashes in a job of the log",
                                   "clean stops under load",
                                   "pauses",
                                   "partitions",
                                   "stalls",
                                   "transfers",
                                   "snapshots on request",
                                   "snapshots fetched",
                                   "calls not done",
                                   "calls unknown",
                                   "clients vanished",
                                   "clients refused",
                                   "sockets paused",
                                   "reads",
                                   "long reads",
                                   "writes",
                                   "transactions",
                                   "watched keys changed",
                                   "scripts",
                                   "jobs popped",
                                   "jobs moved",
                                   "jobs delivered again",
                                   "pops timed out",
                                   "pops that excuse no loss",
                                   "messages received",
                                   "replies in pipelines",
                                   "logs of popsRedelivered",
                                   "logs of subscribersDropped",
                                   "logs of slowClientDropped",
                                   "logs of clientsDismissed"};
  node::simulator::Counters all;
  for (std::uint64_t seed = 1; seed <= 600 && (seed <= 20 || !lacking.empty()); ++seed) {
    for (const auto& [name, count] : runServer(seed).counters) all[name] += count;
    std::erase_if(lacking, [&](const char* name) { return all[name] >= 3; });
  }
  EXPECT_THAT(lacking, testing::IsEmpty());
  EXPECT_GT(all["calls done"], all["calls not done"] + all["calls unknown"]);
}

TEST(Seeded, OneSeedGivesOneRunOfTheServer) {
  for (std::uint64_t seed = 1; seed <= scaled(20); ++seed) {
    EXPECT_EQ(runServer(seed).fingerprint, runServer(seed).fingerprint) << seed;
  }
  EXPECT_NE(runServer(1).fingerprint, runServer(2).fingerprint);
}

}  // namespace
}  // namespace raft::torment::simulator::run_test
