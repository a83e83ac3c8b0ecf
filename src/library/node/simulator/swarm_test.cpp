// What the swarm reaches.
#include "node/simulator/swarm.h"

#include <format>
#include <numeric>
#include <set>
#include <string>

#include <gmock/gmock.h>

#include "node/directory/file_kinds.h"
#include "node/simulator/seeds.h"

namespace raft::node::simulator::swarm_test {
namespace {

std::string packetName(std::size_t index) { return std::format("packet {}", index); }

// Crosses off each kind of packet, alarm and file that it sees.
struct Checklist final : Judge {
  Checklist() {
    for (std::size_t i = 0; i < std::variant_size_v<Packet>; ++i) lacking.insert(packetName(i));
    for (int code = 0; code <= UINT8_MAX; ++code)
      lacking.emplace(alarmNameOf(static_cast<Error::Code>(code)));
    lacking.erase("other");
    for (const FileRules& rules : fileTable()) lacking.insert(fileName(rules.kind));
  }

  void sent(const SimulatedMember&, const Packet& packet) override {
    if (packets.insert(packet.index()).second) lacking.erase(packetName(packet.index()));
  }
  void reported(const SimulatedMember&, const Event& event) override {
    if (const auto* alarm = std::get_if<event::AlarmRaised>(&event))
      lacking.erase(std::string(alarmNameOf(alarm->code)));
  }
  void beforeStart(SimulatedMember& member) override {
    for (const auto& [name, bytes] : member.folder.files())
      lacking.erase(name.substr(0, name.find_first_of("0123456789")));
  }

  std::set<std::string> lacking = {};
  std::set<std::size_t> packets = {};
};

TEST(Seeded, RunsContainEachKindOfPacketAlarmAndFile) {
  Checklist list;
  list.lacking.erase("certificateInvalid");  // the runtime raises it
  list.lacking.erase("stateNotFresh");       // founders with different data have no single history
  list.lacking.erase(packetName(Packet(StandbyRefusal{}).index()));  // only 0.17.0 sends it
  // The runtime and the server write the first three. Only recovery_checks.cpp makes the last, in
  // a copy that never starts.
  using enum FileKind;
  for (const FileKind kind : {Lock, Initial, Cpu, Damaged}) list.lacking.erase(fileName(kind));
  Swarm::guest = &list;
  for (std::uint64_t seed = 1; seed <= 250 && !list.lacking.empty(); ++seed) {
    runSeed(seed);  // these have the rarest kinds
    runOperator(seed);
    if (seed > 10) continue;
    for (const Runner run : {runSlowly, runWithStores, runWithLeases}) run(seed);
  }
  Swarm::guest = nullptr;
  EXPECT_THAT(list.lacking, testing::IsEmpty());
}

TEST(Rows, HaveDifferentNames) {
  std::set<std::string_view> names;
  for (const Row& row : Rows::all()) EXPECT_TRUE(names.insert(row.name).second) << row.name;
}

TEST(Rows, GiveEachSettingARunWithEachFaultOrAReason) {
  const auto isOn =
      std::views::filter([](const Row& it) { return std::ranges::max(it.percent) != 0; });
  for (const Row& setting : Rows::settings() | isOn) {
    for (const Row& fault : Rows::faults() | isOn) {
      const int shared = std::inner_product(setting.percent.begin(), setting.percent.end(),
                                            fault.percent.begin(), 0);
      EXPECT_TRUE(shared != 0 || !Rows::whyApart(setting, fault).empty())
          << "no column has both " << setting.name << " and " << fault.name;
    }
  }
}

}  // namespace
}  // namespace raft::node::simulator::swarm_test
