// Replaces an evicted entry that cannot be read back by a snapshot: the member's own if it has
// applied that entry, or else the leader's.
#include "node/storage/storage.h"
#include "node/words.h"
#include "raft/quorum.h"

namespace raft::node {

bool Storage::lacksEntry() const {
  const std::optional<LogQueue::Unreadable>& lost = log_.unreadable();
  return lost && lost->index > applier_.lastAdded() && lost->lasts();
}

void Storage::watchUnreadable() {
  const std::optional<LogQueue::Unreadable> lost = log_.unreadable();
  if (!lacksEntry()) ticksWithoutHelp_ = 0;
  if (!lost) return;
  compactor_.dropIfEvictedUpTo(lost->index);
  if (lost->index <= log_.durableSnapshot()) {
    if (log_.isReadAtStart(lost->index)) log_.repair(lost->error);
    return log_.onReadable(lost->index);
  }
  if (lacksEntry() && server_.isLeader()) callbacks_.handOver(lost->index);
  const bool awaitsHelp = lacksEntry() && !server_.isLeader() && askForSnapshot(lost->index);
  // A wait only pauses the count: two members that lack the entry hand the lead to each other.
  if (!awaitsHelp) ++ticksWithoutHelp_;
  if (!applier_.isMachineAvailable() || !applier_.saveProblem().empty()) return;
  const bool isStuck = lost->index > applier_.lastApplied();
  if (isStuck && applier_.hasWork()) return;
  applier_.requestSnapshot(std::min(lost->index, applier_.lastApplied()));
  // If nobody can help, it has saved what it has, and stops as a start on that log would.
  const bool isHelpless =
      !awaitsHelp && ticksWithoutHelp_ / heartbeatsPerTimeout >= timeoutsToReadEntry &&
      lost->lastAt - lost->firstAt > timeoutsToReadEntry * settings_.electionTimeout;
  if (isStuck && isHelpless && lost->error.isDamage() && !applier_.isSnapshotRequested()) {
    node_.close(
        withRemedy({.message = lost->error.message, .code = codeOf(lost->error)}, settings_.names));
  }
}

// Returns whether help may come.
bool Storage::askForSnapshot(Index entry) {
  const ServerId leader = server_.leader().value_or(0);
  if (const LinkId link = links_.to(leader); link != 0) {
    links_.send(link, SnapshotRequest{server_.currentTerm, entry});
  } else if (!log_.problem().empty()) {
    // A member that cannot write cannot vote, so the others must elect a leader without it.
    const Configuration& members = server_.configuration;
    if (!isMajority(members.allVoters() - ServerSet{server_.id}, members)) return false;
  }
  return true;
}

// The core offers no snapshot to a follower that has acknowledged its entries.
void Storage::onSnapshotRequest(ServerId from, Index index) {
  if (server_.log.baseIndex() < index) {
    if (index <= applier_.lastApplied() && applier_.saveProblem().empty())
      applier_.requestSnapshot(index);
    return;
  }
  if (std::ranges::count(server_.as<Leader>()->beyond.transfers, from, &SnapshotTransfer::to) != 0)
    return;
  const Snapshot& offer = compactor_.offerTo(from, index);
  callbacks_.send({server_.id, from,
                   InstallSnapshot::Request{.term = server_.currentTerm,
                                            .leaderId = server_.id,
                                            .lastIncludedIndex = offer.lastIncludedIndex,
                                            .lastIncludedTerm = offer.lastIncludedTerm,
                                            .configuration = offer.configuration,
                                            .done = true}});
}

// The core installs only a snapshot that its log lacks. Any other is a compaction to it.
void Storage::onFetched(const Envelope& install) {
  if (!node_.isActive()) return;
  const Index index = std::get<InstallSnapshot::Request>(install.message).lastIncludedIndex;
  const bool hadEntries = server_.log.lastIndex() != Index{0};
  if (node_.step(install).more->restore && hadEntries)
    retention_.onLoss({HistoryLoss::Cause::Fetch, index});
  if (!wantsSnapshot(index) || index > server_.commitIndex) return;
  applier_.restore(index, server_.log.term(index));
  callbacks_.willLoad(index);
  retention_.onLoss({HistoryLoss::Cause::Damage, index});
  node_.step(Compact{index});
}

}  // namespace raft::node
