// When a node applies its committed entries.
#include "node/limits.h"
#include "node/running_node.h"

namespace raft::node {

// An entry may take long, so the peers and the disk first get their work.
void RunningNode::applyCommitted() {
  applier_.setLimit(announcer_.announce());
  if (!applier_.hasWork() || defersApplying()) return applier_.saveIfDue();
  forwardCalls();
  inbox_.proposeQueued();
  links_.flush();
  host_.flush();
  log_.turn(false);
  appliedAt_ = host_.now();
  applier_.turn();
  liveness_.onApplied(appliedAt_);
}

// The leader waits for a follower's log. Unless it has calls, its state can wait a little.
bool RunningNode::defersApplying() const {
  if (server_.isLeader() || !proposals_.empty() || reads_.size() != 0) return false;
  return log_.hasWork() &&
         host_.now() < appliedAt_ + settings_.electionTimeout / applyDeferralDivisor;
}

}  // namespace raft::node
