// Simulated members on one network and timeline, for directed tests and for seeded runs.
#pragma once
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "node/simulator/member.h"

namespace raft::node::simulator {

class Cluster {
 public:
  // The founders are not started. `settings` are those of all members, without addresses.
  Cluster(std::uint64_t seed, std::uint32_t founders, Settings settings = small(),
          ServiceSettings service = {})
      : timeline(seed), settings_(std::move(settings)), service_(std::move(service)) {
    for (std::uint32_t i = 0; i < founders; ++i) newMember();
    const std::vector<std::string> all = addresses();
    for (SimulatedMember& member : members) member.settings.cluster = all;
  }

  // Settings that make new segments and snapshots frequent. A full disk shows at once, since
  // there is no reserve.
  static Settings small() {
    return {.snapshotAfterBytes = 2000, .segmentBytes = 1024, .blockBytes = 64, .reserveBytes = 0};
  }

  // A member with an empty folder, which is not started and knows no other.
  SimulatedMember& newMember() {
    Settings settings = settings_;
    settings.address = newAddress();
    const auto number = static_cast<std::uint32_t>(members.size() + 1);
    SimulatedMember& member = members.emplace_back(number, settings, timeline, network, checks);
    member.serviceSettings = service_;
    member.password = password_;
    onNewMember(member);
    return member;
  }
  // Returns a member with the original's settings and a copy of its folder. It is not started,
  // no check judges it, and it is none of `members`.
  SimulatedMember& copyOf(const SimulatedMember& original) {
    const auto number = static_cast<std::uint32_t>(100 + copies_.size());
    SimulatedMember& copy =
        copies_.emplace_back(number, original.settings, timeline, network, checks);
    for (const auto& [name, bytes] : original.folder.files()) copy.folder.put(name, bytes);
    copy.serviceSettings = original.serviceSettings;
    copy.password = original.password;
    copy.knownVersion = original.knownVersion;
    copy.hasDigest = original.hasDigest;
    copy.keepsState = original.keepsState;
    copy.store = original.store;
    copy.store.failsNextSync = false;
    copy.isChecked = false;
    copy.mayStop = copy.mayDiffer = true;
    timeline.note(copy.name() + " is a copy of " + original.name());
    return copy;
  }
  // Gives the founders `bootstrap` in place of `cluster`.
  void useBootstrap() {
    for (SimulatedMember& member : members)
      member.settings.bootstrap = std::exchange(member.settings.cluster, {});
  }
  // For all members, also later ones.
  void setPassword(const std::string& password) {
    password_ = password;
    for (SimulatedMember& member : members) member.password = password;
  }
  std::string newAddress() { return "host" + std::to_string(++addresses_) + ":8000"; }
  std::vector<std::string> addresses() const {
    std::vector<std::string> all;
    all.reserve(members.size());
    for (const SimulatedMember& member : members) all.push_back(member.settings.address);
    return all;
  }

  // Returns the leader with the highest term, or null.
  SimulatedMember* leader() {
    SimulatedMember* found = nullptr;
    for (SimulatedMember& member : members) {
      if (!member.isUp() || !member.isChecked) continue;
      const Status status = member.status();
      if (status.role != RoleName::Leader) continue;
      if (!found || status.term > found->status().term) found = &member;
    }
    return found;
  }

  // Partitions two members, or one from all others, for a while.
  void separate(const SimulatedMember& one, const SimulatedMember& other, Duration duration) {
    network.hold(one.number(), other.number(), duration);
    network.hold(other.number(), one.number(), duration);
  }
  void isolate(const SimulatedMember& member, Duration duration) {
    for (const SimulatedMember& other : members) separate(member, other, duration);
  }

  // Runs until the call has ended.
  template <class T>
  Result<T> await(const FutureResult<T>& answer) {
    timeline.runUntil([&] { return answer->has_value(); }, 60s);
    return answer->value_or(unknown("The callback has not run."));
  }

  Timeline timeline;
  Network network{timeline};
  Checks checks{timeline};
  std::deque<SimulatedMember> members = {};
  std::function<void(SimulatedMember&)> onNewMember = [](SimulatedMember&) {};

 private:
  Settings settings_;
  ServiceSettings service_;
  std::deque<SimulatedMember> copies_ = {};
  std::string password_ = {};
  std::uint32_t addresses_ = 0;
};

}  // namespace raft::node::simulator
