// Decides when this member stands for an election, which messages of one reach its server, and to
// whom it hands over the lead.
#pragma once
#include <functional>
#include <optional>

#include "node/elections/crash_detector.h"
#include "node/elections/election_timing.h"
#include "node/elections/handover.h"
#include "node/elections/health.h"
#include "node/elections/lease.h"
#include "node/elections/liveness.h"
#include "node/elections/tie_breaker.h"
#include "node/identity/identity_guard.h"
#include "node/state/divergence.h"

namespace raft::node {

class Elections {
 public:
  using Step = std::function<const Effects&(const Input&)>;

  Elections(const NodeParts& node, const IdentityGuard& identity,
            const DivergenceDetector& detector, const ClusterHealth& health);

  void onRefused(LinkId link) { crashes_.onRefused(link); }
  // Call both in each turn of an admitted member. They give the server its timeouts.
  void actOnCrashes(Time now);
  void standIfDue(Time now);
  void tick(Time now, Duration syncTime);
  Time deadline() const { return std::min(timerDueAt(), crashes_.deadline()); }

  bool maySend(const Envelope& envelope) const;
  bool mayReceive(const Envelope& envelope) const;
  // Gives the server a message that it may receive, unless this member stands back. A TimeoutNow
  // may first wait for a test of the disk.
  void deliver(Envelope envelope);
  void describe(Status& status) const;

  // These also serve reads, carry messages, and measure links.
  Lease lease;
  Liveness liveness;
  ElectionTiming timing;
  Handover handover;

 private:
  Time timerDueAt() const;
  Term boundTerm() const;
  bool isSecondVote(const Message& message) const;
  void onTimeoutNow(Envelope envelope);
  void forgetLeaderIfItStands(const Envelope& envelope);

  Host& host_;
  const Settings& settings_;
  const Server& server_;
  const IdentityGuard& identity_;
  const DivergenceDetector& detector_;
  const ClusterHealth& health_;
  LogQueue& log_;
  Step step_;
  std::optional<Envelope> heldTimeoutNow_ = {};  // during the test of the disk
  Time heldUntil_ = {};                          // by then, its leader has given up
  Term boundTerm_ = 0;
  CrashDetector crashes_;
  TieBreaker ties_{host_, server_};
  Time hadLeaderAt_ = host_.now();  // the start time, until there is a leader
};

}  // namespace raft::node
