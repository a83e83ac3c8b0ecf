#include "node/simulator/swarm.h"

#include <algorithm>
#include <utility>

namespace raft::node::simulator {

namespace {

// Each row has numbers of its own, so a new row changes the draw of no other.
Random randomOf(const Row& row, std::uint64_t seed, std::uint32_t purpose) {
  return Random::stream(hashWith(seed, hashOf(row.name)), purpose, 0);
}

}  // namespace

bool Rows::has(std::string_view name) { return std::ranges::count(all(), name, &Row::name) != 0; }

Swarm::Swarm(Cluster& its, std::uint64_t seed, Profile profile) : cluster(its), seed_(seed) {
  const auto column = std::to_underlying(profile);
  std::string names;
  for (const Row& row : Rows::all()) {
    const bool isDrawn = randomOf(row, seed, 1U + column).below(100) < row.percent.at(column);
    if (!isDrawn && !Rows::forced.contains(row.name)) continue;
    drawn_.push_back(&row);
    names += words(names.empty() ? "" : ", ", row.name);
  }
  cluster.timeline.note(words("seed ", seed));
  cluster.timeline.note("its rows: " + names);
  causes.judgesRewrites = has("kill in a sync");
  cluster.onNewMember = [this](SimulatedMember& member) { equip(member); };
  for (SimulatedMember& member : cluster.members) equip(member);
}

bool Swarm::has(std::string_view name) const {
  RAFT_ASSERT(Rows::has(name), "the list has the row");
  const auto found = std::ranges::find(drawn_, name, &Row::name);
  if (found == drawn_.end()) return false;
  if (std::holds_alternative<std::monostate>((*found)->effect))
    cluster.timeline.counters[(*found)->name] = 1;
  return true;
}

void Swarm::equip(SimulatedMember& member) {
  member.judges = {&excuses, &causes, &promises_, &grants_};
  if (guest != nullptr) member.judges.push_back(guest);
  for (const Row* row : drawn_) {
    const auto* set = std::get_if<Row::Setting>(&row->effect);
    if (set == nullptr) continue;
    (*set)(cluster, member, randomOf(*row, seed_, 0));
    cluster.timeline.counters[row->name] = 1;
  }
}

}  // namespace raft::node::simulator
