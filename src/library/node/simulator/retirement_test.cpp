// A recovery that retires the old cluster, on the simulator.
#include "node/members/succession.h"
#include "node/offline/retiring_recovery.h"
#include "node/simulator/members_fixture.h"
#include "node/state/snapshot_stream.h"

namespace raft::node::simulator::retirement_test {
namespace {

class Retirement : public Members {
 protected:
  void SetUp() override {
    Members::SetUp();
    timeline.run(1s);
    for (SimulatedMember& each : cluster.members) {
      each.crash(Crash::Kill);
      each.isChecked = false;
      each.mayStop = true;
    }
  }
  // Returns the number of commands that it keeps.
  std::uint64_t recover(SimulatedMember& member, bool retires) {
    member.crash(Crash::Kill);
    Contents contents;
    machine::MachineOf<Store> machine([&] { return Store(1, contents, [](const Applied&) {}); });
    auto survivor = readSurvivor(member.folder, machine);
    const auto rescue = retires ? recoverAndRetire : recoverAlone;
    EXPECT_TRUE(survivor && rescue(member.folder, std::move(*survivor), timeline.random.next()));
    return contents.commands;
  }
  void restoreEmptyBackup(SimulatedMember& member, std::uint64_t retires) {
    for (const auto& [name, bytes] : member.folder.files()) member.folder.erase(name);
    Contents contents;
    machine::MachineOf<Store> machine([&] { return Store(1, contents, [](const Applied&) {}); });
    wal::MemoryFolder backups;
    ASSERT_TRUE(saveSnapshot(backups, 1, 512, [&](SnapshotSink& sink) { machine.save(sink); }));
    const auto backup = wal::openSnapshot(backups, 1).value();
    Restore order{*backup, "backup", member.settings.address, timeline.random.next()};
    order.retires = retires;
    ASSERT_TRUE(restoreAlone(member.folder, [&]() -> machine::Machine& { return machine; }, order));
  }
  SimulatedMember& newMember() {
    SimulatedMember& member = joiner();
    member.isChecked = false;
    member.mayStop = true;
    return member;
  }
  bool serves(SimulatedMember& member) {
    if (!member.isUp()) return false;
    const auto reply = std::make_shared<std::optional<Result<std::string>>>();
    member.callUnchecked({}, 5s, [reply](const Result<std::string>& it) { *reply = it; });
    return cluster.await(reply).has_value();
  }
  void serveOnce(SimulatedMember& member) {
    ASSERT_TRUE(member.start() && serves(member));
    member.crash(Crash::Kill);
  }
  void expectRetired(SimulatedMember& member) {
    ASSERT_TRUE(stops(member));
    EXPECT_THAT(member.status().problem, testing::HasSubstr("has retired"));
    member.crash(Crash::PowerCut);
    const Result<> started = member.start();
    ASSERT_FALSE(started);
    EXPECT_EQ(started.error().code, Error::Code::Stale);
  }
  void expectToServeBeside(SimulatedMember& other) {
    ASSERT_TRUE(other.start());
    timeline.run(5s);
    ASSERT_TRUE(b.start() && c.start());
    timeline.run(10s);
    EXPECT_TRUE(serves(b) && serves(c));
  }

  SimulatedMember& a = cluster.members[0];
  SimulatedMember& b = cluster.members[1];
  SimulatedMember& c = cluster.members[2];
};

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

TEST_F(Retirement, ADrillRetiresNobodyAndServesOnlyWithoutTheListOfProduction) {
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
