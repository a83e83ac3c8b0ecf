// Compares a store with what the cluster has, and keeps a backup of one that may have other data.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "machine/replicated.h"
#include "node/directory/directory.h"
#include "wal/block_reader.h"

namespace raft::node {

// A store that may be empty gets no copy beyond half of that, since a save() whose bytes never
// repeat would leave none for a store that has data.
constexpr std::uint64_t maxStoreCopies = 16;

// Gets the reason for which a store has no copy.
using OnUncopied = std::function<void(const std::string&)>;

// Keeps a backup in the folder, unless the store is known to be empty, and refuses if it cannot.
// Without a mark and without hasData(), it is most likely empty, so only an I/O error refuses it.
wal::Result<> copyStore(wal::Folder& folder, const machine::Machine& machine,
                        const OnUncopied& onUncopied);
// Call it before each load. It tries the copy again that has failed at the first start.
wal::Result<> keepOwedCopy(wal::Folder& folder, const machine::Machine& machine,
                           const OnUncopied& onUncopied);

// A hash of what the machine saves, below 2^63. Nothing if save() fails.
std::optional<std::uint64_t> hashOfStore(const machine::Machine& machine);
// Whether `save` gives exactly the bytes of the reader.
wal::Result<bool> savesExactly(const machine::Machine::Frozen& save, wal::BlockReader& reader);

}  // namespace raft::node
