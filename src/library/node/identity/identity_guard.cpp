#include "node/identity/identity_guard.h"

#include <utility>

namespace raft::node {

IdentityGuard::IdentityGuard(const NodeParts& parts, const Persistent& atStart,
                             const std::vector<MemberRecord>& table, HistoryCheck::Read read,
                             std::function<void()> onStale)
    : identity(parts),
      history(parts.server, parts.links, commits_, atStart, std::move(read)),
      bootstrapper(parts.host, parts.settings, parts.roster, parts.server, parts.links, history,
                   parts.alarms),
      node_(parts),
      table_(table),
      onStale_(std::move(onStale)) {}

void IdentityGuard::closeIf(const std::optional<Reason>& why) {
  if (!why) return;
  whyStale_ = why;
  onStale_();
}

// A founder that is alone needs nobody's vote, so its folder must not start again.
void IdentityGuard::yieldId() {
  if (!hasAlwaysBeenAlone(node_.roster)) return;
  node_.roster.self.state = node_.roster.members.front().state = MemberRecord::State::Removed;
  identity.saveIfChanged();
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

}  // namespace raft::node
