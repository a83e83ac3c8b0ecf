// When a node applies its committed entries.
#include "node/limits.h"
#include "node/running/running_node.h"
#include "node/words.h"

namespace raft::node {

// Only for a local read, since the directory may be ahead of a restored cluster. Listeners see each
// commit as the effect of a step, so this one goes with an input that changes nothing.
void RunningNode::restoreCommit(Index stored) {
  if (server_.isLeader() || stored <= server_.commitIndex) return;
  detector_.onCommitRestored();
  const Input nothing = Propose{};
  server_.step(host_.now(), nothing, effects_);
  effects_.tell(CommitAdvanced{.before = server_.commitIndex, .after = stored});
  const Index first = server_.lastApplied + 1;
  effects_.apply = {.first = first, .entries = server_.log.between(first, stored)};
  server_.commitIndex = server_.lastApplied = stored;
  host_.stepped(nothing, effects_, server_);
  dispatchEffects();
}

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
  if (isActive()) storage_.window.feedApplier();
  elections_.liveness.onApplied(began);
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

Applier::Callbacks RunningNode::applierCallbacks() {
  return {.applied = std::bind_front(&RunningNode::onApplied, this),
          .loaded = [this] { onSnapshotLoaded(); },
          .failed = [this](const Error& error) { close(withRemedy(error, settings_.names)); },
          .saveFailed =
              [this](const wal::Error& error) {
                calls_.snapshots.fail(error);
                storage_.onSaveFailed(error);
              }};
}

void RunningNode::onSnapshotLoaded() {
  onTableChanged();
  onVersionInForce(applier_.lastApplied());
  detector_.onSnapshotLoaded();
  clock_.onSet();
  const machine::ReplicatedState::BatchId own = applier_.state().lastBatchOf(server_.id);
  if (isBeyondOwnBatches(own)) return beginSessionAfter(own.incarnation);
  if (own.incarnation == roster_.starts) calls_.proposals.onReplacedBySnapshot(own.sequence);
}

// Whether that batch of this member comes after all that this process has sent.
bool RunningNode::isBeyondOwnBatches(const machine::ReplicatedState::BatchId& batch) const {
  return std::pair(batch.incarnation, batch.sequence) >
         std::pair(roster_.starts, calls_.proposals.lastSequence());
}

// The clock normally gives each start a later session. If the directory is a copy, and the clock
// has gone back or shows the same time, the cluster may know a later batch, and would drop all
// commands of this process. The step is random, since the log may hold further sessions, whose
// replies must not pass for this member's own.
void RunningNode::beginSessionAfter(std::uint64_t incarnation) {
  roster_.starts = incarnation + 1 + random_.below(maxSessionStep);
  calls_.proposals.onNewSession();
}

}  // namespace raft::node
