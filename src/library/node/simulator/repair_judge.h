// A member that has named a damaged file in an alarm keeps an alarm for as long as a start would
// fail on that file. An operator restarts a member once its alarms have ended.
#pragma once
#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "node/simulator/excuses.h"

namespace raft::node::simulator {

class RepairJudge final : public Judge {
 public:
  explicit RepairJudge(Timeline& timeline) : timeline_(timeline) {}

  void beforeStart(SimulatedMember& member) override { named_.erase(&member); }

  void reported(const SimulatedMember& member, const Event& event) override {
    const auto* alarm = std::get_if<event::AlarmRaised>(&event);
    if (alarm == nullptr) return;
    // A read that has failed has shown it no damage.
    if (quotesAnyOf(alarm->cause, member.folder.failedReads())) return;
    for (const std::string& name : member.folder.flippedFiles()) {
      if (alarm->cause.contains(member.folder.pathOf(name)))
        named_[&member] = {name, member.folder.flippedBitsOf(name)};
    }
  }

  void afterTurn(const SimulatedMember& member) override {
    const auto named = named_.find(&member);
    if (named == named_.end() || !member.isUp() || member.folder.isPowerCut()) return;
    // A new file of that name may have damage of its own, which the member has yet to find.
    const auto& [name, bits] = named->second;
    const bool isDamaged =
        std::ranges::find_first_of(bits, member.folder.flippedBitsOf(name)) != bits.end();
    if (isDamaged && std::ranges::any_of(member.status().alarms, isAboutFiles)) return;
    if (isDamaged && looksDamaged(member))
      timeline_.fail(member.name() + " ends its alarms while a start needs " + name);
    ++timeline_.counters["repairs after an alarm"];
    named_.erase(named);
  }

 private:
  static bool isAboutFiles(const Alarm& alarm) {
    return alarm.code == Error::Code::FilesLost || alarm.code == Error::Code::SnapshotFails;
  }

  Timeline& timeline_;
  std::map<const SimulatedMember*, std::pair<std::string, std::set<std::uint64_t>>> named_ = {};
};

}  // namespace raft::node::simulator
