#include "node/state/resume.h"

#include <utility>

#include "node/state/snapshot_stream.h"
#include "node/state/store_files.h"
#include "node/state/store_guard.h"
#include "node/words.h"
#include "raft/random.h"

namespace raft::node {

namespace {

std::unexpected<wal::Error> storeDoesNotFit(const wal::Folder& folder, std::string_view why) {
  return std::unexpected(wal::Error(wal::Error::Code::Refused,
                                    words(folder.pathOf(""), ": the state machine's store ", why)));
}

// Requires that the state has the header of that snapshot.
wal::Result<std::uint64_t> overwriteStore(wal::Folder& folder, Index snapshot,
                                          machine::ReplicatedState& state, bool isOwnData) {
  const auto isKnown = [&] {
    if (isOwnData) return true;
    const auto reader = wal::openSnapshot(folder, snapshot);
    return reader && savesExactly([&](SnapshotSink& sink) { state.save(sink); }, **reader);
  };
  const auto allowed = guardStore(folder, state.machine(), {isKnown, mayHaveUnmarkedLoad(folder)});
  if (!allowed) return std::unexpected(allowed.error());
  return readSnapshot(folder, snapshot, state);
}

}  // namespace

// The identity is a secret, and a mark gets into backups. So the mark tells only a half of it.
Mark markOf(const Roster& roster, Index index, Term term) {
  return {index, term, (hashWith(1, roster.self.identity) >> 32) + 1};
}

wal::Result<Resumed> resume(wal::Folder& folder, const Roster& roster, const Log& log,
                            const wal::EntryIndex& places, machine::ReplicatedState& state) {
  const Mark stored = state.storedMark();
  Resumed resumed{markOf(roster, log.baseIndex(), log.baseTerm())};
  const bool isOwn = stored.directory == resumed.applied.directory;
  resumed.isStoreInDoubt = hasFailedSync(folder, state.machine());
  bool isKept = isOwn && stored.index >= log.baseIndex();
  // The machine gets only entries that this log has synced, and a committed one never leaves it.
  if (isKept && !log.matches(stored.index, stored.term)) {
    return storeDoesNotFit(
        folder,
        words("has entry ", stored.index,
              ", which the log lacks. So this "
              "data directory is a stale copy. Put the right one back, or replace the member."));
  }
  if (log.baseIndex() != Index{0}) {
    // A header sets the version, and the first store was saved under version 1.
    const bool isFirst = stored == Mark() && isFirstStore(folder, state.machine());
    auto size = readSnapshot(folder, log.baseIndex(), state, SnapshotPart::Header);
    if (state.hasReadBareHeader && !isKept) {
      return storeDoesNotFit(folder, words("lacks the entries up to ", log.baseIndex(), ", which ",
                                           "it had synced, and the data directory has no copy. ",
                                           "Put the right store back, or replace the member."));
    }
    resumed.isSnapshotWhole = !state.hasReadBareHeader;
    if (resumed.isSnapshotWhole && std::exchange(resumed.isStoreInDoubt, false)) isKept = false;
    if (size && !isKept) size = overwriteStore(folder, log.baseIndex(), state, isOwn || isFirst);
    if (!size) return std::unexpected(size.error());
    resumed.snapshotBytes = *size;
  } else if (!isOwn && stored != Mark()) {
    return storeDoesNotFit(folder,
                           "belongs to another data directory. Start the member with that "
                           "directory, or move the store away.");
  }
  if (!isKept) return resumed;
  state.skipUpTo(stored.index);
  const wal::Result<std::uint64_t> bytes =
      replay(folder, log, places, log.baseIndex(), stored.index, state);
  if (!bytes) return std::unexpected(bytes.error());
  resumed.applied = stored;
  resumed.logBytes = *bytes;
  return resumed;
}

wal::Result<std::uint64_t> replay(wal::Folder& folder, const Log& log,
                                  const wal::EntryIndex& places, Index after, Index last,
                                  machine::ReplicatedState& state) {
  std::uint64_t bytes = 0;
  std::vector<std::string> replies;
  wal::EntryReader reader(folder, places);
  for (Index index = after + 1; index <= last; ++index) {
    const wal::Result<Entry> entry = reader.read(log, index);
    if (!entry) return std::unexpected(entry.error());
    bytes += sizeof(Entry) + entry->command.bytes().size();
    if (entry->type != EntryType::Command) continue;
    const auto applied = state.apply(index, entry->command.bytes(), replies);
    if (applied.effect != machine::ReplicatedState::Effect::Unreadable) continue;
    const std::string why = cannotApply(index, applied.needs, state.machine().knownVersion());
    return std::unexpected(
        wal::Error(wal::Error::Code::TooNew, words(folder.pathOf(""), ": ", why)));
  }
  return bytes;
}

}  // namespace raft::node
