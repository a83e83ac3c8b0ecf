#include "node/state/first_state.h"

#include "node/state/snapshot_stream.h"
#include "node/state/store_files.h"
#include "raft/random.h"
#include "wal/format.h"

namespace raft::node {

namespace {

constexpr std::uint64_t hashOfNoData = 1;

std::uint64_t hashOfSeed(const Directory& directory) {
  const std::vector<std::string> names = directory.namesOf(FileKind::StoreFirst);
  if (names.empty()) return hashOfNoData;
  return wal::numberInName(fileName(FileKind::StoreFirst), names[0]).value_or(hashOfNoData);
}

struct SeedHash final : SnapshotSink {  // a stored format
  void write(std::string_view bytes) override {
    for (const char byte : bytes) hash = hashWith(hash + 1, static_cast<std::uint8_t>(byte)) >> 1;
  }
  std::uint64_t hash = 0;
};

}  // namespace

Mark firstMarkOf(const Roster& roster) { return markOf(roster, 1, 1); }

// After a failed sync, the store may still lose its mark. The snapshot then replaces it.
wal::Result<Resumed> saveFirstState(const Directory& directory, const Settings& settings,
                                    const Roster& roster, wal::Log& log,
                                    machine::ReplicatedState& state) {
  wal::Folder& folder = directory.folder();
  const Mark mark = firstMarkOf(roster);
  state.commit(mark);
  const bool isInDoubt = hasFailedSync(directory, state.machine());
  const auto saveWhole = [&](SnapshotSink& sink) { state.save(sink); };
  const wal::Result<std::uint64_t> size =
      isInDoubt ? saveSnapshot(folder, mark.index, settings.blockBytes, saveWhole)
                : syncStore(folder, state, mark, settings.blockBytes);
  if (!size) return std::unexpected(size.error());
  Write write{.id = 0, .currentTerm = mark.term};
  write.snapshot = Snapshot{.lastIncludedIndex = mark.index,
                            .lastIncludedTerm = mark.term,
                            .configuration = ServerSet::firstServers(roster.founders)};
  wal::Result<> written = isInDoubt ? recordLoad(folder, state.machine()) : wal::Result<>();
  if (written) written = log.append({&write, 1});
  if (!written) return std::unexpected(written.error());
  return Resumed{.applied = mark,
                 .snapshotBytes = *size,
                 .isSnapshotWhole = isInDoubt,
                 .isStoreInDoubt = isInDoubt};
}

bool restsOnSeed(const Directory& directory, const Log& log, const machine::Machine& machine) {
  return machine.keepsState() && log.baseIndex() == Index{0} && log.lastIndex() != Index{0} &&
         hashOfSeed(directory) != hashOfNoData;
}

bool isSeed(const Directory& directory, const machine::Machine& machine) {
  SeedHash saved;
  machine.save(saved);
  return saved.hash == hashOfSeed(directory);
}

}  // namespace raft::node
