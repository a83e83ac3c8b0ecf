#include "lab/futures.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "properties/violation.h"

namespace raft::lab {
namespace {

using scenario::Run;
using scenario::Scenario;
using scenario::ServerAction;
using scenario::Step;
using scenario::Target;

constexpr std::uint64_t crashes = 0x637261736865;  // the purpose of a stream
constexpr Duration soon = std::chrono::milliseconds(100);
constexpr std::size_t mostPasts = 64;  // that are kept in memory

// Ends all faults of this moment.
Step mended(const sim::World& world, std::uint64_t seed) {
  std::vector<Target> down, paused, faulty;
  bool isCut = false;
  const ServerSet all = ServerSet::firstServers(world.size());
  for (ServerId id : all) {
    const Target server = scenario::serverAlone(id);
    if (!world.isUp(id)) down.push_back(server);
    if (world.isPaused(id)) paused.push_back(server);
    if (world.diskFaults(id).any()) faulty.push_back(server);
    for (ServerId other : all) isCut |= id != other && !world.network().isUp(id, other);
  }
  Step out{.time = world.now()};
  const auto add = [&](scenario::Action::What what) {
    out.actions.push_back({{}, std::move(what)});
  };
  add(scenario::DrawAnew{seed});
  if (isCut) add(scenario::Heal{});
  if (!faulty.empty()) {
    add(scenario::ChangeDisks{{{faulty, {.verb = scenario::DiskAction::Verb::Mend}}}});
  }
  if (!down.empty()) add(ServerAction{ServerAction::Verb::Restart, down});
  if (!paused.empty()) add(ServerAction{ServerAction::Verb::Resume, paused});
  return out;
}

// One of these servers crashes.
Step crash(const std::vector<ServerId>& up, std::uint64_t seed) {
  constexpr Duration unit = std::chrono::microseconds(100);
  Random chance = Random::stream(seed, crashes, 0);
  const Target server = scenario::serverAlone(up[chance.below(up.size())]);
  return {.after = unit * chance.below(static_cast<std::uint64_t>(soon / unit)),
          .actions = {{{}, ServerAction{ServerAction::Verb::Crash, {server}}}}};
}

// Begins the future. Fills `out`, its scenario, which must outlive the run.
Run begun(const Run& past, std::uint64_t future, Scenario& out) {
  out = past.scenario();
  out.steps.resize(past.stepsDone());
  out.steps.push_back(mended(past.world(), future));
  out.atEnd.clear();
  out.violates.clear();
  out.until = past.world().now() + soon + scenario::untilAfterLastStep;
  Run run = past;
  run.goOnWith(out);
  while (!run.done() && run.stepsDone() < out.steps.size()) run.advance();
  std::vector<ServerId> up;  // a server with a damaged disk has not restarted
  for (ServerId id : ServerSet::firstServers(run.world().size())) {
    if (run.world().isUp(id)) up.push_back(id);
  }
  if (!up.empty()) out.steps.push_back(crash(up, future));
  return run;
}

}  // namespace

bool Futures::violates(std::string_view property, std::size_t moment, std::uint64_t future) {
  Scenario its;
  Run run = begun(past(moment), future, its);
  const auto isViolated = [&] {
    return run.isViolated() &&
           std::ranges::any_of(run.result().violations, [&](const properties::Violation& each) {
             return properties::nameOf(each) == property;
           });
  };
  run.finish(nullptr, isViolated);
  return isViolated();
}

Scenario Futures::scenarioOf(std::size_t moment, std::uint64_t future) {
  Scenario out;
  (void)begun(past(moment), future, out);
  // They may name what a step that is left out does.
  out.always.clear();
  out.measures.clear();
  out.task.reset();
  return out;
}

// The run up to the moment, from the nearest known one.
const Run& Futures::past(std::size_t moment) {
  if (pasts_.size() > mostPasts) pasts_.clear();
  if (pasts_.empty()) {
    pasts_.emplace(0, Run(scenario_, {.skipsImpossible = true}));
  }
  const auto& [known, run] = *std::prev(pasts_.upper_bound(moment));
  if (known == moment) return run;
  Run next = run;
  for (std::size_t i = known; i < moment && !next.done(); ++i) next.advance();
  return pasts_.emplace(moment, std::move(next)).first->second;
}

}  // namespace raft::lab
