// Leadership transfer (thesis §3.10), by an operator or because of priorities (priority.cpp).
#include "raft/beyond_figure2.h"

namespace raft {

void BeyondFigure2::on(const TransferLeadership& order, Time now, Effects& out) {
  const Leader* leader = as<Leader>();
  if (!leader) {
    out.beyond().transferred = Transferred::NotLeader;
  } else if (order.to == id) {
    out.beyond().transferred = Transferred::ToItself;
  } else if (!configuration.isVoter(order.to)) {
    out.beyond().transferred = Transferred::NotAVoter;
  } else if (!mayBeElected(order.to)) {
    out.beyond().transferred = Transferred::CannotLead;
  } else if (leader->beyond.transfer) {
    out.beyond().transferred = Transferred::AlreadyTransferring;
  } else {
    out.beyond().transferred = Transferred::Begun;
    out.tell(TransferBegun{.to = order.to});
    beginTransfer(order.to, now, out);
  }
}

// 1. The prior leader stops accepting new client requests (thesis §3.10): see on(Propose).
// 2. The prior leader fully updates the target server's log to match its own, using the normal log
//    replication mechanism (thesis §3.10).
void BeyondFigure2::beginTransfer(ServerId to, Time now, Effects& out) {
  Leader& leader = *as<Leader>();
  leader.beyond.transfer = Transfer{.to = to, .deadline = now + settings.electionTimeoutMax};
  sendMissingEntries(to, leader.of(to), out);
  sendTimeoutNow(out);
}

// 3. The prior leader sends a TimeoutNow request to the target server (thesis §3.10), and repeats
//    it with each heartbeat, because it may be lost. It may also arrive late, even after the
//    transfer was aborted. The next leader then has not waited for a lease to end, so this leader
//    uses no lease for the rest of its term.
void BeyondFigure2::sendTimeoutNow(Effects& out) {
  const Leader& leader = *as<Leader>();
  Transfer& transfer = *as<Leader>()->beyond.transfer;
  if (transfer.told || !mayBeElected(transfer.to)) return;
  if (leader.of(transfer.to).matchIndex < log.lastIndex()) return;
  transfer.told = as<Leader>()->beyond.mayBeReplaced = true;
  out.tell(ToldToStand{.to = transfer.to});
  send(transfer.to, TimeoutNow::Request{.term = currentTerm, .leaderId = id}, out);
}

// If leadership transfer does not complete after about an election timeout, the prior leader aborts
// the transfer and resumes accepting client requests (thesis §3.10).
void BeyondFigure2::continueTransfer(Time now, Effects& out) {
  Leader& leader = *as<Leader>();
  if (!leader.beyond.transfer) return;
  const bool mayWin = mayBeElected(leader.beyond.transfer->to);
  if (now < leader.beyond.transfer->deadline && mayWin) {
    leader.beyond.transfer->told = false;
    return sendTimeoutNow(out);
  }
  leader.beyond.yieldNotBefore = now + 10 * settings.electionTimeoutMax;
  leader.beyond.givenUp = leader.beyond.transfer->to;
  out.tell(TransferGivenUp{leader.beyond.transfer->to});
  leader.beyond.transfer.reset();
}

// Requires a leader.
bool BeyondFigure2::mayBeElected(ServerId peer) const {
  return configuration.isVoter(peer) && as<Leader>()->of(peer).beyond.canLead;
}

// This request has the same effect as the target server's election timer firing: the target server
// starts a new election (thesis §3.10). It ignores a request that is not from its current leader,
// because that one is late or forged.
void BeyondFigure2::receive(ServerId from, const TimeoutNow::Request& m, Time now, Effects& out) {
  const Follower* follower = as<Follower>();
  if (!follower || m.term != currentTerm || follower->leaderId != from) {
    return out.tell(Ignored::NotItsLeader);
  }
  out.tell(HeardToStand{.leader = from, .askFirst = m.askFirst});
  if (m.askFirst) return findOutWhetherItCouldWin(now, out);
  noteSetback(now);  // until it has won
  becomeCandidate(now, out, {.leadershipTransfer = true});
}

}  // namespace raft
