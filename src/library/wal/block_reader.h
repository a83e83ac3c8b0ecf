// Snapshots and backups hold their data in one way: after a header, in blocks, each followed by a
// checksum. All blocks but the last are full. Empty data has one empty block.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "wal/folder.h"
#include "wal/limits.h"

namespace raft::wal {

struct BlockLayout {
  std::uint64_t headerBytes = 0;
  std::uint64_t blockBytes = 0;  // the size of a full block, without its checksum; at least 1
  std::uint64_t size = 0;        // all blocks together

  std::uint64_t blocks() const { return size == 0 ? 1 : (size - 1) / blockBytes + 1; }
  std::uint64_t offsetOf(std::uint64_t block) const {
    return headerBytes + block * (blockBytes + wordBytes);
  }
  std::uint64_t fileBytes() const { return headerBytes + size + blocks() * wordBytes; }
};

// Reads the blocks of a snapshot or a backup, and verifies each.
class BlockReader {
 public:
  // Gives the seed of a block's checksum from the block's number.
  using SeedOf = std::function<std::uint64_t(std::uint64_t)>;

  BlockReader(std::unique_ptr<File> file, std::string path, BlockLayout layout, SeedOf seedOf);

  const std::string& path() const { return path_; }
  // The bytes of all blocks together.
  std::uint64_t size() const { return layout_.size; }
  // The number of blocks, at least 1.
  std::uint64_t blocks() const { return layout_.blocks(); }
  // Returns the bytes of a block, counted from 0. Fails if it is damaged or does not exist.
  Result<std::string> block(std::uint64_t number);

 private:
  std::unique_ptr<File> file_;
  std::string path_;
  BlockLayout layout_;
  SeedOf seedOf_;
};

}  // namespace raft::wal
