#include "node/state/store_files.h"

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
  return ended ? setMarker(folder, FileKind::StoreLoading, false) : ended;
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
  if (!machine.keepsState()) return write();
  RecordUnlessDone record(folder);
  write();
  record.isDone = true;
}

void commitStore(wal::Folder& folder, machine::ReplicatedState& state, const Mark& mark) {
  recordIfThrows(folder, state.machine(), [&] { state.commit(mark); });
}

void recordHangingSync(wal::Folder& folder) { becomesRecord(folder, preparedRecord()); }

wal::Result<> prepareForFailedSync(Directory& directory) {
  if (wal::Result<> removed = directory.folder().remove(preparedRecord()); !removed) return removed;
  return directory.setMarker(FileKind::StoreSpare);
}

bool hasFailedSync(const Directory& directory, const machine::Machine& machine) {
  return machine.keepsState() && directory.has(FileKind::StoreFailed);
}

bool hasRoomToRewrite(const DiskUsage& disk, std::uint64_t snapshotBytes) {
  return disk.totalBytes == 0 || disk.freeBytes >= copiesInARewrite * snapshotBytes;
}

wal::Result<> recordLoad(wal::Folder& folder, const machine::Machine& machine) {
  return machine.keepsState() ? setMarker(folder, FileKind::StoreLoading) : wal::Result<>();
}

}  // namespace raft::node
