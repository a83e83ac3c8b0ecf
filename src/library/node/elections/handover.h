// Decides when a leader hands over by itself, and to whom.
//
// The core's priorities (raft/priority.cpp) see only logs. A good successor must also be healthy,
// have applied its log, and be near, so each member tells the others of its Candidacy.
#pragma once
#include <map>
#include <optional>

#include "node/elections/election_timing.h"
#include "node/elections/health.h"
#include "node/storage/parts.h"

namespace raft::node {

class Handover {
 public:
  enum class Initiator : std::uint8_t { Leader, Operator };

  Handover(const NodeParts& node, const ClusterHealth& health, const ElectionTiming& timing)
      : node_(node), server_(node.server), health_(health), timing_(timing) {}

  void tick(Time now);
  void onStopping();
  void receive(LinkId link, ServerId from, const Candidacy& candidacy);
  void receive(LinkId link, ServerId from, const TransferNotice& notice);
  void onApplied(ServerId peer, Index lastApplied) { peers_[peer].lastApplied = lastApplied; }
  // A transfer blocks all commands, so one to a member that has gone ends at the next heartbeat.
  void abandonLostTransfer(Time now);
  void describe(Status& status) const;

  // The other functions require a leader.

  // The voter that should lead next: a healthy one, or else one that is merely full.
  std::optional<ServerId> successor() const;
  // The same for a leader that cannot read that entry, since only a leader sends snapshots.
  std::optional<ServerId> successorWith(Index entry) const;
  // Whether a stopping leader should wait a moment, because a better successor is catching up.
  bool awaitsBetterSuccessor() const;
  // The voter that should get the lead now: this member is unhealthy, leaves, or is not preferred.
  std::optional<ServerId> takeDueSuccessor(Time now);
  // Call it before each transfer.
  void announce(ServerId to, Initiator initiator);

 private:
  struct Peer {
    Candidacy candidacy = {};
    LinkId heardOn = 0;
    Index lastApplied = 0;
    LinkId toldOn = 0;
    // A member in a crash loop forgets its troubles, so the others count its chances.
    int attempts = 0;
    Time retryAt = {};
  };

  Candidacy candidacyOf(ServerId member) const;
  void tell(const Candidacy& own);
  std::uint32_t overruledPriority() const;
  ServerSet candidates() const;
  bool isLeaving(ServerId member) const;
  bool isReady(ServerId voter) const;
  ServerSet withQuickDisks(const ServerSet& voters) const;
  ServerSet bestPlaced(const ServerSet& voters) const;
  std::optional<ServerId> bestOf(const ServerSet& voters) const;
  std::optional<ServerId> takePreferred(Time now);

  const NodeParts& node_;
  const Server& server_;
  const ClusterHealth& health_;
  const ElectionTiming& timing_;
  std::map<ServerId, Peer> peers_ = {};
  Candidacy own_ = {.priority = node_.settings.priority};
  TransferNotice notice_ = {};
  Time unfitAt_ = node_.host.now();
  Time stoppingSince_ = {};
  ServerId yieldedTo_ = 0;
  Time yieldNotBefore_ = {};
  // Reports take time, so a peer has caught up if it has the commits of an election timeout ago.
  Index settledCommit_ = 0;
  Index sampledCommit_ = 0;
  Time sampleAt_ = {};
};

}  // namespace raft::node
