// Hints that servers are down: true ones at crashes, and false ones beside other steps.
#include <algorithm>

#include "hunt/plan.h"

namespace raft::hunt {

namespace {

bool mendsAllDisks(const scenario::Step& step) {
  const auto* change = step.actions[0].what.as<scenario::ChangeDisks>();
  return change && change->disks[0].targets == std::vector{all} &&
         change->disks[0].action.verb == scenario::DiskAction::Verb::Mend;
}

// Perhaps adds a hint to the plan, at the time of this action or a little later.
void hintBeside(Plan& plan, const scenario::Action::What& what) {
  const auto* action = what.as<ServerAction>();
  const bool crashes = action && action->verb == ServerAction::Verb::Crash;
  // A leader that is only cut off still answers reads.
  if (!plan.draws.percent(crashes || what.is<scenario::Cut, scenario::Partition>() ? 60 : 5))
    return;
  scenario::Suspect hint{.servers = {plan.draws.percent(80) ? leader : plan.anyServer()}};
  if (crashes) hint.servers = action->targets;
  if (plan.draws.percent(30)) hint.by = {plan.anyServer()};
  // After its crash, "leader" no longer means that server.
  if (!crashes || hint.servers[0] != leader) plan.wait(0, 20);
  plan.add(std::move(hint));
}

// A leader is cut off and believed down, while it answers reads by its lease.
void hintUnderALease(Plan& plan) {
  const scenario::Target one = plan.anyServer();
  plan.transferTo(one, 60, 150);
  plan.isolate(one);
  plan.wait(0, 10);
  plan.add(scenario::Suspect{.servers = {one}});
  for (int i = 0; i < 5; ++i) {
    plan.wait(5, 30);
    plan.propose(leader);
    plan.add(scenario::ReadKey{.key = "k1", .from = one});
  }
  plan.heal();
}

}  // namespace

std::vector<scenario::Step> withHints(std::vector<scenario::Step> steps, Draws draws,
                                      const Cluster& cluster) {
  Plan plan{draws, cluster};
  bool faultsLast = cluster.servers > 1;
  for (scenario::Step& step : steps) {
    faultsLast = faultsLast && !mendsAllDisks(step);
    plan.now = step.time.value_or(plan.now);
    if (faultsLast) hintBeside(plan, step.actions[0].what);
    plan.steps.push_back(std::move(step));
  }
  // Last, when messages are fast enough for an election within a lease. It heals all links.
  if (cluster.leases && cluster.servers >= 3 && !cluster.awaitsProgress &&
      cluster.handicap == Handicap::None) {
    plan.wait(300, 600);
    hintUnderALease(plan);
  }
  std::ranges::stable_sort(plan.steps, {}, &scenario::Step::time);
  return std::move(plan.steps);
}

}  // namespace raft::hunt
