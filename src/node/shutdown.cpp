// The end of a member: when it is asked to stop, or cannot continue.
#include "node/limits.h"
#include "node/running_node.h"

namespace raft::node {

void RunningNode::stop() {
  if (phase_ != Phase::Running) return;
  phase_ = Phase::Stopping;
  stopAt_ = host_.now() + timeoutsToStop * (settings_.electionTimeout + log_.syncTime());
}

void RunningNode::closeIfExcluded() {
  const MachineVersion known = links_.ownVersions().known;
  if (roster_.self.state == MemberRecord::State::Removed) {
    close({Error::Code::Removed, words("Member ", server_.id, " was removed from its cluster.")});
  } else if (bootstrapper_.isRestoreDue()) {
    close({Error::Code::RestoreDue, "All members are empty, so it restores the backup now."});
  } else if (bootstrapper_.mustYieldId()) {
    yieldId();
  } else if (server_.id == ServerId{0} && links_.versionToJoin() > known) {
    close({Error::Code::NeedsUpgrade, needsVersion("The cluster", links_.versionToJoin(), known)});
  }
}

// A founder that is alone needs nobody's vote, so its folder must not start again.
void RunningNode::yieldId() {
  const bool isAlone = hasAlwaysBeenAlone(roster_);
  if (isAlone) {
    roster_.self.state = roster_.members.front().state = MemberRecord::State::Removed;
    saveRosterIfChanged();
  }
  close({Error::Code::Replaced,
         words("This member has ",
               isAlone ? "bootstrapped its cluster a second time" : "an empty log", ", and ",
               links_.rejectionReason(), ". ",
               (isAlone ? howToResolveSecondFounding : howToReplace)(settings_.names))});
}

// A stopping leader transfers its leadership, or the cluster would have none for an election
// timeout (thesis §3.10). It stays until it hears of its successor, which may need its vote.
void RunningNode::continueShutdown() {
  const bool hasCalls = calls_.hasClients();
  const bool hasSuccessor = server_.isLeader() && inbox_.successor();
  const bool awaitsLeader = reporter_.awaitsSuccessor();
  if (hasSuccessor) inbox_.transferLeadership(0);
  const bool isDone = !hasSuccessor && !awaitsLeader && !(hasCalls && forwarder_.route().exists());
  if (isDone || host_.now() >= stopAt_) close({Error::Code::Stopped});
}

void RunningNode::closeIfStale() {
  if (const auto why = identity_.checkOnlyVoter(table_, applier_.lastApplied())) close(*why);
}

// After a step with a message of a peer.
void RunningNode::closeIfContradicted() {
  const std::optional<ServerId> stranger = effects_.more->stranger;
  if (stranger && stranger == server_.leader() && isActive()) closeAsAheadOf(*stranger);
}

void RunningNode::closeAsAheadOf(ServerId leader) {
  if (const std::optional<Reason> why = identity_.receive(leader, AheadNotice{})) close(*why);
}

// `why` has no text after stop(). A diverged state is not saved: the right program may get the
// right one from the log.
void RunningNode::close(const Reason& why) {
  if (!isActive()) return;
  const bool saves = why.code == Error::Code::Stopped &&
                     (log_.problem().empty() || log_.unreadable()) && !detector_.hasDiverged();
  phase_ = saves ? Phase::Saving : Phase::Closing;
  if (saves && !applier_.keepsState()) applier_.requestSnapshot(applier_.lastCommands());
  reporter_.onStopped(why);
  calls_.expire(Time::max(), reporter_.whyStopped());
}

// Each step waits for a job, whose end brings the next turn. A failure only leaves more to replay.
// A fetched snapshot includes all that was applied, so the member need neither load nor save then.
void RunningNode::continueSaving() {
  applier_.saveIfDue();
  if (applier_.isSnapshotRequested() && !applier_.awaitsLoad()) return;
  if (mayCompact() && applier_.lastSaved() > server_.log.baseIndex())
    step(Compact{applier_.lastSaved()});
  if (log_.problem().empty() && log_.durableSnapshot() < applier_.lastSaved()) return;
  removeOldFiles(0);
  if (!compactor_.isRemoving() && !window_.isRemoving()) phase_ = Phase::Closing;
}

}  // namespace raft::node
