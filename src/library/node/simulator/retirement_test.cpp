// A recovery that retires the old cluster, on the simulator.
#include "node/members/succession.h"
#include "node/simulator/lost_site_fixture.h"

namespace raft::node::simulator::retirement_test {
namespace {

using Retirement = LostSite;

TEST_F(Retirement, TheLostSiteServesNobodyAndKeepsItsDataEvenAfterTwoRecoveries) {
  recover(a, true);
  recover(a, true);
  ASSERT_TRUE(a.start() && serves(a) && b.start() && c.start());
  EXPECT_FALSE(serves(b));
  expectRetired(b);
  expectRetired(c);
  EXPECT_TRUE(serves(a));
  EXPECT_EQ(recover(b, false), 3U);
}

TEST_F(Retirement, ItLastsAtAMemberWhoseLastWriteHasFailed) {
  recover(a, true);
  serveOnce(a);
  ASSERT_TRUE(b.start() && c.start() && serves(b));
  b.folder.setCapacity(0);
  serves(b);
  ASSERT_TRUE(b.hasReported("cannot write"));
  b.onEvent = [this](const Event& event) {
    if (std::holds_alternative<event::Stopped>(event)) b.folder.setCapacity(UINT64_MAX);
  };
  ASSERT_TRUE(a.start());
  expectRetired(b);
}

TEST_F(Retirement, ItOutlivesTheRepairOfADeletedDirectory) {
  recover(a, true);
  a.settings.reserveBytes = 4096;  // lets it watch its files
  ASSERT_TRUE(a.start() && serves(a));
  for (const auto& [name, bytes] : a.folder.files()) a.folder.erase(name);
  timeline.run(10s);
  a.crash(Crash::PowerCut);
  ASSERT_TRUE(a.start() && b.start() && c.start());
  expectRetired(b);
}

TEST_F(Retirement, ALaterMemberAtAnotherAddressFindsTheOldOnesAfterItsRestart) {
  recover(a, true);
  SimulatedMember& heir = newMember();
  ASSERT_TRUE(a.start() && heir.start() && votes(heir));
  ASSERT_TRUE(cluster.await(heir.remove(a.status().id, 10s)));
  a.crash(Crash::Kill);
  heir.crash(Crash::PowerCut);
  c.settings.address = cluster.newAddress();  // so only its peer can tell it
  ASSERT_TRUE(b.start() && c.start() && serves(c) && heir.start());
  expectRetired(b);
  expectRetired(c);
}

TEST_F(Retirement, ACopyOfTheSuccessorForStagingRetiresNobodyEvenAfterItsOwnDisaster) {
  recover(a, true);
  recover(a, false);
  recover(a, true);
  a.settings.address = cluster.newAddress();
  expectToServeBeside(a);
}

TEST_F(Retirement, ARehearsalOnACopyRetiresNobodyEvenWhileItsOriginalIsDownLater) {
  SimulatedMember& copy = cluster.copyOf(a);
  copy.settings.address = cluster.newAddress();
  recover(copy, true);
  serveOnce(copy);  // as behind a firewall
  expectToServeBeside(a);
  ASSERT_TRUE(copy.start());
  timeline.run(10s);
  EXPECT_TRUE(serves(a) && b.hasReported("from a copy of member 1"));
  for (SimulatedMember* member : {&a, &b, &c, &copy}) member->crash(Crash::PowerCut);
  expectToServeBeside(copy);
}

TEST_F(Retirement, ADrillRetiresNobodyAndServesOnlyApartFromProduction) {
  ASSERT_TRUE(b.start() && c.start() && serves(b));
  recover(a, true);
  for (int starts = 0; starts < 2; ++starts) {
    ASSERT_TRUE(a.start());
    EXPECT_FALSE(serves(a));
    timeline.run(10s);
    EXPECT_FALSE(serves(a));
    EXPECT_TRUE(serves(b) && a.hasReported("counts as a copy") && a.hasReported("For a drill"));
    a.crash(Crash::PowerCut);
  }
  for (SimulatedMember* member : {&b, &c}) member->crash(Crash::Kill);
  a.settings.cluster = {};
  expectToServeBeside(a);
  EXPECT_FALSE(serves(a));  // production dials it
  for (SimulatedMember* member : {&a, &b, &c}) member->crash(Crash::Kill);
  a.settings.address = cluster.newAddress();
  expectToServeBeside(a);
  EXPECT_TRUE(serves(a));

  for (SimulatedMember* member : {&b, &c}) member->crash(Crash::Kill);
  recover(a, true);  // as the alarm says
  ASSERT_TRUE(a.start() && serves(a) && b.start());
  expectRetired(b);
}

TEST_F(Retirement, ARestoredDrillWaitsForCallersWithALongerTimeoutWhoseDialsHang) {
  cluster.network.staleNames = {a.settings.address};
  b.settings.electionTimeout = c.settings.electionTimeout = 1s;
  ASSERT_TRUE(b.start() && c.start() && serves(b));
  restoreEmptyBackup(a, b.status().cluster);
  cluster.network.staleNames = {};
  a.settings.cluster = {};
  ASSERT_TRUE(a.start());
  timeline.run(1s);
  EXPECT_THAT(a.status().problem, testing::HasSubstr("looks for its old cluster"));
  timeline.run(20s);
  EXPECT_TRUE(serves(b) && serves(c) && a.hasReported("counts as a copy"));
}

TEST_F(Retirement, AMinorityThatStillRunsRetires) {
  recover(a, true);
  ASSERT_TRUE(b.start() && a.start() && serves(a));
  expectRetired(b);
}

TEST_F(Retirement, ASiteThatWasCutOffWithItsQuorumRetires) {
  ASSERT_TRUE(b.start() && c.start() && serves(b));
  recover(a, true);
  cluster.isolate(a, 6s);
  ASSERT_TRUE(a.start() && serves(a));
  expectRetired(b);
  expectRetired(c);
}

TEST_F(Retirement, ARetiredSiteThatRestartsEmptyWaitsAndThenJoins) {
  recover(a, true);
  a.settings.cluster = {};
  ASSERT_TRUE(a.start() && serves(a));
  for (int phase = 0; phase < 10; ++phase) {
    for (SimulatedMember* member : {&b, &c}) {
      member->crash(Crash::Kill);
      for (const auto& [name, bytes] : member->folder.files()) member->folder.erase(name);
      member->settings.cluster = {};
      member->settings.bootstrap = {b.settings.address, c.settings.address};
      ASSERT_TRUE(member->start());
    }
    timeline.run(5300ms);
    ASSERT_EQ(b.status().cluster, 0U);
  }
  EXPECT_THAT(b.status().problem, testing::HasSubstr("add " + a.settings.address));
  b.settings.bootstrap.push_back(a.settings.address);
  restart(b);
  EXPECT_TRUE(votes(b));
  EXPECT_EQ(b.status().cluster, a.status().cluster);
}

TEST_F(Retirement, EitherPasswordOfARotationWillDo) {
  recover(a, true);
  b.password = "first";
  a.password = b.secondPassword = "second";
  c.password = a.secondPassword = "third";
  ASSERT_TRUE(a.start() && serves(a));
  for (SimulatedMember* member : {&b, &c}) {
    ASSERT_TRUE(member->start());
    expectRetired(*member);
  }
}

TEST_F(Retirement, ASuccessorWithAnAdminPasswordRetiresMembersWithAndWithoutIt) {
  recover(a, true);
  a.password = b.password = c.password = "client";
  a.addAdminPassword("admin");
  b.addAdminPassword("admin");
  ASSERT_TRUE(a.start() && serves(a));
  for (SimulatedMember* member : {&b, &c}) {
    ASSERT_TRUE(member->start());
    expectRetired(*member);
  }
}

TEST_F(Retirement, TheClientPasswordRetiresNoMemberWithAnAdminPassword) {
  recover(a, true);
  a.password = b.password = c.password = "client";
  b.addAdminPassword("admin");
  c.addAdminPassword("admin");
  expectToServeBeside(a);
  EXPECT_TRUE(b.hasReported("has another password"));
}

TEST_F(Retirement, ACopyWithAnotherPasswordRetiresNobody) {
  recover(a, true);
  a.password = "staging";
  expectToServeBeside(a);
  EXPECT_TRUE(b.hasReported("has another password"));
}

TEST_F(Retirement, AStrangerWithTheIdOfTheClusterRetiresNobody) {
  const std::uint64_t old = a.status().cluster;
  recover(a, false);
  ASSERT_TRUE(a.start());
  const std::uint64_t own = a.status().cluster;
  a.crash(Crash::Kill);
  ASSERT_TRUE(writePredecessors(
      a.folder, {{{own, old, 0, b.settings.address, 1}, {own, old, 7, c.settings.address, 1}}}));
  a.settings.address = cluster.newAddress();
  expectToServeBeside(a);
}

TEST_F(Retirement, ARecoveredMemberServesBesideItsOldClusterEvenIfThatWasRecovered) {
  recover(a, false);
  SimulatedMember& old = newMember();
  ASSERT_TRUE(a.start() && old.start() && votes(old));
  recover(a, false);
  a.settings.join = {old.settings.address};
  ASSERT_TRUE(a.start());
  timeline.run(5s);
  EXPECT_TRUE(a.hasReported("belongs to another cluster"));
  EXPECT_TRUE(serves(a));
}

}  // namespace
}  // namespace raft::node::simulator::retirement_test
