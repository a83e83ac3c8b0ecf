#include <string>

#include <gtest/gtest.h>

#include "properties/check_test_support.h"
#include "properties/progress.h"

namespace raft::properties::progress_settling_test {
namespace {

constexpr trace::Link quick{.latencyMin = ms(1), .latencyMax = ms(1)};
constexpr trace::Link lossy{.latencyMin = ms(1), .latencyMax = ms(1), .lossPerMillion = 1};

using Each = std::vector<SettingsExtensions>;  // by server

// Three servers, written as literals, and what a checker says about them.
struct Cluster {
  Progress progress;
  std::vector<Server> servers = {};

  explicit Cluster(const Each& settings = {{}, {}, {}}, const trace::Link& link = quick,
                   const Log& ofThird = {})
      : progress({.link = link}) {
    for (ServerId id : {1, 2, 3}) {
      servers.push_back({{{.id = id, .configuration = {{1, 2, 3}}}, {}}});
      servers.back().settings.beyond = settings[id.value - 1];
      if (id == ServerId{3}) servers.back().log = ofThird;
      progress.started(ms(0), servers.back(), false);
    }
  }
  Server& operator[](ServerId id) { return servers[id.value - 1]; }

  void lead(Time now, ServerId id, Term term) {
    (*this)[id].currentTerm = term;
    (*this)[id].role = Leader{.progress = std::vector<raft::Progress>(3)};
    tellStep(progress, now, (*this)[id]);
  }
  // s1 tells s3 to start an election.
  void takeOver(Time now) {
    Server& heir = (*this)[3];
    const Envelope order{.from = 1, .to = 3, .message = TimeoutNow::Request{heir.currentTerm, 1}};
    ++heir.currentTerm;
    heir.role = Candidate{.beyond = {.leadershipTransfer = true}};
    tellStep(progress, now, heir, {}, order);
  }
  // s1 has 20 entries more than its snapshot. s3 installs that, and then gets some of them.
  void install(Time now, std::uint64_t entries) {
    const Index base = (*this)[1].log.lastIndex() + 1;
    (*this)[1].log = Log(base + 20, 1, {});
    lead(now, 1, 1);
    Server& follower = (*this)[3];
    follower.currentTerm = 1;
    follower.role = Follower{.leaderId = 1};
    follower.log = Log(base, 1, {});
    Effects effects;
    effects.beyond().restore = Snapshot{.lastIncludedIndex = base, .lastIncludedTerm = 1};
    tellStep(progress, now, follower, effects);
    follower.log = Log(base + entries, 1, {});
    tellStep(progress, now, follower);
  }
  std::string finding() const {
    return progress.violation() != nullptr ? tell(*progress.violation()) : "";
  }
};

// No progress is guaranteed on these links, but the cluster must still settle.
TEST(Settling, AServerThatTakesOverInVainAgainAndAgainIsFound) {
  Cluster cluster({{}, {}, {}}, lossy);
  for (std::int64_t second = 1; second <= 8; ++second) cluster.takeOver(ms(1000 * second));
  EXPECT_EQ(cluster.finding(), "");
  cluster.takeOver(ms(9000));
  EXPECT_EQ(cluster.finding(),
            "no leader stays: s3 is told to take over 8 times since 2000 ms, now by s1, without a "
            "new fault");
}

TEST(Settling, TakeoversMayThinOutOrFollowFaults) {
  Cluster thinning({{}, {}, {}}, lossy);
  Cluster disturbed({{}, {}, {}}, lossy);
  for (std::int64_t i = 0; i < 16; ++i) {
    thinning.takeOver(ms(std::int64_t{300} << i));
    disturbed.progress.intervened(ms(1000 * i), Duration(0));
    disturbed.takeOver(ms(1000 * i));
  }
  EXPECT_EQ(thinning.finding(), "");
  EXPECT_EQ(disturbed.finding(), "");
}

TEST(Settling, ATakeoverThatSucceedsIsInVainOnlyIfTheDiskEndsTheLeadership) {
  for (const bool fails : {false, true}) {
    Cluster cluster({{}, {}, {}}, lossy);
    cluster[3].writing = {{.id = 1}};
    for (std::int64_t second = 1; second <= 9; ++second) {
      const Time now = ms(1000 * second);
      cluster[3].writing[0].asked = now;
      cluster.takeOver(now);
      cluster.lead(now, 3, cluster[3].currentTerm);
      cluster[3].role = Follower{};
      tellStep(cluster.progress, now, cluster[3], {},
               fails ? Input(WriteFailed{1}) : Input(Envelope{.from = 2, .to = 3, .message = {}}));
    }
    EXPECT_EQ(cluster.finding().starts_with("no leader stays"), fails);
  }
}

std::string afterFourSnapshots(Cluster cluster, std::uint64_t entries) {
  for (std::int64_t i = 1; i <= 4; ++i) cluster.install(ms(100 * i), entries);
  return cluster.finding();
}

TEST(Settling, AFollowerThatChasesSnapshotsIsFound) {
  EXPECT_EQ(afterFourSnapshots(Cluster(), 19),
            "s3 does not catch up: it installs 4 snapshots of s1 in a row, although the two are "
            "connected and without faults since 0 ms");
  EXPECT_EQ(afterFourSnapshots(Cluster(), 20), "");
}

TEST(Settling, AFollowerNeedNotCatchUpOverABadLinkOrWithASmallBacklog) {
  EXPECT_EQ(afterFourSnapshots(Cluster(Each{{}, {}, {}}, lossy), 0), "");
  EXPECT_EQ(afterFourSnapshots(Cluster(Each{{}, {}, {}}, {.bitsPerSecond = 1000}), 0), "");
  EXPECT_EQ(afterFourSnapshots(Cluster(Each{{.maxBacklogBytes = 100}, {}, {}}), 0), "");
}

std::string afterALongLeadership(Cluster cluster) {
  for (std::int64_t second = 1; second <= 9; ++second) cluster.lead(ms(1000 * second), 1, 1);
  return cluster.finding();
}

TEST(Settling, APreferredServerThatCouldWinMustBeAsked) {
  const std::string passedOver =
      "s1 still leads term 1, although s2 is preferred and could have won since 1000 ms";
  EXPECT_EQ(afterALongLeadership(Cluster(Each{{}, {.priority = 1}, {}})), passedOver);
  EXPECT_EQ(afterALongLeadership(Cluster(Each{{.canLead = false}, {}, {}})), passedOver);
  EXPECT_EQ(afterALongLeadership(Cluster(Each{{.priority = 1}, {.priority = 1}, {}})), "");
  EXPECT_EQ(afterALongLeadership(Cluster(Each{{}, {.priority = 1, .canLead = false}, {}})), "");
  EXPECT_EQ(afterALongLeadership(Cluster(Each{{}, {.priority = 1}, {}}, lossy)), "");
}

TEST(Settling, AServerIsNotPreferredAfterABadWrite) {
  Cluster cluster({{}, {.priority = 1}, {}});
  cluster[2].writing = {{.id = 1, .asked = ms(0)}};
  tellStep(cluster.progress, ms(0), cluster[2]);
  cluster[2].writing.clear();
  tellStep(cluster.progress, ms(150), cluster[2], {}, Written{1});
  EXPECT_EQ(afterALongLeadership(cluster), "");
}

// s1 is down, and only s3 has the last entry.
TEST(Settling, AVoterThatCannotLeadMustStandInForOneThatCan) {
  for (const bool canLead : {false, true}) {
    Cluster cluster({{}, {.canLead = canLead}, {.canLead = false}}, quick, logOf({1}));
    cluster.progress.crashed(ms(0), cluster[1], false);
    cluster.progress.finish(ms(100'000));
    EXPECT_EQ(cluster.finding().ends_with("none of them leads"), canLead);
  }
}

}  // namespace
}  // namespace raft::properties::progress_settling_test
