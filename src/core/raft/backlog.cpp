// Not in the thesis: the entries that a leader keeps for followers that catch up after a snapshot.
//
// A leader may take its next snapshot before the last one has arrived. Without the entries between
// the two, the follower would need one snapshot after another and never catch up. So the leader
// moves these entries from its log to a backlog in memory. It keeps them for each follower to which
// it has sent a snapshot, as long as that follower answers, and up to the setting maxBacklogBytes.
#include <algorithm>

#include "raft/beyond_figure2.h"
#include "raft/evicted.h"

namespace raft {

namespace {

std::uint64_t weightOf(const Entry& entry) { return sizeof(Entry) + commandBytes(entry); }

// Drops the entries up to `unneeded`, and more until the rest is within the limit.
void trim(Backlog& backlog, Index unneeded, std::uint64_t limit) {
  Index base = backlog.log.baseIndex();
  while (base < unneeded || backlog.bytes > limit) backlog.bytes -= weightOf(backlog.log[++base]);
  backlog.log.compactTo(base);
}

}  // namespace

// Called before a leader's log discards the entries up to `discarded`.
void BeyondFigure2::keepBacklog(Index discarded) {
  LeaderExtensions& leader = as<Leader>()->beyond;
  const ServerSet gone = those(leader.catchingUp, [&](ServerId peer) { return isGone(peer); });
  leader.catchingUp = leader.catchingUp - gone;
  // Without the entries after it, an old snapshot is of little use to a follower that returns.
  std::erase_if(leader.transfers, [&](const SnapshotTransfer& transfer) {
    return gone.contains(transfer.to) && transfer.offset == 0;
  });
  const Index oldest = logWith(0).baseIndex();
  Index unneeded = discarded;
  for (const ServerId peer : leader.catchingUp) {
    const Index after = neededAfter(peer);
    if (after >= oldest) unneeded = std::min(unneeded, after);  // otherwise it is too late for it
  }
  if (unneeded == discarded) return leader.backlog.reset();

  if (!leader.backlog) leader.backlog = Backlog{.log = Log(log.baseIndex(), log.baseTerm(), {})};
  const Entries more = log.between(log.baseIndex() + 1, discarded);
  for (const Entry& entry : more) leader.backlog->bytes += weightOf(entry);
  leader.backlog->log.append(more);
  trim(*leader.backlog, unneeded, settings.beyond.maxBacklogBytes);
}

// A follower does not answer while it writes a snapshot, so that may take longer.
bool BeyondFigure2::isGone(ServerId peer) const {
  if (!configuration.contains(peer)) return true;
  const Progress& progress = as<Leader>()->of(peer);
  const Duration patience =
      needsSnapshot(progress) ? settings.beyond.catchUpPatience : settings.electionTimeoutMax;
  return progress.beyond.unanswered > patience / settings.heartbeatInterval;
}

// The last entry that the peer has, or will have with the snapshot that is on its way.
Index BeyondFigure2::neededAfter(ServerId peer) const {
  const Leader& leader = *as<Leader>();
  const auto transfer = std::ranges::find(leader.beyond.transfers, peer, &SnapshotTransfer::to);
  const Index has = leader.of(peer).matchIndex;
  if (transfer == leader.beyond.transfers.end()) return has;
  return std::max(has, transfer->snapshot.lastIncludedIndex);
}

// The backlog, if there is one and the log has discarded that index. Otherwise the log.
const Log& BeyondFigure2::logWith(Index index) const {
  if (index > log.baseIndex()) return log;
  const Leader* leader = as<Leader>();
  return leader && leader->beyond.backlog ? leader->beyond.backlog->log : log;
}

bool BeyondFigure2::needsSnapshot(const Progress& progress) const {
  return progress.nextIndex <= logWith(progress.nextIndex).baseIndex();
}

// As sendEntries(). Requires that the entries are all in the log, or all in the backlog.
void BeyondFigure2::sendFromAnyLog(ServerId to, Index first, Index last, Effects& out) const {
  if (first > log.baseIndex()) return sendEntries(to, first, last, out);
  const Log& backlog = logWith(first);
  AppendEntries::Request request{.term = currentTerm,
                                 .leaderId = id,
                                 .prevLogIndex = first - 1,
                                 .prevLogTerm = backlog.term(first - 1),
                                 .entries = backlog.between(first, last),
                                 .leaderCommit = commitIndex};
  extend(request);
  send(to, std::move(request), out);
}

}  // namespace raft
