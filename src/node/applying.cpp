// When a node applies its committed entries.
#include "node/limits.h"
#include "node/running_node.h"

namespace raft::node {

// An entry may take long, so the peers and the disk first get their work.
void RunningNode::applyCommitted() {
  applier_.setLimit(announcer_.announce());
  applier_.setDurable(server_.durableIndex, log_.durableSnapshot());
  if (host_.now() < applyingDueAt()) return applier_.saveIfDue();
  forwardCalls();
  inbox_.proposeQueued();
  links_.flush();
  host_.flush();
  log_.turn(false);
  const Time began = host_.now();
  applier_.turn();
  if (isActive()) window_.feedApplier();
  liveness_.onApplied(began);
  // A member that has fallen behind does not pause, or it would never catch up.
  const Duration pause = settings_.electionTimeout / applyDeferralDivisor;
  applyBy_ = applier_.hasWork() ? began : began + pause;
}

// The leader waits for a follower's log. Unless the follower has calls, its state can wait a
// little.
Time RunningNode::applyingDueAt() const {
  if (!applier_.hasWork()) return Time::max();
  const bool isAwaited = server_.isLeader() || calls_.hasClients();
  return isAwaited || !log_.hasWork() ? Time{} : applyBy_;
}

}  // namespace raft::node
