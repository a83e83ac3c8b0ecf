#include "node/identity/history_check.h"

#include <algorithm>

#include <xxhash.h>

#include "raft/evicted.h"

namespace raft::node {

void HistoryCheck::receive(ServerId from, const FirstLogEnd& end) {
  Peer& peer = peers_[from];
  peer.end = end;
  // An uncommitted entry of a term that this member has reached may rightly have been replaced.
  peer.isRival |= end.term > server_.currentTerm && commits_.contradict({{end.index, end.term}});
  sendEntryHash(from, peer);
  if (server_.isLeader()) stopIfProved(from, peer);
}

void HistoryCheck::receive(ServerId from, const CommitTerms& terms) {
  peers_[from].isRival = commits_.contradict(terms.entries);
}

// Entries with the same index and term are equal (§5.3), unless that term has had two leaders.
bool HistoryCheck::receive(ServerId from, const EntryHash& theirs) {
  const std::optional<std::uint64_t> own = hashOfCommand(theirs.entry.index);
  if (!own || *own == theirs.hash || server_.log.term(theirs.entry.index) != theirs.entry.term)
    return true;
  peers_[from].isRival = true;
  return theirs.leadersTerm < server_.currentTerm;
}

bool HistoryCheck::isRival(ServerId id) const {
  const auto peer = peers_.find(id);
  return peer != peers_.end() && peer->second.isRival;
}

std::optional<std::uint64_t> HistoryCheck::hashOfCommand(Index index) const {
  const Log& log = server_.log;
  if (index <= log.baseIndex() || index > log.lastIndex() || log[index].type != EntryType::Command)
    return std::nullopt;
  const std::string_view bytes = log[index].command.bytes();
  return XXH3_64bits(bytes.data(), bytes.size());
}

// Only a command has a time stamp, which makes it differ from that of another leader.
void HistoryCheck::sendEntryHash(ServerId id, const Peer& peer) {
  if (!links_.speaks(id, rivalsProtocol)) return;
  const Log& log = server_.log;
  const Term leadersTerm = server_.isLeader() ? server_.currentTerm : Term{0};
  for (Index index = std::min(peer.end.index, log.lastIndex());
       index > log.baseIndex() && !isEvicted(log[index]); index = index - 1) {
    if (const std::optional<std::uint64_t> hash = hashOfCommand(index))
      return links_.send(links_.to(id), EntryHash{{index, log.term(index)}, *hash, leadersTerm});
  }
}

bool HistoryCheck::hasUnsentEntry(const Peer& peer) const {
  const Term term = server_.currentTerm;
  if (peer.end.term != term) return peer.end.term > term;
  return peer.sentInTerm != term || peer.end.index > peer.sentUpTo;
}

void HistoryCheck::stopIfProved(ServerId id, const Peer& peer) {
  if (hasUnsentEntry(peer) && peer.end.currentTerm == server_.currentTerm)
    links_.send(links_.to(id), AheadNotice{});
}

// The answer of a member with a later term would depose the leader.
bool HistoryCheck::maySend(const Envelope& envelope) {
  if (!server_.isLeader()) return true;
  if (!links_.carriesRpcsTo(envelope.to)) return false;
  Peer& peer = peers_[envelope.to];
  if (!links_.speaks(envelope.to, historyProtocol)) peer.end = {};
  stopIfProved(envelope.to, peer);
  if (hasUnsentEntry(peer)) return false;
  if (peer.sentInTerm != server_.currentTerm) sendEntryHash(envelope.to, peer);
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
