#include "node/simulator/promise_checks.h"

#include <format>

#include "node/members/stored.h"
#include "node/wire/protocol.h"
#include "raft/wire.h"
#include "wal/snapshot_file.h"

namespace raft::node::simulator {

void PromiseChecks::sent(const SimulatedMember& member, const Packet& packet) {
  const auto* rpc = std::get_if<Rpc>(&packet);
  const bool mayLackFile = !member.isChecked && causes_.hasDamage(member);
  if (rpc == nullptr || mayLackFile) return;
  const Decoded<Envelope> envelope = decodeEnvelope(rpc->envelope);
  if (!envelope) return timeline_.fail(member.name() + " sends a broken message");
  if (member.isChecked) noteOffer(envelope->message);  // else a term may have two leaders
  check(member, *envelope);
}

wal::Result<PromiseChecks::Synced> PromiseChecks::readSynced(const SimulatedMember& member) {
  wal::MemoryFolder disk;
  member.folder.copySyncedTo(disk);
  const std::optional<RosterFile> file = readRosterFile(disk).value_or(std::nullopt);
  if (!file) return std::unexpected("The member file is not whole.");
  const auto log = readLog(disk, file->roster, member.settings.segmentBytes);
  if (!log) return std::unexpected(log.error());
  if (const Index base = log->state().log.baseIndex(); base != Index{0}) {
    const auto snapshot = wal::openSnapshot(disk, base);
    if (!snapshot) return std::unexpected(snapshot.error());
  }
  return Synced{file->roster.self.id, log->state()};
}

void PromiseChecks::noteOffer(const Message& message) {
  if (const auto* append = std::get_if<AppendEntries::Request>(&message)) {
    Index index = append->prevLogIndex;
    offered_[{append->term, index}] = append->prevLogTerm;
    for (const Entry& entry : append->entries) offered_[{append->term, ++index}] = entry.term;
  } else if (const auto* install = std::get_if<InstallSnapshot::Request>(&message)) {
    offered_[{install->term, install->lastIncludedIndex}] = install->lastIncludedTerm;
  }
}

void PromiseChecks::check(const SimulatedMember& member, const Envelope& envelope) {
  const Message& message = envelope.message;
  Synced& disk = disks_[member.number()];
  if (termOf(message) == Term{0} || lackOf(disk, envelope) == nullptr) return;
  wal::Result<Synced> read = readSynced(member);
  if (!read) return timeline_.fail(member.name() + " has not synced: " + read.error().message);
  disk = std::move(*read);
  ++timeline_.counters["promises checked"];
  if (const char* lack = lackOf(disk, envelope)) {
    timeline_.fail(std::format("{} promises {} to member {} in term {}, and has not synced that",
                               member.name(), lack, envelope.to, termOf(message)));
  }
}

const char* PromiseChecks::lackOf(const Synced& disk, const Envelope& envelope) const {
  const Message& message = envelope.message;
  const Persistent& state = disk.state;
  const Term term = termOf(message);
  if (disk.id != envelope.from) return "its id";
  if (state.currentTerm < term) return "a term";
  if (state.currentTerm > term) return nullptr;  // a later term may replace the vote and entries
  if (std::holds_alternative<RequestVote::Request>(message))
    return state.votedFor == envelope.from ? nullptr : "its own vote";
  if (const auto* vote = std::get_if<RequestVote::Response>(&message))
    return !vote->voteGranted || state.votedFor == envelope.to ? nullptr : "a vote";
  Index matched = 0;
  if (const auto* append = std::get_if<AppendEntries::Response>(&message)) {
    if (append->success) matched = append->matchIndex;
  } else if (const auto* install = std::get_if<InstallSnapshot::Response>(&message)) {
    matched = install->matchIndex;
  }
  const auto offer = offered_.find({term, matched});
  const bool hasEntry = offer == offered_.end() ? matched <= state.log.lastIndex()
                                                : state.log.matches(matched, offer->second);
  return hasEntry ? nullptr : "an entry";
}

}  // namespace raft::node::simulator
