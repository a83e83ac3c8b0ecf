// The end of a member: when it is asked to stop, or cannot continue.
#include "node/limits.h"
#include "node/running/running_node.h"
#include "raft/quorum.h"

namespace raft::node {

void RunningNode::stop() {
  if (phase_ != Phase::Running) return;
  phase_ = Phase::Stopping;
  elections_.handover.onStopping();
  stopAt_ = host_.now() + timeoutsToStop * (settings_.electionTimeout + log_.syncTime());
}

// A stopping leader transfers its leadership, or the cluster would have none for an election
// timeout (thesis §3.10). It stays until it hears of its successor, which may need its vote.
// A candidate stays for its election, since the others may have given it their votes. Any member
// stays for its clients' calls while a leader exists or can be elected.
void RunningNode::continueShutdown() {
  const bool hasCalls = calls_.hasClients();
  const bool hasSuccessor = server_.isLeader() && elections_.handover.successor();
  const bool awaitsLeader = reporter_.awaitsSuccessor() || server_.is<Candidate>();
  if (hasSuccessor && !elections_.handover.awaitsBetterSuccessor()) inbox_.transferLeadership(0);
  const ServerSet ownVote =
      server_.configuration.isVoter(server_.id) ? ServerSet{server_.id} : ServerSet();
  const bool mayHaveLeader = forwarder_.route().exists() ||
                             isMajority(links_.answering() | ownVote, server_.configuration);
  const bool isDone = !hasSuccessor && !awaitsLeader && !(hasCalls && mayHaveLeader);
  if (isDone || host_.now() >= stopAt_) close({Error::Code::Stopped});
}

void RunningNode::closeIfUnfit() {
  const std::optional<Reason> why = reasonFor(Standing::Stops, findings());
  if (!why) return;
  if (why->code == Error::Code::Replaced) guard_.yieldId();
  close(*why);
}

// `why` has no text after stop(). A diverged state is not saved: the right program may get the
// right one from the log.
void RunningNode::close(const Reason& why) {
  if (!isActive()) return;
  const bool saves = why.code == Error::Code::Stopped &&
                     (log_.problem().empty() || log_.unreadable()) && !detector_.hasDiverged() &&
                     !detector_.isSplit();
  phase_ = saves ? Phase::Saving : Phase::Closing;
  if (saves && !applier_.keepsState()) applier_.requestSnapshot(applier_.lastCommands());
  applier_.onClosing();
  reporter_.onStopped(why);
  calls_.expire(Time::max(), reporter_.whyStopped());
}

}  // namespace raft::node
