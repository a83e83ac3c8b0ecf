#include "node/running/standing.h"

#include <array>
#include <format>

#include "node/calls/forwarder.h"

namespace raft::node {

namespace standing {
namespace {

using Why = std::optional<Reason>;

// The conditions of the table. Each returns its reason if it holds.

Why isStaleOrRetired(const Findings& it) { return it.guard.whyStale(); }

Why isRemoved(const Findings& it) {
  if (it.node.roster.self.state != MemberRecord::State::Removed) return {};
  return Reason{Error::Code::Removed,
                std::format("Member {} was removed from its cluster.", it.node.server.id)};
}

Why mustRestore(const Findings& it) {
  if (!it.guard.bootstrapper.isRestoreDue()) return {};
  return Reason{Error::Code::RestoreDue, "All members are empty, so it restores the backup now."};
}

Why isReplaced(const Findings& it) {
  if (!it.guard.bootstrapper.mustYieldId()) return {};
  const bool isAlone = hasAlwaysBeenAlone(it.node.roster);
  return Reason{
      Error::Code::Replaced,
      std::format("This member has {}, and {}. {}",
                  isAlone ? "bootstrapped its cluster a second time" : "an empty log",
                  it.node.links.rejectionReason(),
                  (isAlone ? howToResolveSecondFounding : howToReplace)(it.node.settings.names))};
}

Why isTooOldToJoin(const Findings& it) {
  const Links& links = it.node.links;
  const MachineVersion known = links.ownVersions().known;
  if (it.node.server.id != ServerId{0} || links.versionToJoin() <= known) return {};
  return Reason{Error::Code::NeedsUpgrade,
                needsVersion("The cluster", links.versionToJoin(), known)};
}

Why isStopping(const Findings& it) { return it.isStopping ? it.reporter.whyStopped() : Why(); }

Why differs(const Findings& it) {
  return it.detector.hasDiverged() || it.detector.isSplit() ? it.reporter.whyDiverged() : Why();
}

Why yieldsToOtherCluster(const Findings& it) {
  const Reason& why = it.guard.bootstrapper.whyNotServing();
  return why.text.empty() ? Why() : why;
}

Why hasBrokenDisk(const Findings& it) {
  const MemberHealth health = it.health.of(it.node.server.id);
  if (health != MemberHealth::CannotWrite && health != MemberHealth::DiskStalled) return {};
  return Reason{Error::Code::DiskStalled, sentenceOf(it.node.server.id, health)};
}

Why lacksLeader(const Findings& it) {
  return routeToLeader(it.node.server, it.node.links).exists() ? Why() : it.reporter.whyLate();
}

Why lags(const Findings& it) {
  const ServerId own = it.node.server.id;
  if (!it.age.lagging().contains(own)) return {};
  return Reason{Error::Code::Timeout,
                std::format("This member lags behind its leader by {}. If that lasts, check its "
                            "link to the leader, and its disk.",
                            spanText(it.age.of(own).value_or(Duration())))};
}

struct Rule {
  Why (*applies)(const Findings&);
  Standing standing;
};

using enum Standing;

// A member serves if no rule applies. docs/reference/operations.md has the cases.
constexpr auto rules = std::to_array<Rule>({
    // Its votes or entries would be wrong. Its data directory stays.
    {isStaleOrRetired, Stops},
    {isRemoved, Stops},
    {mustRestore, Stops},
    {isReplaced, Stops},
    {isTooOldToJoin, Stops},

    // Its replies could be wrong, so calls fail at once. It still stores entries.
    {isStopping, Refuses},
    {differs, Refuses},
    {yieldsToOtherCluster, Refuses},

    // It cannot reply now. Calls wait, and clients should go elsewhere.
    {hasBrokenDisk, Waits},
    {lacksLeader, Waits},
    {lags, Waits},
});

}  // namespace
}  // namespace standing

std::optional<Reason> reasonFor(Standing standing, const Findings& findings) {
  for (const auto& rule : standing::rules) {
    if (rule.standing != standing) continue;
    if (std::optional<Reason> why = rule.applies(findings)) return why;
  }
  return std::nullopt;
}

// A member that has obeyed a rule to stop is no longer active.
void describeStanding(const Findings& findings, Status& status) {
  status.standing = findings.node.isActive() ? Standing::Serves : Standing::Stops;
  for (const Standing standing : {Standing::Refuses, Standing::Waits}) {
    if (status.standing != Standing::Serves) return;
    std::optional<Reason> why = reasonFor(standing, findings);
    if (!why) continue;
    status.standing = standing;
    const bool isPressing = status.problem.empty() || why->code == Error::Code::OtherCluster;
    if (!isPressing || findings.isStopping) return;
    status.problem = std::move(why->text);
    status.problemCode = why->code;
  }
}

}  // namespace raft::node
