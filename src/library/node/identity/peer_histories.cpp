#include "node/identity/peer_histories.h"

#include <algorithm>

#include <xxhash.h>

#include "node/storage/restore_points.h"
#include "raft/evicted.h"

namespace raft::node {

namespace peer_histories {
namespace {

bool hasCommandAt(const Log& log, Index index) {
  return index > log.baseIndex() && index <= log.lastIndex() &&
         log[index].type == EntryType::Command;
}

// Only commands have a time stamp. The result may also be an evicted entry, or no entry of the log.
Index lastCommandUpTo(const Log& log, Index last) {
  Index index = std::min(last, log.lastIndex());
  while (index > log.baseIndex() && !hasCommandAt(log, index) && !isEvicted(log[index]))
    index = index - 1;
  return index;
}

// As the state would have it after that entry. Nothing if the last command is evicted.
std::optional<std::uint64_t> timeUpTo(const Log& log, Index last, Duration stateTime) {
  Index index = lastCommandUpTo(log, last);
  if (index > log.baseIndex() && isEvicted(log[index])) return std::nullopt;
  Duration time = stateTime;
  for (; index > log.baseIndex() && !isEvicted(log[index]); index = index - 1)
    time = std::max(time, timeOfEntry(log[index]));
  return static_cast<std::uint64_t>(time.count());
}

std::uint64_t hashOfCommand(const Entry& entry) {
  const std::string_view bytes = entry.command.bytes();
  return XXH3_64bits(bytes.data(), bytes.size());
}

}  // namespace
}  // namespace peer_histories

PeerHistories::PeerHistories(const Server& server, Links& links, const KnownCommits& commits,
                             const Log& atStart, Duration stateTime, Duration wallTime)
    : server_(server),
      links_(links),
      commits_(commits),
      lastTime_(peer_histories::timeUpTo(atStart, atStart.lastIndex(), stateTime)),
      commitTime_(peer_histories::timeUpTo(atStart, commits.history().last().index, stateTime)) {
  // A time that is ahead may have been set back since.
  if (commitTime_ > static_cast<std::uint64_t>(wallTime.count())) commitTime_.reset();
}

// Each connection brings one, so a second connection must not end a finding.
void PeerHistories::receive(ServerId from, const FirstLogEnd& end) {
  Peer& peer = peers_[from];
  if (peer.end != end) peer = {end};
  links_.send(links_.to(from), HistoryReport{commits_.history().entries(), lastTime_});
  sendHash(from, peer);
}

// The leader of a later term had all commits of this member, and so has each log with its entries.
// So has a log that ends in the same term as this member's, and no sooner (§5.3). Their time is
// therefore no earlier, unless that was set back.
void PeerHistories::receive(ServerId from, const HistoryReport& report) {
  Peer& peer = peers_[from];
  const bool endsEarlier = report.lastTime && report.lastTime < commitTime_;
  const bool mustHaveCommits =
      peer.end.term > server_.currentTerm ||
      (peer.end.term == server_.log.lastTerm() && peer.end.index >= server_.log.lastIndex());
  const bool lacksCommit =
      mustHaveCommits &&
      (endsEarlier || commits_.history().contradicts({peer.end.index, peer.end.term}));
  peer.hasOtherHistory |= lacksCommit || commits_.contradict(report.commits);
}

// Entries with the same index and term are equal (§5.3), unless that term has had two leaders.
bool PeerHistories::receive(ServerId from, const EntryHash& theirs) {
  const Log& log = server_.log;
  const auto [index, term] = theirs.entry;
  const bool isComparable = index > log.baseIndex() && index <= log.lastIndex() &&
                            log.term(index) == term && !isEvicted(log[index]);
  if (!isComparable || peer_histories::hashOfCommand(log[index]) == theirs.hash) return true;
  peers_[from].hasOtherHistory = true;
  return theirs.leadersTerm < server_.currentTerm;
}

void PeerHistories::onSend(const Envelope& envelope) {
  if (!leads(envelope.to)) return;
  Peer& peer = peers_[envelope.to];
  if (peer.hashedInTerm != server_.currentTerm) sendHash(envelope.to, peer);
}

// An only voter from an earlier copy must not stop a member that has joined since.
bool PeerHistories::leads(ServerId id) const {
  return server_.isLeader() && server_.configuration.contains(id);
}

void PeerHistories::sendHash(ServerId id, Peer& peer) {
  const Term leadersTerm = leads(id) ? server_.currentTerm : Term{0};
  peer.hashedInTerm = leadersTerm;
  const Log& log = server_.log;
  const Index index = peer_histories::lastCommandUpTo(log, peer.end.index);
  if (!peer_histories::hasCommandAt(log, index)) return;
  const std::uint64_t hash = peer_histories::hashOfCommand(log[index]);
  links_.send(links_.to(id), EntryHash{{index, log.term(index)}, hash, leadersTerm});
}

ServerSet PeerHistories::withOtherHistory() const {
  return those(links_.connected(), [this](ServerId id) {
    return peers_.contains(id) && peers_.at(id).hasOtherHistory;
  });
}

bool PeerHistories::isAnyBeyond(Term term) const {
  const auto isBeyond = [&](ServerId id) {
    return peers_.contains(id) && peers_.at(id).end.term > term;
  };
  return !those(links_.connected() - withOtherHistory(), isBeyond).empty();
}

}  // namespace raft::node
