// Reads without the log, told (thesis §6.4).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "trace/cluster_test_support.h"
#include "trace/fact_list_test_support.h"
#include "trace/narrator.h"
#include "trace/sentence.h"

namespace raft::trace::reads_test {
namespace {

using std::chrono::milliseconds;

const Names abc({"A", "B", "C", "D", "E"});

struct ReadCluster {
  FactList list;
  Narrator narrator{list, abc};
  TestCluster cluster;

  explicit ReadCluster(Settings settings, std::uint32_t servers = 3)
      : cluster(narrator, std::vector<Persistent>(servers), settings, {milliseconds(10)}) {}

  std::string told() const {  // of reads
    std::string out;
    for (const Fact& fact : list.facts) {
      const bool ofReads = fact.is<ReadTaken>() || fact.is<ReadRefused>() ||
                           fact.is<ReadRoundBegan>() || fact.is<ReadsConfirmed>() ||
                           fact.is<ReadsLost>();
      if (ofReads) out += sentence(fact, abc) + "\n";
    }
    return out;
  }
};

TEST(ReadsTold, ARoundOfHeartbeatsConfirms) {
  ReadCluster run({});
  run.cluster.runUntil(milliseconds(40));
  run.cluster.give(1, Read{});
  run.cluster.give(2, Read{});
  run.cluster.runUntil(milliseconds(50));
  EXPECT_EQ(run.told(),
            "A accepts read 1: it answers once it is certain that it still leads (thesis §6.4)\nA "
            "sends heartbeats to B and C for read 1: answers from a majority prove that no later "
            "leader existed when A sent them (thesis §6.4)\nB refuses a read and names A as the "
            "leader: it is not the leader (thesis §6.4)\nA may answer read 1: A and B, a majority, "
            "took it for the leader after the read had arrived (thesis §6.4)\n");
}

TEST(ReadsTold, ALeaseConfirmsAtOnce) {
  ReadCluster run({.beyond = {.leases = true}});
  run.cluster.runUntil(milliseconds(40));
  run.cluster.give(1, Read{});
  EXPECT_EQ(run.told(),
            "A accepts read 1: it answers once it is certain that it still leads (thesis §6.4)\nA "
            "may answer read 1: it has a lease until 161.029 ms by its own clock, and no majority "
            "votes for another server before (thesis §6.4.1)\n");
}

TEST(ReadsTold, ReadsOfALeaderThatIsReplacedAreLost) {
  ReadCluster run({});
  run.cluster.runUntil(milliseconds(40));
  run.cluster.partition({{1}, {2, 3}});
  run.cluster.give(1, Read{});
  run.cluster.runUntil(milliseconds(800));
  run.cluster.heal();
  run.cluster.runUntil(milliseconds(900));
  EXPECT_THAT(run.told(), testing::HasSubstr("A can no longer answer read 1: it no longer leads"));
}

}  // namespace
}  // namespace raft::trace::reads_test
