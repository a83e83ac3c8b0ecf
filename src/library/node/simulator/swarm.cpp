#include "node/simulator/swarm.h"

#include <algorithm>
#include <format>
#include <map>
#include <utility>

namespace raft::node::simulator {

namespace {

// Each row has numbers of its own, so a new row changes the draw of no other.
Random randomOf(const Row& row, std::uint64_t seed, std::uint32_t purpose) {
  return Random::stream(hashWith(seed, hashOf(row.name)), purpose, 0);
}

bool isDrawn(std::string_view name, std::uint64_t seed, Profile profile) {
  const Row& row = *Rows::find(name);
  const auto column = std::to_underlying(profile);
  if (Rows::forced.contains(name)) return true;
  return randomOf(row, seed, 1U + column).below(100) < row.percent.at(column) &&
         (row.needs.empty() || isDrawn(row.needs, seed, profile));
}

}  // namespace

const Row* Rows::find(std::string_view name) {
  static const auto byName = [] {
    std::map<std::string_view, const Row*> rows;
    for (const Row& row : all()) rows.emplace(row.name, &row);
    return rows;
  }();
  const auto found = byName.find(name);
  return found == byName.end() ? nullptr : found->second;
}

std::uint32_t drawFounders(std::uint64_t seed, Profile profile) {
  if (!isDrawn("other size", seed, profile)) return 3;
  constexpr std::array sizes{5U, 4U, 2U, 1U};
  const bool losesLeaders = profile == Profile::Slow || profile == Profile::Leases;
  return sizes.at(Random::stream(seed, 1, 0).below(losesLeaders ? 2 : 4));
}

Swarm::Swarm(Cluster& its, std::uint64_t seed, Profile profile) : cluster(its), seed_(seed) {
  std::string names;
  for (const Row& row : Rows::all()) {
    if (!isDrawn(row.name, seed, profile)) continue;
    drawn_.push_back(&row);
    names += std::format("{}{}", names.empty() ? "" : ", ", row.name);
  }
  for (const Row& row : Rows::settings()) {
    if (has(row.name)) cluster.timeline.counters[row.name] = 1;
  }
  cluster.timeline.note(std::format("seed {}", seed));
  cluster.timeline.note("its rows: " + names);
  cluster.onNewMember = [this](SimulatedMember& member) { equip(member); };
  for (SimulatedMember& member : cluster.members) equip(member);
}

Swarm::~Swarm() {
  for (SimulatedMember& member : cluster.members) member.judges.clear();
}

bool Swarm::has(std::string_view name) const {
  const Row* row = Rows::find(name);
  RAFT_ASSERT(row != nullptr, "the list has the row");
  return std::ranges::count(drawn_, row) != 0;
}

bool Swarm::strikes(std::string_view name) const {
  if (has(name)) count(name);
  return has(name);
}

void Swarm::perform(const Row& row, const std::function<void()>& action) {
  const std::size_t before = cluster.timeline.story().size();
  tally_ = nullptr;
  action();
  if (tally_) return awaitRise(row, std::exchange(tally_, nullptr), cluster.timeline.now() + 3s);
  if (cluster.timeline.story().size() != before) count(row.name);
}

void Swarm::awaitRise(const Row& row, const std::function<std::uint64_t()>& tally, Time until) {
  cluster.timeline.after(50ms, [this, &row, tally, until, before = tally()] {
    if (tally() > before) return count(row.name);
    if (cluster.timeline.now() < until) awaitRise(row, tally, until);
  });
}

void Swarm::equip(SimulatedMember& member) {
  member.judges = {&excuses, &causes,   &rewinds,  &promises_,
                   &grants_, &standbys, &repairs_, &stops_};
  if (has("local reads")) member.judges.push_back(&localReads_);
  if (guest != nullptr) member.judges.push_back(guest);
  for (const Row* row : drawn_) {
    const auto* set = std::get_if<Row::Setting>(&row->effect);
    if (set != nullptr) (*set)(cluster, member, randomOf(*row, seed_, 0));
  }
}

}  // namespace raft::node::simulator
