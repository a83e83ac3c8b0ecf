// Snapshots and the InstallSnapshot RPC (Figure 13, §7; thesis chapter 5).
#include <algorithm>

#include "raft/assert.h"
#include "raft/beyond_figure2.h"
#include "raft/tell.h"

namespace raft {

namespace {

constexpr std::uint64_t largest = UINT32_MAX;  // bytes of a snapshot, as of a command

// Whether no server that follows the rules can have sent the message.
bool isForged(const InstallSnapshot::Request& m) {
  return m.lastIncludedIndex == Index{0} || m.lastIncludedIndex > Index{farthest} ||
         m.lastIncludedTerm == Term{0} || m.lastIncludedTerm > m.term || m.offset > largest ||
         !m.configuration.mayBegin();
}

bool isOf(const PartialSnapshot& partial, const InstallSnapshot::Request& m) {
  return partial.lastIncludedIndex == m.lastIncludedIndex &&
         partial.lastIncludedTerm == m.lastIncludedTerm;
}

}  // namespace

// In snapshotting, the entire current system state is written to a snapshot on stable storage, then
// the entire log up to that point is discarded (§7). Each server takes snapshots independently,
// covering just the committed entries in its log. Once a server completes writing a snapshot, it
// may delete all log entries up through the last included index, as well as any prior snapshot.
void BeyondFigure2::on(const Compact& compact, Time, Effects& out) {
  if (compact.index <= log.baseIndex()) {
    out.beyond().compaction = Compaction::Already;
  } else if (compact.index > lastApplied) {
    out.beyond().compaction = Compaction::NotApplied;
  } else {
    out.tell(SnapshotTaken{.lastIncludedIndex = compact.index,
                           .lastIncludedTerm = log.term(compact.index),
                           .entries = compact.index.value - log.baseIndex().value,
                           .bytes = compact.data.bytes().size()});
    if (is<Leader>()) keepBacklog(compact.index);
    takeOver({.lastIncludedIndex = compact.index,
              .lastIncludedTerm = log.term(compact.index),
              .configuration = configurationAt(compact.index),
              .data = compact.data},
             out);
    if (configurationIndex <= compact.index) configurationIndex = 0;
    forgetSettledTransfers();
    out.beyond().compaction = Compaction::Done;
  }
}

// The snapshot, and the log after it, become durable together.
void BeyondFigure2::takeOver(Snapshot&& newer, Effects& out) {
  snapshot = std::move(newer);
  // A leader that joined later may know no configuration up to there. Then it is the first one.
  if (snapshot.configuration == Configuration{}) snapshot.configuration = baseConfiguration;
  baseConfiguration = snapshot.configuration;
  log.restore(snapshot.lastIncludedIndex, snapshot.lastIncludedTerm);
  out.write.emplace().snapshot = snapshot;
}

// The snapshot also includes the latest configuration in the log as of last included index (§7).
Configuration BeyondFigure2::configurationAt(Index index) const {
  return configurationIndex <= index ? configuration : lastConfiguration(index).second;
}

// Servers must decide when to snapshot. One simple strategy is to take a snapshot when the log
// reaches a fixed size (§7). The server asks again after as many more applied entries.
void BeyondFigure2::askToCompact(Effects& out) {
  const Index since = std::max(log.baseIndex(), compactionAsked);
  if (lastApplied - since.value < Index{settings.beyond.compactAfter}) return;
  compactionAsked = lastApplied;
  out.tell(SnapshotWanted{lastApplied, lastApplied.value - since.value});
  out.beyond().compaction = Compaction::Wanted;
}

// Receiver implementation.
void BeyondFigure2::receive(ServerId from, const InstallSnapshot::Request& m, Time now,
                            Effects& out) {
  // 1. Reply immediately if term < currentTerm.
  if (m.term < currentTerm) {
    out.tell(ChunkReceived{from, m.lastIncludedIndex, m.offset, ChunkFate::OldTerm});
    return send(from, InstallSnapshot::Response{.term = currentTerm}, out);
  }

  // Like AppendEntries, it comes from the leader of currentTerm and counts as a heartbeat (§5.2).
  if (isForged(m)) return refuseStranger(from, Ignored::BadSnapshot, out);
  if (!isFromLeader(from, m.leaderId, out)) return;
  follow(m.leaderId, now, out);
  if (contradictsCommit(m.lastIncludedIndex, m.lastIncludedTerm))
    return refuseStranger(from, Ignored::ContradictsCommit, out);

  // 6. If existing log entry has same index and term as snapshot's last included entry, retain log
  //    entries following it and reply.
  // Not in Figure 13: already with the first chunk, because this server has all entries that the
  // snapshot replaces, and they are committed. The same holds for a snapshot that ends before its
  // commitIndex.
  const bool committed = m.lastIncludedIndex <= commitIndex;
  if (committed || log.matches(m.lastIncludedIndex, m.lastIncludedTerm)) {
    if (!committed) setCommitIndex(m.lastIncludedIndex, out);
    receiving.reset();
    out.tell(SnapshotNotNeeded{from, m.lastIncludedIndex, commitIndex, committed});
    return answerChunk(from, m, 0, commitIndex, out);
  }
  takeChunk(from, m, out);
}

void BeyondFigure2::takeChunk(ServerId from, const InstallSnapshot::Request& m, Effects& out) {
  if (receiving && m.lastIncludedIndex < receiving->lastIncludedIndex) {
    return out.tell(Ignored::Late);
  }
  const ChunkFate fate = storeChunk(m);
  const std::uint64_t stored = receiving && isOf(*receiving, m) ? receiving->size : 0;

  // 4. Reply and wait for more data chunks if done is false.
  // Not in Figure 13: or if an earlier chunk is missing.
  if (!m.done || stored != m.offset + m.data.bytes().size()) {
    out.tell(ChunkReceived{from, m.lastIncludedIndex, m.offset, fate, stored});
    return answerChunk(from, m, stored, 0, out);
  }
  installSnapshot(m, out);
  answerChunk(from, m, stored, m.lastIncludedIndex, out);
}

void BeyondFigure2::answerChunk(ServerId from, const InstallSnapshot::Request& m,
                                std::uint64_t stored, Index matchIndex, Effects& out) const {
  send(from,
       InstallSnapshot::Response{.term = currentTerm,
                                 .lastIncludedIndex = m.lastIncludedIndex,
                                 .offset = m.offset,
                                 .stored = stored,
                                 .matchIndex = matchIndex,
                                 .round = m.round,
                                 .canLead = settings.beyond.canLead},
       out);
}

// Stores a chunk that continues the snapshot or begins a new one. A duplicated or early chunk
// changes nothing, and the reply names the next offset.
ChunkFate BeyondFigure2::storeChunk(const InstallSnapshot::Request& m) {
  const bool known = receiving && isOf(*receiving, m);
  // 2. Create new snapshot file if first chunk (offset is 0).
  if (!known && m.offset == 0) {
    receiving = PartialSnapshot{.lastIncludedIndex = m.lastIncludedIndex,
                                .lastIncludedTerm = m.lastIncludedTerm};
  }
  // 3. Write data into snapshot file at given offset.
  const std::uint64_t size = m.data.bytes().size();
  if (!receiving || !isOf(*receiving, m) || m.offset > receiving->size) return ChunkFate::TooEarly;
  if (m.offset < receiving->size) return ChunkFate::Doubled;
  if (size > largest - receiving->size) return ChunkFate::TooEarly;
  if (size > 0) receiving->chunks.push_back(m.data);
  receiving->size += size;
  return ChunkFate::Stored;
}

void BeyondFigure2::installSnapshot(const InstallSnapshot::Request& m, Effects& out) {
  out.tell(SnapshotInstalled{m.leaderId, m.lastIncludedIndex, m.lastIncludedTerm, log.lastIndex(),
                             receiving->size});
  // Until that is written, the disk may have other entries than the leader after commitIndex.
  durableIndex = std::min(durableIndex, commitIndex);
  for (Writing& earlier : writing) earlier.lastIndex = std::min(earlier.lastIndex, commitIndex);
  // 5. Save snapshot file, discard any existing or partial snapshot with a smaller index.
  // 7. Discard the entire log.
  takeOver({.lastIncludedIndex = m.lastIncludedIndex,
            .lastIncludedTerm = m.lastIncludedTerm,
            .configuration = m.configuration,
            .data = Command::joined(receiving->chunks)},
           out);
  receiving.reset();

  // 8. Reset state machine using snapshot contents (and load snapshot's cluster configuration).
  out.tell([&] { return commitAdvanced(*this, m.lastIncludedIndex); });
  commitIndex = lastApplied = m.lastIncludedIndex;
  const Configuration before = configuration;
  useLatestConfiguration();
  if (configuration != before) {
    out.tell(ConfigurationUsed{.before = before, .after = configuration});
  }
  out.beyond().restore = snapshot;
}

// The leader must occasionally send snapshots to followers that lag behind. This happens when the
// leader has already discarded the next log entry that it needs to send to a follower (§7).
// The leader sends the next chunk after the response to the last one, and lost ones again.
void BeyondFigure2::sendSnapshot(ServerId to, Progress& progress, Effects& out) {
  progress.beyond.waiting = true;
  progress.beyond.window.reset();  // entries after the snapshot are sent once it has arrived
  as<Leader>()->beyond.catchingUp.insert(to);
  const SnapshotTransfer& transfer = transferTo(to);
  const std::string_view left = transfer.snapshot.data.bytes().substr(transfer.offset);
  const std::string_view chunk = left.substr(0, settings.beyond.snapshotChunkBytes);
  send(to,
       InstallSnapshot::Request{.term = currentTerm,
                                .leaderId = id,
                                .lastIncludedIndex = transfer.snapshot.lastIncludedIndex,
                                .lastIncludedTerm = transfer.snapshot.lastIncludedTerm,
                                .configuration = transfer.snapshot.configuration,
                                .offset = transfer.offset,
                                .data = chunk,
                                .done = chunk.size() == left.size(),
                                .round = as<Leader>()->beyond.round},
       out);
}

// The snapshot that the leader is sending to that server. If there is none, or it is no longer
// needed, the newest one.
SnapshotTransfer& BeyondFigure2::transferTo(ServerId to) {
  Leader& leader = *as<Leader>();
  auto transfer = std::ranges::find(leader.beyond.transfers, to, &SnapshotTransfer::to);
  if (transfer == leader.beyond.transfers.end()) {
    return leader.beyond.transfers.emplace_back(SnapshotTransfer{.to = to, .snapshot = snapshot});
  }
  if (transfer->snapshot.lastIncludedIndex < leader.of(to).nextIndex) {
    *transfer = {.to = to, .snapshot = snapshot};
  }
  return *transfer;
}

// Ends transfers to servers that no longer need the snapshot.
void BeyondFigure2::forgetSettledTransfers() {
  Leader* leader = as<Leader>();
  if (!leader) return;
  std::erase_if(leader->beyond.transfers, [&](const SnapshotTransfer& transfer) {
    return transfer.snapshot.lastIncludedIndex < leader->of(transfer.to).nextIndex;
  });
}

void BeyondFigure2::receive(ServerId from, const InstallSnapshot::Response& m, Time now,
                            Effects& out) {
  Leader* const leader = as<Leader>();
  if (!leader || m.term != currentTerm) return out.tell(Ignored::LeadershipOver);
  Progress* const answered = heardFrom(from, *leader, m.round, now, out);
  if (!answered) return;
  Progress& progress = *answered;
  progress.beyond.canLead = m.canLead;
  const auto transfer = std::ranges::find(leader->beyond.transfers, from, &SnapshotTransfer::to);
  if (m.matchIndex != Index{0}) {
    if (m.matchIndex > log.lastIndex()) return out.tell(Ignored::BeyondLog);
    noteMatch(from, progress, m.matchIndex, out);
    if (transfer != leader->beyond.transfers.end() &&
        transfer->snapshot.lastIncludedIndex <= progress.matchIndex) {
      leader->beyond.transfers.erase(transfer);
    }
    sendMissingEntries(from, progress, out);
    return leader->beyond.transfer ? sendTimeoutNow(out) : void();
  }

  // Only the first response to a chunk brings the next one. Otherwise a duplicated response would
  // double all later chunks.
  if (transfer == leader->beyond.transfers.end()) return out.tell(Ignored::Late);
  const bool expected = m.lastIncludedIndex == transfer->snapshot.lastIncludedIndex &&
                        m.offset == transfer->offset && m.stored != m.offset &&
                        m.stored <= transfer->snapshot.data.bytes().size();
  if (!expected || !needsSnapshot(progress)) return out.tell(Ignored::Late);
  out.tell(ChunkAcknowledged{from, m.lastIncludedIndex, m.offset, m.stored});
  // The first response may come after a long time, so the leader then starts with its newest
  // snapshot. It does so only once: otherwise, a leader that takes snapshots faster than responses
  // arrive would never get beyond the first chunk.
  const bool newer = transfer->snapshot.lastIncludedIndex < snapshot.lastIncludedIndex;
  if (transfer->offset == 0 && newer && !transfer->renewed) {
    *transfer = {.to = from, .snapshot = snapshot, .renewed = true};
  } else {
    transfer->offset = m.stored;
  }
  sendsOtherwise(from, progress, out);
}

}  // namespace raft
