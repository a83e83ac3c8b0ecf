#include "node/state/resume.h"

#include <format>
#include <utility>

#include "node/state/first_state.h"
#include "node/state/reply_file.h"
#include "node/state/snapshot_stream.h"
#include "node/state/store_files.h"
#include "node/words.h"
#include "raft/random.h"

namespace raft::node {

namespace resuming {
namespace {

// What a start can find in a store. A class in memory is Empty.
enum class Found : std::uint8_t { Empty, InLog, BeforeSnapshot, BeyondLog, OtherData };

// A store gets only entries that the log has synced, and a committed one never leaves the log.
Found lookAt(const machine::ReplicatedState& state, const Directory& directory,
             const Roster& roster, const Log& log) {
  const Mark mark = state.storedMark();
  if (mark.directory == markOf(roster, 0, 0).directory) {
    if (mark.index < log.baseIndex()) return Found::BeforeSnapshot;
    return log.matches(mark.index, mark.term) ? Found::InLog : Found::BeyondLog;
  }
  if (directory.has(FileKind::StoreLoading) && log.baseIndex() != Index{0})
    return Found::BeforeSnapshot;
  if (mark != Mark()) return Found::OtherData;
  if (restsOnSeed(directory, log, state.machine()))
    return isSeed(directory, state.machine()) ? Found::Empty : Found::OtherData;
  return state.hasData() ? Found::OtherData : Found::Empty;
}

std::string whyNotOtherData(const Mark& mark, const Resumed& resumed, const OptionNames& names) {
  if (mark != Mark())
    return "belongs to another data directory. Start the member with that directory, or move the "
           "store away";
  if (resumed.restsOnSeed)
    return "is not the one that this member began with. Put that back, or replace the member";
  return std::format(
      "has data, but no mark. If storedMark() returns what commit() has stored, this data is not "
      "the cluster's. To make it the first state of a new cluster, start this member once with a "
      "new data directory and only its own address in {}, and from then on with {}. Otherwise move "
      "the store away",
      names.cluster, names.bootstrap);
}

// Empty if the member can start. Otherwise it follows "the state machine's store".
std::string whyRefused(Found found, const Mark& mark, const Log& log, const Resumed& resumed,
                       const OptionNames& names) {
  switch (found) {
    case Found::InLog: return {};
    case Found::Empty:
    case Found::BeforeSnapshot:
      if (log.baseIndex() == Index{0} || resumed.isSnapshotWhole) return {};
      return std::format(
          "lacks the entries up to {}, which it had synced, and the data directory has no copy. "
          "Put the right store back, or replace the member",
          log.baseIndex());
    case Found::BeyondLog:
      return std::format(
          "has entry {}, which the log lacks. So this data directory is a stale copy. Put the "
          "right one back, or replace the member",
          mark.index);
    case Found::OtherData: return whyNotOtherData(mark, resumed, names);
  }
  return {};
}

wal::Result<Resumed> loadSnapshot(wal::Folder& folder, machine::ReplicatedState& state,
                                  Resumed resumed) {
  if (const auto noted = recordLoad(folder, state.machine()); !noted)
    return std::unexpected(noted.error());
  const auto loaded = readSnapshot(folder, resumed.applied.index, state);
  if (!loaded) return std::unexpected(loaded.error());
  resumed.isLoaded = true;
  resumed.isLoadUnsynced = state.machine().keepsState();
  resumed.isStoreInDoubt = false;
  return resumed;
}

wal::Result<Resumed> keepStore(const Directory& directory, const Log& log,
                               const wal::EntryIndex& places, machine::ReplicatedState& state,
                               Resumed resumed) {
  resumed.applied = state.storedMark();
  resumed.isLoadUnsynced = directory.has(FileKind::StoreLoading);
  state.skipUpTo(resumed.applied.index);
  const wal::Result<std::uint64_t> bytes =
      replay(directory.folder(), log, places, log.baseIndex(), resumed.applied.index, state);
  if (!bytes) return std::unexpected(bytes.error());
  resumed.logBytes = *bytes;
  const wal::Result<> restored = ReplyFile::restore(directory, state);
  return restored ? wal::Result<Resumed>(resumed) : std::unexpected(restored.error());
}

}  // namespace
}  // namespace resuming

// The identity is a secret, and a mark gets into backups. So the mark tells only a half of it.
Mark markOf(const Roster& roster, Index index, Term term) {
  return {index, term, (hashWith(1, roster.self.identity) >> 32) + 1};
}

wal::Result<Resumed> resume(const Directory& directory, const Roster& roster, const Log& log,
                            const wal::EntryIndex& places, machine::ReplicatedState& state,
                            const Occasion& occasion) {
  using enum resuming::Found;
  wal::Folder& folder = directory.folder();
  Resumed resumed{.applied = markOf(roster, log.baseIndex(), log.baseTerm()),
                  .isStoreInDoubt = hasFailedSync(directory, state.machine()),
                  .restsOnSeed = restsOnSeed(directory, log, state.machine())};
  const Mark mark = state.storedMark();
  const resuming::Found found = resuming::lookAt(state, directory, roster, log);
  // A founder may have crashed while it adopted its data.
  const bool hasOwnData = (found == OtherData && mark == Mark()) || mark == firstMarkOf(roster);
  resumed.isFirstState = occasion.isLoneFounder && hasOwnData;
  if (resumed.isFirstState) return resumed;
  if (log.baseIndex() != Index{0}) {
    const auto size = readSnapshot(folder, log.baseIndex(), state, SnapshotPart::Header);
    if (!size) return std::unexpected(size.error());
    resumed.snapshotBytes = *size;
    resumed.isSnapshotWhole = !state.hasReadBareHeader;
  }
  if (const std::string why = whyRefused(found, mark, log, resumed, occasion.names); !why.empty()) {
    return std::unexpected(
        wal::Error(wal::Error::Code::Refused,
                   std::format("{}: the state machine's store {}. Its data is untouched.",
                               folder.pathOf(""), why)));
  }
  const bool mustRewrite =
      resumed.isStoreInDoubt && hasRoomToRewrite(occasion.disk, resumed.snapshotBytes);
  if (resumed.isSnapshotWhole && (found != InLog || mustRewrite))
    return resuming::loadSnapshot(folder, state, resumed);
  return found == InLog ? resuming::keepStore(directory, log, places, state, resumed) : resumed;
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
        wal::Error(wal::Error::Code::TooNew, std::format("{}: {}", folder.pathOf(""), why)));
  }
  return bytes;
}

}  // namespace raft::node
