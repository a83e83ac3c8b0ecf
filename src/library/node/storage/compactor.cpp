#include "node/storage/compactor.h"

#include <algorithm>
#include <utility>

#include "node/limits.h"
#include "raft/evicted.h"

namespace raft::node {

// The state may shrink while a follower still fetches a large snapshot.
void Compactor::noteSnapshot(Index saved, std::uint64_t bytes) {
  const Leader* leader = server_.as<Leader>();
  const bool hasOlder =
      leader && (saved > server_.log.baseIndex() ||
                 (leader->beyond.backlog && leader->beyond.backlog->bytes > tail_.bytes));
  snapshotBytes_ = bytes;
  largestSnapshotBytes_ = hasOlder ? std::max(largestSnapshotBytes_, bytes) : bytes;
}

std::uint64_t Compactor::maxBacklogBytes(bool isOnDisk) const {
  const std::uint64_t usual = (backlogPerSnapshotAfterByte * settings_.snapshotAfterBytes) +
                              (backlogPerSnapshotByte * largestSnapshotBytes_);
  const Log& log = kept().log;
  const bool hasManyEntries = log.lastIndex() > log.baseIndex() + manyEntries;
  if (hasManyEntries || !isOnDisk) return usual;
  return std::max(usual, host_.budgets().backlogBytes);
}

// After lendTail(), a leader's backlog includes the tail.
const Backlog& Compactor::kept() const {
  const Leader* leader = server_.as<Leader>();
  return leader && leader->beyond.backlog ? *leader->beyond.backlog : tail_;
}

Index Compactor::firstEvicted() const {
  const Log& log = kept().log;
  for (Index index = log.baseIndex() + 1; index <= log.lastIndex(); ++index) {
    if (isEvicted(log[index])) return index;
  }
  return 0;
}

void Compactor::dropIfEvictedUpTo(Index last) {
  const Index first = firstEvicted();
  if (first == Index{0} || first > last) return;
  tail_ = {};
  if (Leader* leader = server_.as<Leader>()) leader->beyond.backlog.reset();
}

bool Compactor::isAnyBehind(const ServerSet& followers) const {
  const Leader* leader = server_.as<Leader>();
  const auto isBehind = [&](ServerId peer) {
    return leader->of(peer).matchIndex < server_.log.baseIndex();
  };
  return leader && !those(followers & server_.configuration.members(), isBehind).empty();
}

void Compactor::giveUpAbsent(const ServerSet& connected) {
  Leader* leader = server_.as<Leader>();
  if (!leader || kept().bytes <= tail_.bytes || host_.now() < patientUntil_) return;
  std::vector<SnapshotTransfer>& transfers = leader->beyond.transfers;
  const ServerSet absent =
      (leader->beyond.catchingUp & server_.configuration.members()) - connected;
  const ServerSet lost = those(absent, [&](ServerId peer) {
    return std::ranges::contains(transfers, peer, &SnapshotTransfer::to) ||
           std::cmp_greater(leader->of(peer).beyond.unanswered,
                            timeoutsToCatchUp * heartbeatsPerTimeout);
  });
  leader->beyond.catchingUp = leader->beyond.catchingUp - lost;
  std::erase_if(transfers, [&](const SnapshotTransfer& it) { return lost.contains(it.to); });
}

void Compactor::dropUnusedBacklog(const ServerSet& connected) {
  Leader* leader = server_.as<Leader>();
  if (!leader || kept().bytes <= tail_.bytes || isAnyBehind(connected | leader->beyond.catchingUp))
    return;
  leader->beyond.backlog.reset();
  lendTail();
}

void Compactor::onBlockRequest() {
  patientUntil_ = host_.now() + timeoutsOfPausedFetch * settings_.electionTimeout;
}

Duration Compactor::patience() const {
  const int timeouts = host_.now() < patientUntil_ ? timeoutsOfPausedFetch : timeoutsToCatchUp;
  return timeouts * settings_.electionTimeout;
}

// At a compaction, the server drops the backlog of a follower that has been silent for two election
// timeouts, although it may only be busy for a moment.
bool Compactor::shouldWaitFor(const Leader& leader, ServerId follower, Index saved) const {
  const Progress& progress = leader.of(follower);
  if (progress.matchIndex >= saved) return false;
  if (progress.matchIndex >= server_.log.baseIndex()) return true;
  return leader.beyond.catchingUp.contains(follower) &&
         std::cmp_greater(progress.beyond.unanswered, heartbeatsPerTimeout);
}

bool Compactor::shouldCompact(Index saved, const ServerSet& connected, bool hasSpareRoom) {
  if (saved <= server_.log.baseIndex()) return false;
  if (const Leader* leader = server_.as<Leader>()) {
    const auto isBehind = [&](ServerId peer) { return shouldWaitFor(*leader, peer, saved); };
    const Time now = host_.now();
    compactAt_ = std::min(compactAt_, now + timeoutsUntilCompaction * settings_.electionTimeout);
    ServerSet followers = server_.configuration.members() & connected;
    // A learner gets only spare room, and those that catch up have the backlog.
    if (!hasSpareRoom)
      followers = (followers & server_.configuration.allVoters()) - leader->beyond.catchingUp;
    if (now < compactAt_ && !those(followers, isBehind).empty()) return false;
  }
  compactAt_ = Time::max();
  keepTail(saved);
  return true;
}

// Without the first entry, so that a new member gets the snapshot.
void Compactor::keepTail(Index saved) {
  const Log& log = server_.log;
  const std::uint64_t limit = std::min(snapshotBytes_, settings_.snapshotAfterBytes) / tailDivisor;
  if (tail_.log.lastIndex() != log.baseIndex())
    tail_.log = Log(log.baseIndex(), log.baseTerm(), {});
  const auto logWith = [&](Index index) -> const Log& {
    return index > log.baseIndex() ? log : tail_.log;
  };
  Backlog kept;
  Index base = saved;
  for (; base > std::max(tail_.log.baseIndex(), Index{1}); base = base - 1) {
    const std::uint64_t bytes = sizeof(Entry) + commandBytes(logWith(base)[base]);
    if (kept.bytes + bytes > limit) break;
    kept.bytes += bytes;
  }
  kept.log = Log(base, logWith(base).term(base), {});
  for (Index index = base + 1; index <= saved; ++index) kept.log.append(logWith(index)[index]);
  tail_ = std::move(kept);
}

void Compactor::lendTail() {
  if (tail_.bytes == 0) return;
  if (tail_.log.lastIndex() != server_.log.baseIndex()) tail_ = {};  // a snapshot was fetched
  Leader* leader = server_.as<Leader>();
  if (!leader || tail_.bytes == 0) return;
  Rare<Backlog>& backlog = leader->beyond.backlog;
  if (!backlog || backlog->log.baseIndex() > tail_.log.baseIndex()) backlog = Backlog(tail_);
}

const Snapshot& Compactor::offerTo(ServerId follower, Index entry) {
  Offer& offer = offers_[follower];
  if (offer.snapshot.lastIncludedIndex < entry) offer.snapshot = server_.snapshot;
  offer.until = host_.now() + timeoutsToCatchUp * settings_.electionTimeout;
  return offer.snapshot;
}

void Compactor::forgetOffersOf(Index snapshot) {
  std::erase_if(offers_,
                [&](const auto& it) { return it.second.snapshot.lastIncludedIndex == snapshot; });
}

std::vector<Index> Compactor::snapshotsBeingSent() const {
  std::vector<Index> sent;
  if (const Leader* leader = server_.as<Leader>()) {
    for (const SnapshotTransfer& transfer : leader->beyond.transfers)
      sent.push_back(transfer.snapshot.lastIncludedIndex);
  }
  for (const auto& [follower, offer] : offers_) sent.push_back(offer.snapshot.lastIncludedIndex);
  return sent;
}

bool Compactor::isBeingSent(Index snapshot) const {
  return std::ranges::count(snapshotsBeingSent(), snapshot) != 0;
}

void Compactor::expireOffers() {
  std::erase_if(offers_, [&](const auto& it) { return host_.now() > it.second.until; });
}

}  // namespace raft::node
