#include "wal/block_reader.h"

#include <algorithm>
#include <utility>

#include "wal/format.h"

namespace raft::wal {

BlockReader::BlockReader(std::unique_ptr<File> file, std::string path, BlockLayout layout,
                         SeedOf seedOf)
    : file_(std::move(file)), path_(std::move(path)), layout_(layout), seedOf_(std::move(seedOf)) {}

Result<std::string> BlockReader::block(std::uint64_t number) {
  if (number >= blocks()) {
    return fileError(path_, {}, path_ + " has no block " + std::to_string(number) + ".");
  }
  const std::uint64_t offset = layout_.offsetOf(number);
  const std::uint64_t length = std::min(layout_.blockBytes, size() - number * layout_.blockBytes);
  auto bytes = file_->read(offset, length + wordBytes);
  if (!bytes) return bytes;
  if (bytes->size() != length + wordBytes || !hasChecksum(*bytes, seedOf_(number))) {
    return damage(path_, offset, "the block there has a wrong checksum");
  }
  bytes->resize(length);
  return bytes;
}

}  // namespace raft::wal
