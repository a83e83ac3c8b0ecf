// A cluster of three whose members are all down, for tests of recoveries and restores.
#pragma once
#include <memory>
#include <optional>

#include "node/offline/retiring_recovery.h"
#include "node/simulator/members_fixture.h"
#include "node/state/snapshot_stream.h"

namespace raft::node::simulator {

class LostSite : public Members {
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

}  // namespace raft::node::simulator
