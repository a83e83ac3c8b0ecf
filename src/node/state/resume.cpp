#include "node/state/resume.h"

#include "node/state/snapshot_stream.h"
#include "node/words.h"
#include "raft/random.h"

namespace raft::node {

namespace {

std::unexpected<wal::Error> storeDoesNotFit(const wal::Folder& folder, std::string_view why) {
  return std::unexpected(wal::Error(wal::Error::Code::Refused,
                                    words(folder.pathOf(""), ": the state machine's store ", why)));
}

}  // namespace

// The identity is a secret, and a mark gets into backups. So the mark tells only a half of it.
Mark markOf(const Roster& roster, Index index, Term term) {
  return {index, term, (hashWith(1, roster.self.identity) >> 32) + 1};
}

wal::Result<Resumed> resume(wal::Folder& folder, const Roster& roster, const Log& log,
                            machine::ReplicatedState& state) {
  const Mark stored = state.storedMark();
  Resumed resumed{markOf(roster, log.baseIndex(), log.baseTerm())};
  const bool isOwn = stored.directory == resumed.applied.directory;
  const bool isKept = isOwn && stored.index >= log.baseIndex();
  // The machine gets only entries that this log has synced, and a committed one never leaves it.
  if (isKept && !log.matches(stored.index, stored.term)) {
    return storeDoesNotFit(
        folder,
        words("has entry ", stored.index,
              ", which the log lacks. So this "
              "data directory is a stale copy. Put the right one back, or replace the member."));
  }
  if (log.baseIndex() != Index{0}) {
    const auto size = readSnapshot(folder, log.baseIndex(), state,
                                   isKept ? SnapshotPart::Header : SnapshotPart::All);
    if (state.hasReadBareHeader && !isKept) {
      return storeDoesNotFit(folder, words("lacks the entries up to ", log.baseIndex(), ", which ",
                                           "it had synced, and the data directory has no copy. ",
                                           "Put the right store back, or replace the member."));
    }
    if (!size) return std::unexpected(size.error());
    resumed.snapshotBytes = *size;
    resumed.isSnapshotWhole = !state.hasReadBareHeader;
  } else if (!isOwn && stored != Mark()) {
    return storeDoesNotFit(folder,
                           "belongs to another data directory. Start the member with that "
                           "directory, or move the store away.");
  }
  if (!isKept) return resumed;
  state.skipUpTo(stored.index);
  const wal::Result<std::uint64_t> bytes =
      replay(folder, log, log.baseIndex(), stored.index, state);
  if (!bytes) return std::unexpected(bytes.error());
  return Resumed{stored, resumed.snapshotBytes, *bytes, resumed.isSnapshotWhole};
}

wal::Result<std::uint64_t> replay(const wal::Folder& folder, const Log& log, Index after,
                                  Index last, machine::ReplicatedState& state) {
  std::uint64_t bytes = 0;
  std::vector<std::string> replies;
  for (Index index = after + 1; index <= last; ++index) {
    bytes += sizeof(Entry) + log[index].command.bytes().size();
    if (log[index].type != EntryType::Command) continue;
    const auto applied = state.apply(index, log[index].command.bytes(), replies);
    if (applied.effect != machine::ReplicatedState::Effect::Unreadable) continue;
    const std::string why = cannotApply(index, applied.needs, state.machine().knownVersion());
    return std::unexpected(
        wal::Error(wal::Error::Code::TooNew, words(folder.pathOf(""), ": ", why)));
  }
  return bytes;
}

}  // namespace raft::node
