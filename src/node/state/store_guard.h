// Decides whether a store without this member's mark may be overwritten.
//
// Each start, recovery and restore asks before it changes such a store. So a running member may
// load any fetched snapshot, after keepOwedCopy().
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "machine/replicated.h"
#include "wal/block_reader.h"
#include "wal/folder.h"

namespace raft::node {

constexpr std::uint64_t maxStoreCopies = 8;

struct Overwrite {
  std::function<bool()> isKnown = [] { return false; };  // whether the cluster has the same data
  bool isCopyEnough = false;  // in a restore, or if the data may be the rest of an interrupted load
};

// Succeeds if nothing would be lost. Refuses data that the cluster never had. Where that cannot be
// known, it first keeps a backup in the folder, and refuses if it cannot.
wal::Result<> guardStore(wal::Folder& folder, const machine::Machine& machine,
                         const Overwrite& overwrite);
// Call it before each load. It keeps the copy for which save() has failed at the first start.
wal::Result<> keepOwedCopy(wal::Folder& folder, const machine::Machine& machine);
bool isStoreCopy(const std::string& name);
// The paths of those backups.
std::vector<std::string> storeCopiesIn(wal::Folder& folder);

// A hash of what the machine saves, below 2^63. Nothing if save() fails.
std::optional<std::uint64_t> hashOfStore(const machine::Machine& machine);
// Whether the store has what it had before its first mark.
bool isFirstStore(wal::Folder& folder, const machine::Machine& machine);
// Refuses a store without a mark, if the log was applied to a seed that this store lacks.
wal::Result<> checkSeed(wal::Folder& folder, const machine::Machine& machine);
// Whether `save` gives exactly the bytes of the reader.
bool savesExactly(const machine::Machine::Frozen& save, wal::BlockReader& reader);

}  // namespace raft::node
