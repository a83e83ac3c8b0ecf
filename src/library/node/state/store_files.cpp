#include "node/state/store_files.h"

#include <tuple>

#include "node/state/snapshot_stream.h"
#include "wal/format.h"

namespace raft::node {

namespace {

// It exists only while a sync runs, so a report of a hang that comes late finds nothing to rename.
std::string preparedRecord() {
  return fileName(FileKind::StoreFailed).append(wal::unfinishedSuffix);
}

bool becomesRecord(wal::Folder& folder, const std::string& name) {
  return folder.rename(name, fileName(FileKind::StoreFailed)).has_value();
}

// The record need not be durable, since a power cut also ends the page cache. A disk that has
// failed a sync may have no room for a new file, so the spare takes the record's name.
class RecordUnlessDone {
 public:
  explicit RecordUnlessDone(wal::Folder& folder) : folder_(folder) {}
  RecordUnlessDone(const RecordUnlessDone&) = delete;
  ~RecordUnlessDone() {
    for (int tries = 0; !isDone && tries < 3; ++tries) {
      isDone = becomesRecord(folder_, preparedRecord()) ||
               becomesRecord(folder_, fileName(FileKind::StoreSpare)) ||
               setMarker(folder_, FileKind::StoreFailed);
    }
  }
  bool isDone = false;

 private:
  wal::Folder& folder_;
};

}  // namespace

wal::Result<> syncWithoutHeader(wal::Folder& folder, machine::ReplicatedState& state,
                                const Mark& mark) {
  if (const auto file = folder.create(preparedRecord()); !file)
    return std::unexpected(file.error());
  recordIfThrows(folder, state.machine(), [&] { state.sync(mark); });
  wal::Result<> ended = folder.remove(preparedRecord());  // first, so that nobody publishes it
  if (ended) ended = setMarker(folder, FileKind::StoreFailed, false);
  return ended ? setMarker(folder, FileKind::StoreMarked) : ended;
}

wal::Result<std::uint64_t> syncStore(wal::Folder& folder, machine::ReplicatedState& state,
                                     const Mark& mark, std::uint32_t blockBytes) {
  if (const wal::Result<> synced = syncWithoutHeader(folder, state, mark); !synced)
    return std::unexpected(synced.error());
  return saveSnapshot(folder, mark.index, blockBytes,
                      [&](SnapshotSink& sink) { state.saveBareHeader(sink); });
}

void recordIfThrows(wal::Folder& folder, const machine::Machine& machine,
                    const std::function<void()>& write) {
  if (!machine.syncs()) return write();
  RecordUnlessDone record(folder);
  write();
  record.isDone = true;
}

void commitStore(wal::Folder& folder, machine::ReplicatedState& state, const Mark& mark) {
  recordIfThrows(folder, state.machine(), [&] { state.commit(mark); });
}

void recordHangingSync(wal::Folder& folder) { becomesRecord(folder, preparedRecord()); }

wal::Result<> prepareForFailedSync(Directory& directory, const machine::Machine& machine) {
  if (wal::Result<> removed = directory.folder().remove(preparedRecord()); !removed) return removed;
  return machine.syncs() ? directory.setMarker(FileKind::StoreSpare) : wal::Result<>();
}

bool hasFailedSync(const Directory& directory, const machine::Machine& machine) {
  return machine.syncs() && directory.has(FileKind::StoreFailed);
}

bool hasRoomToRewrite(const DiskUsage& disk, std::uint64_t snapshotBytes) {
  return disk.totalBytes == 0 || disk.freeBytes >= copiesInARewrite * snapshotBytes;
}

// If the marker outlived a load, a start would refuse the loaded data as foreign. Its absence only
// turns a refusal into a copy, so a failure to set it is no error.
wal::Result<bool> recordLoad(Directory& directory, const machine::ReplicatedState& state,
                             const std::function<bool()>& load) {
  const bool wasMarked = directory.has(FileKind::StoreMarked);
  // An earlier try may have ended between the removal and its sync.
  wal::Result<> removed =
      wasMarked ? directory.setMarker(FileKind::StoreMarked, false) : directory.folder().sync();
  if (!removed) {  // a failed sync names only the directory
    removed.error().path = directory.folder().pathOf(fileName(FileKind::StoreMarked));
    return std::unexpected(removed.error());
  }
  bool isLoaded = false;
  recordIfThrows(directory.folder(), state.machine(), [&] { isLoaded = load(); });
  if (wasMarked && isLoaded && state.storedMark() != Mark())
    std::ignore = directory.setMarker(FileKind::StoreMarked);
  return isLoaded;
}

bool isAboutStoreMarked(const wal::Folder& folder, const wal::Error& error) {
  return error.path == folder.pathOf(fileName(FileKind::StoreMarked));
}

wal::Result<> recordFirstStore(Directory& directory, std::uint64_t hash) {
  return directory.replaceMarker(wal::numberedName(fileName(FileKind::StoreFirst), hash));
}

std::optional<std::uint64_t> firstStoreIn(const Directory& directory) {
  const std::vector<std::string> names = directory.namesOf(FileKind::StoreFirst);
  return names.empty() ? std::nullopt : wal::numberInName(fileName(FileKind::StoreFirst), names[0]);
}

}  // namespace raft::node
