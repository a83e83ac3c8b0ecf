#include "node/state/first_state.h"

#include <utility>

#include "node/state/snapshot_stream.h"
#include "node/state/store_files.h"
#include "node/state/store_guard.h"
#include "node/words.h"
#include "raft/random.h"

namespace raft::node {

namespace {

Mark firstMarkOf(const Roster& roster) { return markOf(roster, 1, 1); }

// Skips the first piece, which is the header of the ReplicatedState.
class HashingSink final : public SnapshotSink {
 public:
  void write(std::string_view bytes) override {
    if (std::exchange(hasHeader_, true) && !bytes.empty()) hash = hashWith(hash, hashOf(bytes));
  }
  std::uint64_t hash = 0;  // 0: the machine has saved no byte

 private:
  bool hasHeader_ = false;
};

std::uint64_t hashOfSave(const machine::ReplicatedState& state) {
  HashingSink sink;
  state.save(sink);
  return sink.hash;
}

bool maySaveBytes(const machine::ReplicatedState& state) {
  std::uint64_t hash = 0;
  return !machine::failureOf([&] { hash = hashOfSave(state); }).empty() || hash != 0;
}

// Whether the store's data may be what all members begin with. hasData() names no type of ours, so
// only sync() proves that the class was written for that hook.
bool mayBeSeed(wal::Folder& folder, const Log& log, const machine::Machine& machine) {
  if (machine.syncs()) return false;
  if (log.lastIndex() == Index{0}) return true;
  // The directory of an earlier release has no record at all.
  return firstStoreIn(folder) ? isFirstStore(folder, machine) : mayHaveUnmarkedLoad(folder);
}

wal::Result<> adoptUnmarked(wal::Folder& folder, const machine::Machine& machine,
                            bool isFirstState) {
  const std::optional<bool> hasData = machine.hasData();
  if (hasData == false && machine.syncs()) return {};
  const std::optional<std::uint64_t> hash = hasData == false ? hashOfNoData : hashOfStore(machine);
  if (!isFirstState && !hash && !hasData) return setRecord(folder, uncopiedRecord, true);
  wal::Result<> result;
  if (!isFirstState) result = guardStore(folder, machine, {.isCopyEnough = true});
  if (result) result = setRecord(folder, seededRecord, !isFirstState && hasData == true);
  return result && hash ? recordFirstStore(folder, *hash) : result;
}

}  // namespace

wal::Result<bool> bringsFirstState(wal::Folder& folder, const Settings& settings,
                                   const Persistent& stored, const machine::ReplicatedState& state,
                                   Roster& roster) {
  const machine::Machine& machine = state.machine();
  if (!machine.keepsState() || stored.snapshot.exists()) return false;
  const bool isNew = roster.founders != 0 && stored.currentTerm == Term{0};
  const Mark mark = state.storedMark();
  if (mark != Mark()) return isNew && mark == firstMarkOf(roster);
  if (stored.log.lastIndex() != Index{0}) {
    if (const wal::Result<> same = checkSeed(folder, machine); !same)
      return std::unexpected(same.error());
  }
  // If the class cannot tell, a snapshot of an empty store does no harm to an only founder.
  const std::optional<bool> hasData = machine.hasData();
  if (!hasData) return isNew && roster.founders == 1 && maySaveBytes(state);
  if (!*hasData) return false;
  if (isNew && roster.founders == 1) return true;
  if (isNew && settings.cluster.size() == roster.founders) {
    // A digest() may cover only what commands have changed.
    roster.cluster = hashWith(hashOfAddresses(settings.cluster), hashOfSave(state)) | 1;
    return true;
  }
  if (mayBeSeed(folder, stored.log, machine)) return false;
  return std::unexpected(wal::Error(
      wal::Error::Code::Refused,
      words(folder.pathOf(""), ": the state machine's store has data of its own. To make that the ",
            "first state of a new cluster, start this member once with a new data directory and ",
            "only its own address in ", settings.names.cluster, ", and from then on with ",
            settings.names.bootstrap, ". To join a cluster, move the store away. ",
            "Its data is untouched.")));
}

wal::Result<> adoptStore(wal::Folder& folder, const machine::ReplicatedState& state,
                         bool isFirstState) {
  const machine::Machine& machine = state.machine();
  // Once its sync has succeeded, a store never falls back to its first state, so it needs no hash.
  if (!machine.keepsState() || (isFirstState && machine.syncs())) return {};
  wal::Result<> result;
  if (state.storedMark() == Mark()) result = adoptUnmarked(folder, machine, isFirstState);
  if (result) result = recordNoLoad(folder);
  return result && !machine.syncs() ? folder.sync() : result;
}

wal::Result<Resumed> saveFirstState(wal::Folder& folder, const Settings& settings,
                                    const Roster& roster, wal::Log& log,
                                    machine::ReplicatedState& state) {
  const Mark mark = firstMarkOf(roster);
  state.commit(mark);
  wal::Result<std::uint64_t> size;
  const auto saveWhole = [&] {
    size = saveSnapshot(folder, mark.index, settings.blockBytes,
                        [&](SnapshotSink& sink) { state.save(sink); });
  };
  const bool isInDoubt = hasFailedSync(folder, state.machine());
  if (isInDoubt) saveWhole();
  // Otherwise, a save() that throws is tried again when another member needs the data.
  const bool isWhole =
      isInDoubt || (!state.machine().syncs() && machine::failureOf(saveWhole).empty());
  if (!isWhole) size = syncStore(folder, state, mark, settings.blockBytes);
  if (!size) return std::unexpected(size.error());
  Write write{.id = 0, .currentTerm = mark.term};
  write.snapshot = Snapshot{.lastIncludedIndex = mark.index,
                            .lastIncludedTerm = mark.term,
                            .configuration = ServerSet::firstServers(roster.founders)};
  if (const wal::Result<> written = log.append({&write, 1}); !written)
    return std::unexpected(written.error());
  return Resumed{.applied = mark,
                 .snapshotBytes = *size,
                 .isSnapshotWhole = isWhole,
                 .isStoreInDoubt = isInDoubt};
}

bool hasOnlyFirstState(const Roster& roster, const Log& log) {
  return roster.founders > 1 && log.baseIndex() == Index{1} && log.lastIndex() == Index{1};
}

}  // namespace raft::node
