// Verifies the old snapshots of a history, a few blocks at a time.
#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "node/limits.h"
#include "wal/format.h"
#include "wal/snapshot_file.h"

namespace raft::node {

class OldSnapshotScrub {
 public:
  struct Flaw {
    Index snapshot;
    wal::Error damage;
  };

  // It looks at those before `newest`.
  std::optional<Flaw> step(wal::Folder& folder, Index newest) {
    auto all = wal::numbersIn(folder, wal::snapshotPrefix).value_or(std::vector<std::uint64_t>());
    std::erase_if(all, [&](Index it) { return it >= newest; });
    if (all.empty()) return std::nullopt;
    const auto found = std::ranges::lower_bound(all, snapshot_);
    const std::uint64_t snapshot = found == all.end() ? all.front() : *found;
    if (std::exchange(snapshot_, snapshot) != snapshot) block_ = 0;
    const wal::Result<bool> isAtEnd = checkBlocks(folder);
    // The file is deleted for it, so a failed read counts only the second time in a row.
    isSuspect_ = !isSuspect_ && !isAtEnd && isAtEnd.error().code == wal::Error::Code::Unreadable;
    if (isSuspect_ || !isAtEnd.value_or(true)) return std::nullopt;
    ++snapshot_;
    block_ = 0;
    if (isAtEnd || !isAtEnd.error().isDamage()) return std::nullopt;
    return Flaw{snapshot, isAtEnd.error()};
  }

 private:
  wal::Result<bool> checkBlocks(wal::Folder& folder) {
    const auto reader = wal::openSnapshot(folder, snapshot_);
    if (!reader) return std::unexpected(reader.error());
    const std::uint64_t end = std::min((*reader)->blocks(), block_ + blocksPerFileCheck);
    for (; block_ < end; ++block_) {
      if (const auto block = (*reader)->block(block_); !block)
        return std::unexpected(block.error());
    }
    return block_ >= (*reader)->blocks();
  }

  std::uint64_t snapshot_ = 0;
  std::uint64_t block_ = 0;
  bool isSuspect_ = false;
};

}  // namespace raft::node
