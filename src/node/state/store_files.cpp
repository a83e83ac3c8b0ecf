#include "node/state/store_files.h"

#include <algorithm>
#include <tuple>

#include "node/state/snapshot_stream.h"
#include "wal/format.h"

namespace raft::node {

namespace {

constexpr const char* syncingFileName = "store-syncing";
constexpr const char* markedFileName = "store-marked";
constexpr std::string_view firstStorePrefix = "store-first-";

wal::Result<> createRecord(wal::Folder& folder, const std::string& name) {
  if (folder.openToRead(name)) return {};
  const auto file = folder.create(name);
  if (!file) return std::unexpected(file.error());
  return {};
}

}  // namespace

// The record precedes the sync: after a failure, the disk may take none, or a kill may come first.
// It need not be durable, since a power cut also ends the page cache.
wal::Result<std::uint64_t> syncStore(wal::Folder& folder, machine::ReplicatedState& state,
                                     const Mark& mark, std::uint32_t blockBytes) {
  if (const wal::Result<> begun = createRecord(folder, syncingFileName); !begun)
    return std::unexpected(begun.error());
  state.sync(mark);
  if (const wal::Result<> ended = folder.rename(syncingFileName, markedFileName); !ended)
    return std::unexpected(ended.error());
  return saveSnapshot(folder, mark.index, blockBytes,
                      [&](SnapshotSink& sink) { state.saveBareHeader(sink); });
}

bool hasFailedSync(wal::Folder& folder, const machine::Machine& machine) {
  if (!machine.syncs()) return false;
  const auto names = folder.list();
  return !names || std::ranges::count(*names, syncingFileName) != 0;
}

wal::Result<> recordNoLoad(wal::Folder& folder) { return createRecord(folder, markedFileName); }

// An error here loses no data: this record only chooses between a refusal and a copy.
bool recordLoad(wal::Folder& folder, const machine::ReplicatedState& state,
                const std::function<bool()>& load) {
  if (!state.machine().keepsState() || mayHaveUnmarkedLoad(folder)) return load();
  if (folder.remove(markedFileName)) std::ignore = folder.sync();
  if (!load()) return false;
  if (state.storedMark() != Mark()) std::ignore = createRecord(folder, markedFileName);
  return true;
}

bool mayHaveUnmarkedLoad(wal::Folder& folder) { return !folder.openToRead(markedFileName); }

wal::Result<> setRecord(wal::Folder& folder, const char* name, bool isSet) {
  if (!isSet && !hasRecord(folder, name)) return {};
  const wal::Result<> changed = isSet ? createRecord(folder, name) : folder.remove(name);
  return changed ? folder.sync() : changed;
}

bool hasRecord(wal::Folder& folder, const char* name) {
  return folder.openToRead(name).has_value();
}

wal::Result<> recordFirstStore(wal::Folder& folder, std::uint64_t hash) {
  const std::string name = wal::numberedName(firstStorePrefix, hash);
  const std::optional<std::uint64_t> before = firstStoreIn(folder);
  wal::Result<> result = before && *before != hash
                             ? folder.rename(wal::numberedName(firstStorePrefix, *before), name)
                             : createRecord(folder, name);
  if (result) result = folder.sync();
  return result;
}

std::optional<std::uint64_t> firstStoreIn(wal::Folder& folder) {
  for (const std::string& name : folder.list().value_or(std::vector<std::string>())) {
    if (const auto hash = wal::numberInName(firstStorePrefix, name)) return hash;
  }
  return std::nullopt;
}

}  // namespace raft::node
