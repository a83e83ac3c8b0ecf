// Decides whether this member may go on: it must not be removed, replaced, a stale or second copy,
// or ahead of its cluster.
#pragma once
#include <functional>
#include <vector>

#include "node/identity/bootstrapper.h"
#include "node/identity/history_check.h"
#include "node/identity/identity.h"
#include "node/identity/known_commits.h"
#include "node/identity/peer_histories.h"
#include "node/storage/parts.h"

namespace raft::node {

class IdentityGuard {
 public:
  // `table` is the replicated one. `read` confirms the leader without a lease.
  IdentityGuard(const NodeParts& parts, const Persistent& atStart,
                const std::vector<MemberRecord>& table, HistoryCheck::Read read);

  // Each of these may close the node.
  void closeIfExcluded();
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
    } else if constexpr (std::same_as<Kind, FirstLogEnd>) {
      peers_.receive(from, it);
      history.receive(from, it);
    } else if constexpr (std::same_as<Kind, HistoryReport>) {
      peers_.receive(from, it);
    } else if constexpr (std::same_as<Kind, EntryHash>) {
      if (!peers_.receive(from, it)) closeAsAheadOf(from);
    } else if constexpr (std::same_as<Kind, CommitReport>) {
      if (!commits_.receive(it)) closeAsAheadOf(from);
    }
  }

  void onStep(const Effects& effects) { commits_.onStep(effects); }
  // Sends what a peer must know before that message.
  void beforeSend(const Envelope& envelope);

  // These also keep the member file, bound reads, and create the cluster.
  Identity identity;
  HistoryCheck history;
  Bootstrapper bootstrapper;

 private:
  void closeIf(const std::optional<Reason>& why) const;
  void closeAsAheadOf(ServerId leader) { closeIf(identity.receive(leader, AheadNotice{})); }
  void yieldId();

  const NodeParts& node_;
  const std::vector<MemberRecord>& table_;
  KnownCommits commits_{node_.server, node_.links, node_.log};
  PeerHistories peers_;
};

}  // namespace raft::node
