// A snapshot as a file of blocks, each with a checksum. Its name has its last included index.
#pragma once
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "raft/types.h"
#include "wal/block_reader.h"
#include "wal/folder.h"

namespace raft::wal {

// The file gets its name only in finish(). Without that, the destructor removes what was written.
// After a failure, all later calls fail.
class SnapshotWriter {
 public:
  // `purpose` is a word that keeps two unfinished files of one index apart. `blockBytes` is at
  // least 1.
  static Result<std::unique_ptr<SnapshotWriter>> create(Folder& folder, Index index,
                                                        std::string_view purpose,
                                                        std::uint32_t blockBytes);
  virtual ~SnapshotWriter() = default;
  virtual Result<> write(std::string_view bytes) = 0;
  // Makes the file and its name durable. Returns how many bytes write() has taken.
  virtual Result<std::uint64_t> finish() = 0;
};

// Checks the header and the size of the file, and none of its blocks.
Result<std::unique_ptr<BlockReader>> openSnapshot(Folder& folder, Index index);

}  // namespace raft::wal
