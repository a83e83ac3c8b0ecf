#include "node/identity/history_check.h"

#include "raft/drawn_term.h"

namespace raft::node {

// Each connection brings one, so a second connection must not end a finding.
void HistoryCheck::receive(ServerId from, const FirstLogEnd& end) {
  Peer& peer = peers_[from];
  if (peer.end != end) peer = {end};
  links_.send(links_.to(from), HistoryReport{commits_.history().entries()});
}

// The leader of a later term had all commits of this member, and so has each log with its entries.
void HistoryCheck::receive(ServerId from, const HistoryReport& report) {
  Peer& peer = peers_[from];
  const bool lacksCommit = peer.end.term > server_.currentTerm &&
                           commits_.history().contradicts({peer.end.index, peer.end.term});
  peer.hasOtherHistory |= lacksCommit || commits_.contradict(report.commits);
}

// For a leader. Within one history, a number has one leader (Elections::isSecondVote()).
bool HistoryCheck::isAhead(ServerId id) const {
  const auto peer = peers_.find(id);
  if (peer == peers_.end()) return false;
  const Term own = server_.currentTerm;
  const Term last = peer->second.end.term;
  const bool hasRivalsEntry =
      server_.settings.beyond.drawsTerms && last != own && numberOf(last) == numberOf(own);
  return peer->second.hasOtherHistory || last > own || hasRivalsEntry;
}

// The answer of a member with a later term would depose the leader.
bool HistoryCheck::maySend(const Envelope& envelope) const {
  return !server_.isLeader() || (links_.carriesRpcsTo(envelope.to) && !isAhead(envelope.to));
}

// A leader that was merely deposed without its knowledge completes no read. An only voter from an
// earlier copy does, and must not stop a member that has joined since.
void HistoryCheck::tick() {
  if (!server_.isLeader()) return;
  for (const ServerId id : server_.configuration.members()) {
    if (!isAhead(id) || !links_.carriesRpcsTo(id)) continue;
    read_([this, term = server_.currentTerm, link = links_.to(id)](const Result<>& read) {
      if (read && server_.currentTerm == term) links_.send(link, AheadNotice{});
    });
  }
}

ServerSet HistoryCheck::withOtherHistory() const {
  return those(links_.connected(), [this](ServerId id) {
    return peers_.contains(id) && peers_.at(id).hasOtherHistory;
  });
}

bool HistoryCheck::isAnyBeyond(Term number) const {
  const auto isBeyond = [&](ServerId id) {
    return peers_.contains(id) && numberOf(peers_.at(id).end.term) > number;
  };
  return !those(links_.connected() - withOtherHistory(), isBeyond).empty();
}

Index HistoryCheck::lowestReadIndex() const {
  const Index commit = server_.commitIndex;
  return server_.log.term(commit) < server_.currentTerm ? commit + 1 : Index{0};
}

}  // namespace raft::node
