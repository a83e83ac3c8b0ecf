// What the data directory records about the store of a machine that keepsState().
#pragma once
#include <cstdint>
#include <functional>

#include "machine/replicated.h"
#include "node/directory/directory.h"
#include "node/host.h"

namespace raft::node {

// Syncs the store, and removes the records of a failed sync and of a load. If hasFailedSync(),
// load() must have written the store anew. An exception from sync() passes.
wal::Result<> syncWithoutHeader(wal::Folder& folder, machine::ReplicatedState& state,
                                const Mark& mark);
// Does that, and saves a bare header of that mark. Returns its size.
wal::Result<std::uint64_t> syncStore(wal::Folder& folder, machine::ReplicatedState& state,
                                     const Mark& mark, std::uint32_t blockBytes);
// Runs `write`. If it throws, that counts as a failed sync: a commit or a load may sync, too.
void recordIfThrows(wal::Folder& folder, const machine::Machine& machine,
                    const std::function<void()>& write);
// Commits within recordIfThrows().
void commitStore(wal::Folder& folder, machine::ReplicatedState& state, const Mark& mark);
// A running sync counts as failed until it succeeds. Any thread may call this.
void recordHangingSync(wal::Folder& folder);
// For a start. Removes what a kill within a sync has left, and sets FileKind::StoreSpare.
wal::Result<> prepareForFailedSync(Directory& directory);
// Whether the last sync() has failed, or may have. The store's data may then be in the page cache
// alone, whatever later syncs say. So only a whole snapshot may replace the log.
bool hasFailedSync(const Directory& directory, const machine::Machine& machine);
// A scratch file, the store's own journal, and the snapshot, which may be newer than the
// measurement.
constexpr std::uint64_t copiesInARewrite = 3;
// Whether load() is likely to find room to write a store of that size anew.
bool hasRoomToRewrite(const DiskUsage& disk, std::uint64_t snapshotBytes);

// Call it before a load into a store. Until the next sync, a start takes any data in the store for
// that of a snapshot: a load may replace the mark, too, and a crash may keep only a part of it.
wal::Result<> recordLoad(wal::Folder& folder, const machine::Machine& machine);

}  // namespace raft::node
