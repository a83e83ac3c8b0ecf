// Nodes on the simulator: seeded runs.
#include "node/simulator/run.h"

#include <array>
#include <format>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <gmock/gmock.h>

#include "node/directory/file_kinds.h"
#include "node/simulator/seeds.h"
#include "raft/effort_test_support.h"

namespace raft::node::simulator::run_test {
namespace {

using Kinds = std::set<std::string>;  // of packets, alarms and files

std::string packetName(std::size_t index) { return std::format("packet {}", index); }
template <class Kind>
std::string packetName() {
  return packetName(Packet(Kind{}).index());
}

// Watches all runs while it lives, and crosses off each kind that it sees.
struct Checklist final : Judge {
  explicit Checklist(Kinds kinds) : lacking(std::move(kinds)) { Swarm::guest = this; }
  Checklist(const Checklist&) = delete;
  ~Checklist() override { Swarm::guest = nullptr; }

  void sent(const SimulatedMember&, const Packet& packet) override {
    if (!std::exchange(isSent.at(packet.index()), true)) lacking.erase(packetName(packet.index()));
  }
  void reported(const SimulatedMember&, const Event& event) override {
    if (const auto* alarm = std::get_if<event::AlarmRaised>(&event))
      lacking.erase(std::string(alarmNameOf(alarm->code)));
  }
  void beforeStart(SimulatedMember& member) override {
    if (lacking.empty()) return;
    for (const auto& [name, bytes] : member.folder.files())
      lacking.erase(name.substr(0, name.find_first_of("0123456789")));
  }

  Kinds lacking;
  std::array<bool, std::variant_size_v<Packet>> isSent = {};
};

// The usual seeds must also contain each of these kinds.
void runSeedsWith(
    const Kinds& kinds, Runner run, Profile profile, std::uint64_t usual,
    void (*expectMore)(Counters&) = [](Counters&) {}) {
  const Checklist list(kinds);
  runChosenSeeds(run, profile, usual, [&](Counters& all) {
    EXPECT_THAT(list.lacking, testing::IsEmpty());
    expectMore(all);
  });
}

Kinds kindsOfOperator() {
  return {packetName<AheadNotice>(),    packetName<StaleNotice>(), packetName<Predecessors>(),
          packetName<RetireNotice>(),   packetName<RivalNotice>(), fileName(FileKind::Predecessors),
          fileName(FileKind::CopiedTo), "mixedHistories",          "otherCluster"};
}

Kinds kindsOfSlowRuns() { return {fileName(FileKind::Addresses)}; }

// So a new kind needs a row that brings it about.
Kinds allOtherKinds() {
  Kinds kinds;
  for (std::size_t i = 0; i < std::variant_size_v<Packet>; ++i) kinds.insert(packetName(i));
  for (int code = 0; code <= UINT8_MAX; ++code)
    kinds.emplace(alarmNameOf(static_cast<Error::Code>(code)));
  kinds.erase("other");
  for (const FileRules& rules : fileTable()) kinds.insert(fileName(rules.kind));
  kinds.erase("certificateInvalid");  // the runtime raises it
  // Only 0.17.0 sends or writes these.
  kinds.erase(packetName<StandbyRefusal>());
  kinds.erase(packetName<FirstStore>());
  kinds.erase(packetName<EntryHash>());
  kinds.erase(fileName(FileKind::StoreFirst));
  // The runtime and the server write all but the last. Only recovery_checks.cpp makes that, in a
  // copy that never starts.
  using enum FileKind;
  for (const FileKind kind : {Lock, Initial, Cpu, History, MaxMemory, Damaged})
    kinds.erase(fileName(kind));
  for (const std::string& kind : kindsOfOperator()) kinds.erase(kind);
  for (const std::string& kind : kindsOfSlowRuns()) kinds.erase(kind);
  return kinds;
}

TEST(Seeded, NoRunWithAnOperatorFails) {
  runSeedsWith(kindsOfOperator(), runOperator, Profile::Operator, 250);
}

TEST(Seeded, NoRunInASlowEnvironmentFails) {
  runSeedsWith(kindsOfSlowRuns(), runSlowly, Profile::Slow, 450);
}

TEST(Seeded, NoRunDestroysAStore) { runChosenSeeds(runWithStores, Profile::Stores); }

TEST(Seeded, NoRunBreaksALease) { runChosenSeeds(runWithLeases, Profile::Leases); }

TEST(Seeded, NoRunDisturbsCalmVoters) {
  runChosenSeeds(runWithCalmVoters, Profile::Calm, 90, [](Counters& all) {
    EXPECT_GE(all["calls at calm voters"], 10'000U);
    EXPECT_GE(all["handovers"], 50U);
  });
}

TEST(Seeded, ARangeHasTwoNumbersInOrder) {
  EXPECT_EQ(seedsIn("7..7"), Seeds(7, 7));
  EXPECT_EQ(seedsIn("0..18446744073709551615"), Seeds(0, UINT64_MAX));
  for (const char* bad :
       {"", "7", "7..", "..7", "8..7", "-1..7", "1...7", "1..7x", "0..18446744073709551616"})
    EXPECT_EQ(seedsIn(bad), std::nullopt) << bad;
}

// What the rows are meant to bring about.
constexpr std::array effects{"snapshots taken",
                             "snapshots fetched",
                             "torn tails",
                             "failed writes of the log",
                             "full disks",
                             "connections broken",
                             "commands repeated",
                             "members added",
                             "members removed",
                             "members moved",
                             "spares vanished",
                             "bare majorities",
                             "clean stops",
                             "crashes in a start",
                             "crashes in a job of the log",
                             "crashes in a job of the machine",
                             "crashes in a transfer",
                             "versions raised in use",
                             "stops at an unknown version",
                             "members found wrong",
                             "calls not done",
                             "calls unknown",
                             "locks timed",
                             "leases checked",
                             "kills in a store",
                             "calls over budget",
                             "calls ended early",
                             "promises checked",
                             "long reads",
                             "stored bits flipped",
                             "evicted entries sent",
                             "evicted entries applied",
                             "damaged folders refused",
                             "starts that cannot read",
                             "fetches interrupted",
                             "starts from a store",
                             "stores set back",
                             "stores set back across a setTime",
                             "stores set back across a version",
                             "recoveries from a store",
                             "recoveries despite a damaged log",
                             "recoveries not done",
                             "lost stores refused",
                             "stamps despite a wrong clock",
                             "rewinds behind a snapshot",
                             "rewinds across a restart"};

void expectEffects(Counters& all) {
  for (const char* effect : effects) EXPECT_GE(all[effect], 3U) << effect;
  EXPECT_GT(all["calls answered"], (all["calls"] - all["calls over budget"]) / 2);
  EXPECT_LT(all["calls over budget"], all["calls"] / 3);
}

TEST(Seeded, NoRunFails) {
  runSeedsWith(allOtherKinds(), runSeed, Profile::Faults, 300, expectEffects);
}

TEST(Seeded, OneSeedGivesOneRun) {
  for (std::uint64_t seed = 1; seed <= scaled(10); ++seed) {
    EXPECT_EQ(runSeed(seed).fingerprint, runSeed(seed).fingerprint) << seed;
    EXPECT_EQ(runOperator(seed).fingerprint, runOperator(seed).fingerprint) << seed;
    EXPECT_EQ(runSlowly(seed).fingerprint, runSlowly(seed).fingerprint) << seed;
  }
  EXPECT_NE(runSeed(1).fingerprint, runSeed(2).fingerprint);
}

}  // namespace
}  // namespace raft::node::simulator::run_test
