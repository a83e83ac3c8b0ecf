// What the data directory records about the store of a machine that keepsState().
//
// Each record is an empty file, which needs no block of the disk, and which 0.15.0 ignores.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>

#include "machine/replicated.h"
#include "wal/folder.h"

namespace raft::node {

// Syncs the store, and saves a bare header of that mark. Returns its size. An exception from sync()
// passes. If hasFailedSync(), it requires that load() has written the store anew.
wal::Result<std::uint64_t> syncStore(wal::Folder& folder, machine::ReplicatedState& state,
                                     const Mark& mark, std::uint32_t blockBytes);
// Whether the last sync() has failed, or may have. The store's data may then be in the page cache
// alone, whatever later syncs say. So only a whole snapshot may replace the log.
bool hasFailedSync(wal::Folder& folder, const machine::Machine& machine);

// Call it while the log has no snapshot, and so no load has ever begun.
wal::Result<> recordNoLoad(wal::Folder& folder);
// Runs `load`, which replaces the state, and keeps mayHaveUnmarkedLoad() right.
bool recordLoad(wal::Folder& folder, const machine::ReplicatedState& state,
                const std::function<bool()>& load);
// Whether a crash may leave the store with the data of a load, and without a mark.
bool mayHaveUnmarkedLoad(wal::Folder& folder);

// The store had data before its first mark, and the log is applied to that: see founder_check.h.
constexpr const char* seededRecord = "store-seeded";
// save() has failed at the first start, so the store must be copied before a load.
constexpr const char* uncopiedRecord = "store-uncopied";
// Creates or removes one of these two, durably.
wal::Result<> setRecord(wal::Folder& folder, const char* name, bool isSet);
bool hasRecord(wal::Folder& folder, const char* name);

constexpr std::uint64_t hashOfNoData = 1;  // stands for each store whose hasData() is false
// The hash of what the store had before its first mark.
wal::Result<> recordFirstStore(wal::Folder& folder, std::uint64_t hash);
std::optional<std::uint64_t> firstStoreIn(wal::Folder& folder);

}  // namespace raft::node
