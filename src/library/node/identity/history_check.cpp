#include "node/identity/history_check.h"

namespace raft::node {

void HistoryCheck::receive(ServerId from, const FirstLogEnd& end) {
  Peer& peer = peers_[from];
  peer.end = end;
  if (server_.isLeader()) stopIfProved(from, peer);
}

bool HistoryCheck::hasUnsentEntry(const Peer& peer) const {
  const Term term = server_.currentTerm;
  if (peer.end.term != term) return peer.end.term > term;
  return peer.sentInTerm != term || peer.end.index > peer.sentUpTo;
}

// An only voter from an earlier copy must not stop a member that has joined since.
void HistoryCheck::stopIfProved(ServerId id, const Peer& peer) {
  if (!server_.configuration.contains(id)) return;
  if (hasUnsentEntry(peer) && peer.end.currentTerm == server_.currentTerm)
    links_.send(links_.to(id), AheadNotice{});
}

// The answer of a member with a later term would depose the leader.
bool HistoryCheck::maySend(const Envelope& envelope) {
  if (!server_.isLeader()) return true;
  if (!links_.carriesRpcsTo(envelope.to)) return false;
  Peer& peer = peers_[envelope.to];
  stopIfProved(envelope.to, peer);
  if (hasUnsentEntry(peer)) return false;
  peer.sentInTerm = server_.currentTerm;
  peer.sentUpTo = server_.log.lastIndex();
  return true;
}

// A leader that was merely deposed without its knowledge completes no read.
void HistoryCheck::tick() {
  if (!server_.isLeader()) return;
  for (const auto& [id, peer] : peers_) {
    const Term term = server_.currentTerm;
    if (!hasUnsentEntry(peer) || !links_.carriesRpcsTo(id) || !server_.configuration.contains(id))
      continue;
    read_([this, term, link = links_.to(id)](const Result<>& read) {
      if (read && server_.currentTerm == term) links_.send(link, AheadNotice{});
    });
  }
}

Index HistoryCheck::lowestReadIndex() const {
  const Index commit = server_.commitIndex;
  return server_.log.term(commit) < server_.currentTerm ? commit + 1 : Index{0};
}

}  // namespace raft::node
