#include "node/identity/identity_guard.h"

#include <format>
#include <utility>

#include "node/words.h"

namespace raft::node {

IdentityGuard::IdentityGuard(const NodeParts& parts, const Persistent& atStart,
                             const std::vector<MemberRecord>& table, HistoryCheck::Read read)
    : identity(parts),
      history(parts.server, parts.links, atStart, std::move(read)),
      bootstrapper(parts.host, parts.settings, parts.roster, parts.server, parts.links, peers_,
                   parts.alarms),
      node_(parts),
      table_(table),
      peers_(parts.server, parts.links, commits_, atStart.log, parts.applier.state().time(),
             parts.host.wallTime()) {}

void IdentityGuard::closeIf(const std::optional<Reason>& why) const {
  if (why) node_.close(*why);
}

void IdentityGuard::closeIfExcluded() {
  const MachineVersion known = node_.links.ownVersions().known;
  if (node_.roster.self.state == MemberRecord::State::Removed) {
    node_.close({Error::Code::Removed,
                 std::format("Member {} was removed from its cluster.", node_.server.id)});
  } else if (bootstrapper.isRestoreDue()) {
    node_.close({Error::Code::RestoreDue, "All members are empty, so it restores the backup now."});
  } else if (bootstrapper.mustYieldId()) {
    yieldId();
  } else if (node_.server.id == ServerId{0} && node_.links.versionToJoin() > known) {
    node_.close({Error::Code::NeedsUpgrade,
                 needsVersion("The cluster", node_.links.versionToJoin(), known)});
  }
}

// A founder that is alone needs nobody's vote, so its folder must not start again.
void IdentityGuard::yieldId() {
  const bool isAlone = hasAlwaysBeenAlone(node_.roster);
  if (isAlone) {
    node_.roster.self.state = node_.roster.members.front().state = MemberRecord::State::Removed;
    identity.saveIfChanged();
  }
  node_.close(
      {Error::Code::Replaced,
       std::format("This member has {}, and {}. {}",
                   isAlone ? "bootstrapped its cluster a second time" : "an empty log",
                   node_.links.rejectionReason(),
                   (isAlone ? howToResolveSecondFounding : howToReplace)(node_.settings.names))});
}

void IdentityGuard::closeIfStale() {
  closeIf(identity.checkOnlyVoter(table_, node_.applier.lastApplied()));
}

void IdentityGuard::closeIfContradicted(const Effects& effects) {
  const std::optional<ServerId> stranger = effects.more->stranger;
  if (stranger && stranger == node_.server.leader() && node_.isActive()) closeAsAheadOf(*stranger);
}

bool IdentityGuard::admits(const Envelope& envelope) {
  closeIfStale();
  if (!commits_.accepts(envelope.message) && node_.isActive()) closeAsAheadOf(envelope.from);
  return node_.isActive();
}

void IdentityGuard::beforeSend(const Envelope& envelope) {
  peers_.onSend(envelope);
  commits_.onSend(envelope);
}

}  // namespace raft::node
