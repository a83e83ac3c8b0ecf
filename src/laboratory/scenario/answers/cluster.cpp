// What takes a look at all servers together: how far an entry has spread, who is in which term, and
// what their elections bring next.
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "raft/quorum.h"
#include "scenario/answers/evaluate.h"

namespace raft::scenario {
namespace {

// A whole view would cost too much after each event.
Configuration configurationInUse(const Scene& scene) {
  explain::View view;
  for (const ServerId id : scene.all()) {
    view.servers.push_back(&scene.world.server(id));
    if (scene.world.isUp(id)) view.up.insert(id);
    if (scene.world.isPaused(id)) view.paused.insert(id);
  }
  return explain::configurationOf(view);
}

class Lookout final : public trace::Observer {
 public:
  const std::optional<explain::Forecast>& seen() const { return seen_; }

  bool wantsFacts() const override { return true; }
  void stepped(const trace::Step& step) override {
    for (const Fact& fact : step.effects.facts) {
      const bool isElected = fact.is<BecameLeader>();
      if (seen_ || !(isElected || (fact.is<ElectionTimedOut>() && step.after.mayStand()))) continue;
      seen_ = {.server = step.after.id, .time = step.time, .isElected = isElected};
    }
  }

 private:
  std::optional<explain::Forecast> seen_;
};

}  // namespace

std::optional<Spread> widestSpread(const EntryPattern& thing, const Scene& scene) {
  std::map<std::pair<Index, Term>, ServerSet> holders;
  Searches& searches = scene.happenings.searches();
  for (const ServerId id : scene.all()) {
    const Searches::Owner owner{.server = id, .onDisk = !scene.world.isUp(id)};
    const Log& own = owner.onDisk ? scene.world.disk(id).log : scene.world.server(id).log;
    const Log log = searches.whole(owner, own, scene.happenings.committed());
    // Servers that share a later entry share the first one, too (Log Matching).
    const std::optional<Index> first = searches.first(thing, owner, log);
    if (first) holders[{*first, log[*first].term}].insert(id);
  }
  const Configuration configuration = configurationInUse(scene);
  const auto rank = [&](const auto& each) {
    return std::pair(isMajority(each.second, configuration), each.second.size());
  };
  const auto widest = std::ranges::max_element(holders, {}, rank);
  if (widest == holders.end()) return std::nullopt;
  const auto [index, term] = widest->first;
  return Spread{.index = index, .term = term, .isOnMajority = rank(*widest).first};
}

std::map<Term, ServerSet> byTerm(const ServerSet& servers, const Scene& scene) {
  std::map<Term, ServerSet> out;
  for (const ServerId id : servers) out[scene.world.server(id).currentTerm].insert(id);
  return out;
}

std::optional<explain::Forecast> forecastOf(const sim::World& world) {
  constexpr std::uint32_t mostEvents = 5000;  // busy clients must not make an answer slow
  sim::World future = world;
  Lookout lookout;
  for (std::uint32_t i = 0; i < mostEvents && !lookout.seen() && future.nextEvent(); ++i) {
    future.step(lookout);
  }
  return lookout.seen();
}

}  // namespace raft::scenario
