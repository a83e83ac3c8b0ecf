// Beyond Figure 2: reads without a log entry, by ReadIndex or by a lease (thesis §6.4).
//
// The host answers a read from the leader's state machine, once that has applied all entries that
// were committed when the read arrived. First the leader must know that it still led at that time,
// so that no other leader can have committed more. A majority confirms this by answering heartbeats
// that the leader sent after the read arrived. A lease replaces these answers.
#include <algorithm>
#include <utility>

#include "raft/beyond_figure2.h"
#include "raft/quorum.h"

namespace raft {

void BeyondFigure2::on(const Read&, Time now, Effects& out) {
  if (!is<Leader>()) {
    out.beyond().read = NotLeader{.leaderId = leader()};
    return;
  }
  ++lastRead;
  busy = true;
  out.beyond().read = ReadAccepted{.id = lastRead};
  if (holdsLease(now) && knowsWhatIsCommitted()) endReads(lastRead, 0, out);
}

// The Leader Completeness Property guarantees that a leader has all committed entries, but at the
// start of its term, it may not know which those are. [thesis §6.4]
bool BeyondFigure2::knowsWhatIsCommitted() const { return log.term(commitIndex) == currentTerm; }

// Called after each step. Completes the reads that can be answered, or that are lost.
void BeyondFigure2::goOnWithReads(Effects& out) {
  Leader* leader = as<Leader>();
  if (!leader) {
    if (readsEnded == lastRead) return;
    out.tell(ReadsLost{.first = readsEnded + 1, .last = lastRead});
    out.beyond().readsLost = readsEnded = lastRead;
    return;
  }
  Reads& reads = leader->beyond.reads;
  if (reads.leaseRound != Round{0} && isConfirmed(reads.leaseRound)) {
    out.tell([&] {
      return LeaseExtended{.until = reads.leaseRoundBegan + leaseDuration(settings),
                           .by = confirmers(reads.leaseRound)};
    });
    reads.leaseFrom = reads.leaseRoundBegan;
    reads.leaseRound = 0;
  }
  do {
    // 4. The leader waits for its state machine to advance at least as far as the readIndex.
    //    [thesis §6.4]
    // Here each step applies all committed entries. So when the round ends, the state machine has
    // already reached the readIndex of its beginning, and the leader need not store it.
    if (reads.round != Round{0} && isConfirmed(reads.round)) {
      endReads(reads.asked, std::exchange(reads.round, 0), out);
    }
  } while (beginReadRound(out));
}

// 3. The leader issues a new round of heartbeats and waits for their acknowledgments from a
//    majority of the cluster. [thesis §6.4]
// Reads that arrive during a round share the next one. Returns true if this server alone is a
// majority, which confirms the round at once.
bool BeyondFigure2::beginReadRound(Effects& out) {
  Leader& leader = *as<Leader>();
  // 1. If the leader has not yet marked an entry from its current term committed, it waits until it
  //    has done so. [thesis §6.4]
  const bool waits = leader.beyond.reads.round != Round{0} || !knowsWhatIsCommitted();
  if (readsEnded == lastRead || waits) return false;
  leader.beyond.reads.round = ++leader.beyond.round;
  leader.beyond.reads.asked = lastRead;
  out.tell(ReadRoundBegan{.round = leader.beyond.round,
                          .first = readsEnded + 1,
                          .last = lastRead,
                          .to = configuration.members() - ServerSet{id}});
  for (ServerId peer : configuration.members()) {
    if (peer != id) sendHeartbeat(peer, leader.of(peer), out);
  }
  return isConfirmed(leader.beyond.reads.round);
}

// Whether a majority has answered an AppendEntries of this round or a later one. Refusals count,
// too: their senders knew of no later term.
bool BeyondFigure2::isConfirmed(Round round) const {
  return isMajority(confirmers(round), configuration);
}

ServerSet BeyondFigure2::confirmers(Round round) const {
  const auto confirms = [&](ServerId peer) { return as<Leader>()->of(peer).beyond.round >= round; };
  return ServerSet{id} | those(configuration.members(), confirms);
}

// Completes the reads up to `last`, which that round has confirmed. 0: a lease.
void BeyondFigure2::endReads(ReadId last, Round confirmed, Effects& out) {
  if (last <= readsEnded) return;
  const bool byLease = confirmed == Round{0};
  out.tell([&] {
    return ReadsConfirmed{.first = readsEnded + 1,
                          .last = last,
                          .byLease = byLease,
                          .by = byLease ? ServerSet{} : confirmers(confirmed),
                          .readIndex = lastApplied};
  });
  out.beyond().readable = readsEnded = last;
}

// Once the leader's heartbeats were acknowledged by a majority of the cluster, the leader would
// extend its lease to start + election timeout / clock drift bound. [thesis §6.4.1]
// `start` is when that round began. Until the lease ends, no voter of that majority votes for
// another server (§4.2.3), even if its clock is fast by the bound and the leader's slow by it.
bool BeyondFigure2::holdsLease(Time now) const {
  const Leader& leader = *as<Leader>();
  if (!settings.beyond.leases || !leader.beyond.reads.leaseFrom || leader.beyond.mayBeReplaced)
    return false;
  const Time from = *leader.beyond.reads.leaseFrom;
  return from <= now && now < from + leaseDuration(settings);
}

Duration leaseDuration(const Settings& settings) {
  const std::int64_t million = 1'000'000;
  const std::int64_t drift = settings.beyond.clockDriftBound;
  return Duration(settings.electionTimeoutMin.count() * (million - drift) / (million + drift));
}

// Begins the next lease round, once the last one is confirmed.
void BeyondFigure2::beginLeaseRound(Time now) {
  Leader& leader = *as<Leader>();
  if (leader.beyond.reads.leaseRound != Round{0}) return;
  leader.beyond.reads.leaseRound = ++leader.beyond.round;
  leader.beyond.reads.leaseRoundBegan = now;
}

}  // namespace raft
