// The steps that begin a handicap: a fault of one server that lasts until the run ends. Its
// settings are drawn in generate.cpp.
#include "hunt/scenes.h"

namespace raft::hunt {

using scenario::Target;
using Verb = ServerAction::Verb;

namespace {

void setLatency(Plan& plan, const Target& one, const Target& other, scenario::DurationRange range) {
  const scenario::ArrowPatch link{.arrow = {.from = {one}, .to = {other}, .bothWays = true},
                                  .patch = {.latencyMin = range.least, .latencyMax = range.most}};
  plan.add(scenario::ChangeNetwork{.patch = {.links = {link}}});
}

// The server keeps its link to a close neighbour, which may lead, and perhaps some more links.
void cutLinks(Plan& plan, std::uint64_t number) {
  const std::uint64_t neighbour = plan.draws.from(1, plan.cluster.servers - 1);
  const bool bothWays = plan.draws.percent(50);
  for (std::uint64_t i = 1; i < plan.cluster.servers; ++i) {
    if (i == neighbour || plan.draws.percent(20)) continue;
    plan.cut(plan.server(number), plan.server(number + i), bothWays);
  }
  setLatency(plan, plan.server(number), plan.server(number + neighbour), {});
  plan.wait(300, 1000);
  plan.transferTo(plan.server(number + neighbour), 0, 0);
}

void slowLinks(Plan& plan, const Target& server) {
  setLatency(plan, server, others, plan.draws.range(5, 40));
  plan.add(Verb::Crash, server);
  plan.wait(300, 1500);
  plan.add(Verb::Restart, server);
}

}  // namespace

void beginHandicap(Plan& plan) {
  const std::uint64_t number = plan.cluster.handicapped;
  switch (plan.cluster.handicap) {
    case Handicap::FailingDisk: {
      const std::uint64_t every = plan.draws.from(1, 8);
      return plan.changeDisk(plan.server(number), {.verb = scenario::DiskAction::Verb::Fail,
                                                   .failing = {.every = every}});
    }
    case Handicap::CutLinks: return cutLinks(plan, number);
    case Handicap::SlowLinks: return slowLinks(plan, plan.server(number));
    case Handicap::SlowDisk:  // a setting, from the start
    case Handicap::None: return;
  }
}

}  // namespace raft::hunt
