#include <algorithm>

#include "hunt/plan.h"
#include "hunt/scenes.h"

namespace raft::hunt {

namespace {

using namespace scenario;
using std::chrono::milliseconds;
using Verb = ServerAction::Verb;

enum Fault : std::size_t {
  crash,
  tornCrash,
  pause,
  partition,
  cut,
  network,
  lateMessages,
  disk,
  transfer,
  snapshot,
  propose,
  read,
  members,
  timeOut,
  scene,
  faultKinds
};

const LinkPatch calm{.latencyMin = milliseconds(1),
                     .latencyMax = milliseconds(5),
                     .lossPerMillion = 0,
                     .duplicatePerMillion = 0};

Action::What toServers(Verb verb, const Target& target) {
  return ServerAction{.verb = verb, .targets = {target}};
}

Target anyTarget(Plan& plan) { return plan.draws.percent(40) ? leader : plan.anyServer(); }
Target allOrOne(Plan& plan) { return plan.draws.percent(50) ? all : plan.anyServer(); }

Action::What anyPartition(Plan& plan) {
  if (plan.draws.percent(40)) return Heal{};
  if (plan.draws.percent(30)) return Partition{.groups = {{leader}, {others}}};
  Partition out{.groups = {{}, {}}};
  for (ServerId id : ServerSet::firstServers(plan.cluster.servers)) {
    (plan.draws.percent(10) ? out.bridge : out.groups[plan.draws.below(2)])
        .push_back(serverAlone(id));
  }
  std::erase(out.groups, std::vector<Target>());
  if (out.groups.empty()) return Heal{};
  return out;
}

Action::What anyCut(Plan& plan) {
  Arrow arrow{.from = {leader}, .to = {aFollower}, .bothWays = !plan.draws.percent(50)};
  if (plan.draws.percent(40)) return Heal{};
  if (!plan.draws.percent(30)) {
    arrow.to = {plan.anyServer()};
    arrow.from = {plan.anyServer()};
  }
  return Cut{.arrows = {arrow}};
}

// The next messages from a server arrive long after those that follow them: elections lie between,
// and the sender may lead again.
Action::What anyLateMessages(Plan& plan) {
  ArrangeMessages::One late{.arrow = {.from = {anyTarget(plan)}, .to = {allOrOne(plan)}},
                            .next = std::vector<sim::Carriage>(plan.draws.from(1, 3))};
  for (sim::Carriage& each : late.next) each.latency = plan.draws.ms(50, 1500);
  return ArrangeMessages{.links = {late}};
}

Action::What anyDiskFault(Plan& plan) {
  DiskAction out{.verb = DiskAction::Verb::Stall, .span = plan.draws.ms(10, 600)};
  if (plan.draws.percent(50)) {
    out = {.verb = DiskAction::Verb::Fail, .failing = {.next = plan.draws.from(1, 3)}};
  }
  if (plan.draws.percent(15)) {
    out = {.verb = DiskAction::Verb::Fail, .failing = {.every = 3}, .span = plan.draws.ms(50, 600)};
  }
  return ChangeDisks{.disks = {{.targets = {anyTarget(plan)}, .action = out}}};
}

// What goes wrong, or what somebody asks for. What cannot be done when its time comes is left out
// by the run (hunt/running.h).
Action::What anyFault(Plan& plan, std::size_t kind) {
  switch (kind) {
    case crash:
      if (plan.draws.percent(50)) return toServers(Verb::Crash, anyTarget(plan));
      return toServers(Verb::Restart, allOrOne(plan));
    case tornCrash: {
      const std::uint64_t whole = plan.draws.below(4);
      return ServerAction{.verb = Verb::Crash, .targets = {anyTarget(plan)}, .whole = whole};
    }
    case pause:
      if (plan.draws.percent(50)) return toServers(Verb::Pause, anyTarget(plan));
      return toServers(Verb::Resume, allOrOne(plan));
    case partition: return anyPartition(plan);
    case cut: return anyCut(plan);
    case network: return ChangeNetwork{.patch = {.all = plan.draws.network()}};
    case lateMessages: return anyLateMessages(plan);
    case disk: return anyDiskFault(plan);
    case transfer:
      return scenario::TransferLeadership{.to = plan.draws.percent(60) ? aFollower
                                                                       : plan.anyServer()};
    case snapshot: return toServers(Verb::Snapshot, anyTarget(plan));
    case members: return plan.aChangeOfMembers();
    case timeOut: return toServers(Verb::TimeOut, allOrOne(plan));
    case read: return ReadKey{.key = "k1", .from = anyTarget(plan)};
    default: return plan.aProposal(anyTarget(plan));
  }
}

bool isCrash(const Action::What& what) {
  const auto* action = what.as<ServerAction>();
  return action && action->verb == Verb::Crash;
}

bool isToItself(const Action::What& what) {
  const auto* cut = what.as<Cut>();
  const auto* late = what.as<ArrangeMessages>();
  const Arrow* arrow = cut ? &cut->arrows[0] : late ? &late->links[0].arrow : nullptr;
  return arrow && arrow->from == arrow->to;
}

// A server that was deposed may not know it, and must not answer.
void readEverywhere(Plan& plan) {
  for (std::uint64_t each = 0; each < plan.cluster.servers; ++each) {
    plan.add(ReadKey{.key = "k1", .from = plan.server(each)});
  }
}

void happen(Plan& plan) {
  bool on[faultKinds];
  for (bool& each : on) each = plan.draws.percent(45);
  on[members] = plan.cluster.changesMembers;
  on[timeOut] &= !plan.cluster.leases;
  on[lateMessages] &= plan.cluster.servers > 1;
  const Scene play = anyScene(plan);
  on[scene] &= play != nullptr;
  constexpr std::uint64_t paces[] = {10, 40, 100, 300};
  const std::uint64_t pace = plan.draws.oneOf(paces);
  const std::uint64_t count = plan.draws.from(5, 60);
  const bool scenesOnly = on[scene] && plan.draws.percent(30);
  for (std::uint64_t i = 0; i < count; ++i) {
    plan.wait(1, pace);
    const std::size_t kind = scenesOnly ? scene : plan.draws.below(faultKinds);
    if (kind == scene) {
      if (on[scene]) play(plan);
      continue;
    }
    const Action::What what = anyFault(plan, kind);  // drawn whether or not it is used
    if (!on[kind] || isToItself(what)) continue;
    plan.add(what);
    if (on[read] && plan.draws.percent(50)) {
      plan.wait(1, pace);
      readEverywhere(plan);
    }
    // Who has crashed soon comes back; or little would happen in most runs.
    if (isCrash(what) && plan.draws.percent(60)) {
      plan.wait(1, 2 * pace);
      plan.add(Verb::Restart, all);
    }
  }
}

// Progress is due the sooner, the faster messages are. They may still be duplicated. In a busy
// cluster they take a little longer, so that its clients wait for longer than they pause.
LinkPatch fastNetwork(Plan& plan) {
  const Duration most = milliseconds(plan.cluster.isBusy ? 2 : 1);
  const Duration least = plan.cluster.isBusy ? most : plan.draws.ms(0, 1);
  return {.latencyMin = least, .latencyMax = most, .lossPerMillion = 0};
}

void mend(Plan& plan) {
  plan.wait(1, 200);
  plan.heal();
  plan.add(ChangeNetwork{.patch = {.all = plan.cluster.awaitsProgress ? fastNetwork(plan) : calm}});
  plan.changeDisk(all, {.verb = DiskAction::Verb::Mend});
  plan.add(Verb::Resume, all);
  plan.add(Verb::Restart, all);
}

}  // namespace

ChangeMembers Plan::aChangeOfMembers() {
  const Target one = anyServer();
  switch (draws.below(5)) {
    case 0: {
      ChangeMembers out;
      for (ServerId id : draws.someServers(cluster.servers)) out.all.push_back(serverAlone(id));
      return out;
    }
    case 1: return {.learners = {one}};
    case 2: return {.remove = {one}};
    default: return {.add = {one}};
  }
}

std::vector<Step> drawFaults(Draws draws, const Cluster& cluster) {
  Plan plan{draws, cluster};
  beginWithAScene(plan);
  happen(plan);
  mend(plan);
  endWithAScene(plan);
  return std::move(plan.steps);
}

}  // namespace raft::hunt
