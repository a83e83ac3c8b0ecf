#include "node/state/first_state.h"

#include <utility>

#include "node/state/snapshot_stream.h"
#include "node/state/store_copy.h"
#include "node/state/store_files.h"
#include "raft/random.h"

namespace raft::node {

namespace {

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

wal::Result<> adoptUnmarked(Directory& directory, const machine::Machine& machine,
                            bool isFirstState, const OnUncopied& onUncopied) {
  const std::optional<bool> hasData = machine.hasData();
  if (hasData == false && machine.syncs()) return {};
  std::optional<std::uint64_t> hash = hasData == false ? hashOfNoData : hashOfStore(machine);
  bool isUncopied = false;
  wal::Result<> result;
  if (!isFirstState) {
    if (!hasData.has_value() && hash && hash != hashOfStore(machine))
      hash.reset();  // it tells nothing
    result = copyStore(directory.folder(), machine, [&](const std::string& why) {
      isUncopied = true;
      onUncopied(why);
    });
  }
  if (result && isUncopied) result = directory.setMarker(FileKind::StoreUncopied);
  if (result) result = directory.setMarker(FileKind::StoreSeeded, !isFirstState && hasData == true);
  return result && hash ? recordFirstStore(directory, *hash) : result;
}

}  // namespace

Mark firstMarkOf(const Roster& roster) { return markOf(roster, 1, 1); }

bool maySaveBytes(const machine::ReplicatedState& state) {
  std::uint64_t hash = 0;
  return !machine::failureOf([&] { hash = hashOfSave(state); }).empty() || hash != 0;
}

// A digest() may cover only what commands have changed.
std::uint64_t clusterWithData(const Settings& settings, const machine::ReplicatedState& state) {
  return hashWith(hashOfAddresses(settings.cluster), hashOfSave(state)) | 1;
}

wal::Result<> adoptStore(Directory& directory, const machine::ReplicatedState& state,
                         bool isFirstState, const OnUncopied& onUncopied) {
  const machine::Machine& machine = state.machine();
  // Once its sync has succeeded, a store never falls back to its first state, so it needs no hash.
  if (!machine.keepsState() || (isFirstState && machine.syncs())) return {};
  wal::Result<> result;
  if (state.storedMark() == Mark())
    result = adoptUnmarked(directory, machine, isFirstState, onUncopied);
  if (result) result = directory.setMarker(FileKind::StoreMarked);  // no load has ever begun
  return result && !machine.syncs() ? directory.folder().sync() : result;
}

wal::Result<Resumed> saveFirstState(const Directory& directory, const Settings& settings,
                                    const Roster& roster, wal::Log& log,
                                    machine::ReplicatedState& state) {
  wal::Folder& folder = directory.folder();
  const Mark mark = firstMarkOf(roster);
  state.commit(mark);
  wal::Result<std::uint64_t> size;
  const auto saveWhole = [&] {
    size = saveSnapshot(folder, mark.index, settings.blockBytes,
                        [&](SnapshotSink& sink) { state.save(sink); });
  };
  const bool isInDoubt = hasFailedSync(directory, state.machine());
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
