#include "node/calls/membership.h"

#include <algorithm>
#include <format>
#include <utility>

#include "machine/replicated.h"
#include "raft/quorum.h"

namespace raft::node {

namespace {

using State = MemberRecord::State;

// Whether this member leads, has no change or transfer in progress, and has applied its
// configuration.
bool mayReconfigure(const ClusterView& view) {
  const Leader* leader = view.server.as<Leader>();
  return leader && !leader->beyond.changing && !leader->beyond.transfer &&
         view.lastApplied >= configuredAt(view.server);
}

// Whether a learner needs no more snapshots, so that the server can time its catch-up (thesis
// §4.2.1).
bool isCatchingUpByLog(const Server& server, ServerId learner) {
  const Progress& progress = server.as<Leader>()->of(learner);
  return progress.matchIndex >= server.configurationIndex && progress.matchIndex != Index{0} &&
         !server.needsSnapshot(progress);
}

// Another learner would stop at the first entry of that version, and leave a dead voter.
bool knowsVersionInForce(const ClusterView& view, ServerId learner) {
  const std::optional<VersionReport> versions = view.links.versionsOf(learner);
  return versions && versions->known >= view.roster.version;
}

bool isReadyToVote(const ClusterView& view, const MemberRecord& member) {
  if (view.standbys.contains(member.id)) return false;
  return member.state == State::Present && view.server.configuration.learners.contains(member.id) &&
         knowsVersionInForce(view, member.id) && isCatchingUpByLog(view.server, member.id) &&
         view.health.usable().contains(member.id);
}

// Every second new voter raises the majority. So spares that join and vanish in turn would end the
// cluster, unless those wait for the ones before. A voter that has lost its power seems to answer
// for a while, so it must also have the last configuration, which came with the learner or later.
bool canAffordVoter(const ClusterView& view) {
  const std::uint32_t voters = view.server.configuration.allVoters().size();
  if (majority(voters + 1) == majority(voters)) return true;
  // A diverged voter still stores and votes.
  const ServerSet storing = view.health.usable() | view.health.with(MemberHealth::Diverged);
  const ServerSet current = view.health.storedAfter(configuredAt(view.server) - 1);
  return (view.server.configuration.allVoters() - (storing & current)).empty();
}

// The member that has lost its folder, and has returned at its address as this newcomer.
std::optional<ServerId> formerSelfOf(const ClusterView& view, const MemberRecord& newcomer) {
  const std::optional<Links::Answer> answer = view.links.answerAt(newcomer.address);
  if (!answer || answer->peer != newcomer || answer->process.bootstrapList == 0)
    return std::nullopt;
  const MemberRecord* former = memberAt(view.roster.members, newcomer.address);
  if (!former || former->state != State::Present || former->identity == newcomer.identity ||
      former->id == view.server.id || view.links.to(former->id) != 0)
    return std::nullopt;
  return former->id;
}

}  // namespace

std::string whyNotCounted(const ClusterView& view, const ServerSet& members) {
  std::string text;
  for (const ServerId id : members) {
    const MemberHealth health = view.health.of(id);
    text += health == MemberHealth::Healthy
                ? std::format(" Member {} has not stored a new entry.", id)
                : " " + sentenceOf(id, health);
  }
  return text;
}

Index configuredAt(const Server& server) {
  return std::max(server.configurationIndex, server.log.baseIndex());
}

std::string whyIndispensable(const ClusterView& view, ServerId id,
                             std::optional<Index> probedAfter) {
  if (view.server.configuration.learners.contains(id)) return {};
  const ServerSet left = view.server.configuration.allVoters() - ServerSet{id};
  if (left.empty()) return std::format("Member {} is the only voter.", id);
  ServerSet counted = view.health.substitutesFor(id);
  if (probedAfter) counted = counted & view.health.storedAfter(*probedAfter);
  if (counted.size() >= majority(left.size())) return {};
  return std::format(
      "Without member {}, this member would reach {} of {} voters, and a majority is {}.{} Repair "
      "or remove such members first.",
      id, counted.size(), left.size(), majority(left.size()), whyNotCounted(view, left - counted));
}

std::optional<machine::Payload> nextRegistration(const ClusterView& view) {
  const MemberRecord& self = view.roster.self;
  if (view.table.empty()) {
    if (view.roster.founders == 0) return std::nullopt;
    return machine::Bootstrap{view.roster.members};
  }
  const MemberRecord* listed = machine::find(view.table, self.id);
  const bool isOwn = listed && (listed->identity == 0 || listed->identity == self.identity);
  if (isOwn && (listed->identity == 0 || listed->address != self.address)) {
    return machine::UpdateMember{self};
  }
  // After a restore, the table may lack a member that still runs, and would give its id again.
  const auto isListed = [&](const MemberRecord& it) { return machine::find(view.table, it.id); };
  if (!std::ranges::all_of(view.roster.members, isListed)) return std::nullopt;
  for (const MemberRecord& newcomer : view.links.newcomers()) {
    const auto known = std::ranges::find(view.table, newcomer.identity, &MemberRecord::identity);
    if (known != view.table.end()) continue;
    const bool isStandby = view.links.asksAsStandby(newcomer);
    if (!memberAt(view.table, newcomer.address)) {
      const machine::AddMember addition{newcomer.identity, newcomer.address};
      return isStandby ? machine::Payload(machine::AddStandby{addition}) : addition;
    }
    const std::optional<ServerId> former = formerSelfOf(view, newcomer);
    if (former && view.standbys.contains(*former) != isStandby) continue;  // a vote is at stake
    if (former && mayReconfigure(view) && whyIndispensable(view, *former).empty())
      return machine::BeginRemoval{*former};
  }
  return std::nullopt;
}

// A removal that has had to wait needs a new proof.
ServerSet RemovalGuard::tick(const ClusterView& view, Forwarder& forwarder) {
  ServerSet leaving;
  for (const MemberRecord& member : view.table) {
    if (member.state != State::Present && view.server.configuration.contains(member.id) &&
        mayReconfigure(view) && whyIndispensable(view, member.id).empty())
      leaving.insert(member.id);
  }
  const Index last = view.server.log.lastIndex();
  if (leaving != leaving_ || view.server.currentTerm != term_) probedAfter_ = last;
  leaving_ = leaving;
  term_ = view.server.currentTerm;
  const ServerSet proven =
      those(leaving, [&](ServerId id) { return whyIndispensable(view, id, probedAfter_).empty(); });
  if (proven != leaving && last == probedAfter_) forwarder.submit(diskProbe);
  return proven;
}

std::optional<ChangeConfiguration> nextConfigurationChange(const ClusterView& view,
                                                           const ServerSet& mayLeave) {
  if (!mayReconfigure(view)) return std::nullopt;
  const Configuration& configuration = view.server.configuration;
  for (const MemberRecord& member : view.table) {
    const ServerSet one = {member.id};
    if (member.state != State::Present) {
      if (mayLeave.contains(member.id)) return ChangeConfiguration{.removed = one};
    } else if (!configuration.contains(member.id)) {
      return ChangeConfiguration{.learners = one};
    } else if (isReadyToVote(view, member) && canAffordVoter(view)) {
      return ChangeConfiguration{.voters = one};
    }
  }
  return std::nullopt;
}

std::optional<ChangeConfiguration> requestedPromotion(const ClusterView& view, ServerId learner) {
  const MemberRecord* member = machine::find(view.table, learner);
  if (!member || !mayReconfigure(view) || !isReadyToVote(view, *member)) return std::nullopt;
  return ChangeConfiguration{.voters = ServerSet{learner}};
}

void abandonLostPromotion(Server& server, const Links& links, Time now) {
  Leader* leader = server.as<Leader>();
  if (!leader || !leader->beyond.catchUp) return;
  for (auto& newcomer : leader->beyond.catchUp->newcomers) {
    if (server.configuration.learners.contains(newcomer.id) && links.to(newcomer.id) == 0)
      newcomer.heardAt = now - server.settings.beyond.catchUpPatience;
  }
}

std::optional<machine::FinishRemoval> nextFinishedRemoval(const ClusterView& view) {
  if (!mayReconfigure(view)) return std::nullopt;
  for (const MemberRecord& member : view.table) {
    const bool hasLeft = !view.server.configuration.contains(member.id);
    if (member.state == State::Leaving && hasLeft) return machine::FinishRemoval{member.id};
  }
  return std::nullopt;
}

}  // namespace raft::node
