// Finds whether this member runs from a stale or second copy, is ahead of its cluster, or is
// retired.
#pragma once
#include <functional>
#include <vector>

#include "node/identity/bootstrapper.h"
#include "node/identity/history_check.h"
#include "node/identity/identity.h"
#include "node/identity/known_commits.h"
#include "node/storage/parts.h"

namespace raft::node {

class IdentityGuard {
 public:
  // `table` is the replicated one. `read` confirms the leader without a lease. `onStale` runs as
  // soon as whyStale() has a reason.
  IdentityGuard(const NodeParts& parts, const Persistent& atStart,
                const std::vector<MemberRecord>& table, HistoryCheck::Read read,
                std::function<void()> onStale);

  const std::optional<Reason>& whyStale() const { return whyStale_; }
  // Call it before the member stops as Replaced.
  void yieldId();

  // Each of these may close the node.
  void closeIfStale();
  // After a step with a message of a peer.
  void closeIfContradicted(const Effects& effects);
  // Whether the server may get that message.
  bool admits(const Envelope& envelope);
  // Ignores packets that are about something else.
  template <class Kind>
  void receive([[maybe_unused]] ServerId from, [[maybe_unused]] const Kind& it) {
    if constexpr (requires { identity.receive(from, it); }) {
      closeIf(identity.receive(from, it));
    } else if constexpr (requires { history.receive(from, it); }) {
      history.receive(from, it);
    } else if constexpr (std::same_as<Kind, CommitReport>) {
      if (!commits_.receive(it)) closeAsAheadOf(from);
    }
  }

  void onStep(const Effects& effects) { commits_.onStep(effects); }
  // Sends what a peer must know before that message.
  void beforeSend(const Envelope& envelope) { commits_.onSend(envelope); }

  // These also keep the member file, bound reads, and create the cluster.
  Identity identity;
  HistoryCheck history;
  Bootstrapper bootstrapper;

 private:
  void closeIf(const std::optional<Reason>& why);
  void closeAsAheadOf(ServerId leader) { closeIf(identity.receive(leader, AheadNotice{})); }

  const NodeParts& node_;
  const std::vector<MemberRecord>& table_;
  KnownCommits commits_{node_.server, node_.links, node_.log};
  std::function<void()> onStale_;
  std::optional<Reason> whyStale_ = {};
};

}  // namespace raft::node
