#include "node/state/resume.h"

#include <format>
#include <utility>

#include "node/state/first_state.h"
#include "node/state/snapshot_stream.h"
#include "node/state/store_copy.h"
#include "node/state/store_files.h"
#include "node/state/store_start.h"
#include "node/words.h"
#include "raft/random.h"

namespace raft::node {

namespace {

StoreFacts::Mark placeOf(const Mark& mark, const Roster& roster, const Log& log) {
  using enum StoreFacts::Mark;
  if (mark == Mark()) return None;
  if (mark.directory != markOf(roster, 0, 0).directory) return Foreign;
  if (mark.index < log.baseIndex()) return Behind;
  return log.matches(mark.index, mark.term) ? InLog : Beyond;
}

// All but those of the snapshot. Its header sets the version, and the first store was saved under
// version 1.
StoreFacts factsOf(const Directory& directory, const Roster& roster, const Log& log,
                   const machine::ReplicatedState& state, const Occasion& occasion) {
  const machine::Machine& machine = state.machine();
  const Mark mark = state.storedMark();
  const bool isUnmarked = machine.keepsState() && mark == Mark();
  const std::optional<std::uint64_t> first = firstStoreIn(directory);
  return {.keepsState = machine.keepsState(),
          .syncs = machine.syncs(),
          .mark = placeOf(mark, roster, log),
          .hasFoundersMark = mark == firstMarkOf(roster),
          .hasData = isUnmarked ? machine.hasData() : std::nullopt,
          .savesBytes = [&state] { return maySaveBytes(state); },
          .isFirst = isUnmarked && first && first != hashOfNoData && first == hashOfStore(machine),
          .snapshotIndex = log.baseIndex(),
          .markIndex = mark.index,
          .hasEntries = log.lastIndex() != Index{0},
          .knowsFirst = first.has_value(),
          .isSeeded = directory.has(FileKind::StoreSeeded),
          .mayHaveUnmarkedLoad = !directory.has(FileKind::StoreMarked),
          .isRecovery = occasion.start == nullptr,
          .newFounders = occasion.isNewFounder ? roster.founders : 0,
          .listsFounders =
              occasion.start != nullptr && occasion.start->cluster.size() == roster.founders};
}

// Reads the header of the snapshot, if there is one, into the state and `resumed`.
wal::Result<StoreVerdict::Action> decide(wal::Folder& folder, StoreFacts facts,
                                         machine::ReplicatedState& state, const Occasion& occasion,
                                         Resumed& resumed) {
  if (facts.snapshotIndex != Index{0}) {
    const auto size = readSnapshot(folder, facts.snapshotIndex, state, SnapshotPart::Header);
    if (!size) return std::unexpected(size.error());
    resumed.snapshotBytes = *size;
    resumed.isSnapshotWhole = !state.hasReadBareHeader;
    facts.snapshot =
        resumed.isSnapshotWhole ? StoreFacts::Snapshot::Whole : StoreFacts::Snapshot::Bare;
    facts.mustRewrite = resumed.isStoreInDoubt && hasRoomToRewrite(occasion.disk, *size);
  }
  wal::Result<bool> isEqual = false;
  facts.equalsSnapshot = [&] {
    const auto reader = wal::openSnapshot(folder, facts.snapshotIndex);
    const auto save = [&](SnapshotSink& sink) { state.save(sink); };
    isEqual = reader ? savesExactly(save, **reader) : std::unexpected(reader.error());
    return isEqual.value_or(false);
  };
  const StoreVerdict verdict =
      judgeStore(facts, occasion.start != nullptr ? occasion.start->names : OptionNames());
  if (!isEqual) return std::unexpected(isEqual.error());
  if (verdict.action != StoreVerdict::Action::Refuse) return verdict.action;
  return std::unexpected(
      wal::Error(wal::Error::Code::Refused,
                 std::format("{}: the state machine's store {}", folder.pathOf(""), verdict.why)));
}

}  // namespace

// The identity is a secret, and a mark gets into backups. So the mark tells only a half of it.
Mark markOf(const Roster& roster, Index index, Term term) {
  return {index, term, (hashWith(1, roster.self.identity) >> 32) + 1};
}

wal::Result<Resumed> resume(const Directory& directory, const Roster& roster, const Log& log,
                            const wal::EntryIndex& places, machine::ReplicatedState& state,
                            const Occasion& occasion) {
  using enum StoreVerdict::Action;
  state.hasBegunAsNew = roster.self.id != ServerId{0} && !isRecoveredCluster(roster.cluster);
  wal::Folder& folder = directory.folder();
  Resumed resumed{markOf(roster, log.baseIndex(), log.baseTerm())};
  resumed.isStoreInDoubt = hasFailedSync(directory, state.machine());
  const auto action =
      decide(folder, factsOf(directory, roster, log, state, occasion), state, occasion, resumed);
  if (!action) return std::unexpected(action.error());
  resumed.isFirstState = *action == Found;
  if (*action == CopyAndLoad || *action == CopyAndBegin) {
    const wal::Result<> copied = copyStore(folder, state.machine(), occasion.onUncopied);
    if (!copied) return std::unexpected(copied.error());
  }
  if (*action == CopyAndLoad || *action == Load) {
    if (const auto kept = keepOwedCopy(folder, state.machine(), occasion.onUncopied); !kept)
      return std::unexpected(kept.error());
    const auto loaded = readSnapshot(folder, log.baseIndex(), state);
    if (!loaded) return std::unexpected(loaded.error());
    resumed.isRewritten = std::exchange(resumed.isStoreInDoubt, false);
  }
  if (*action != Resume) return resumed;
  const Mark stored = state.storedMark();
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
        wal::Error(wal::Error::Code::TooNew, std::format("{}: {}", folder.pathOf(""), why)));
  }
  return bytes;
}

}  // namespace raft::node
