// A snapshot file:
//
//    0  24   the preamble
//   24   8   the last included index
//   32   8   the bytes of a full block
//   40   8   the bytes of all blocks together
//   48   8   the checksum of these three
//   56       the blocks, each followed by a checksum whose seed has the index and its number
//
// All blocks but the last are full. Only the one block of an empty snapshot is empty.
#include "wal/snapshot_file.h"

#include <algorithm>
#include <utility>

#include "raft/assert.h"
#include "raft/random.h"
#include "wal/format.h"

namespace raft::wal {

namespace {

constexpr std::string_view snapshotMagic = "RAFT-SNP";
constexpr std::uint64_t snapshotHeaderBytes = preambleBytes + 4 * wordBytes;

std::uint64_t seedOfSnapshotBlock(Index index, std::uint64_t number) {
  return hashWith(hashOf(index.value), number);
}

// Whether a file of that size has this layout. The layout comes from the disk, and may be absurd.
bool matchesFileSize(const BlockLayout& layout, std::uint64_t fileBytes) {
  if (layout.blockBytes == 0 || layout.blockBytes > maxSnapshotBlockBytes) return false;
  if (layout.size > fileBytes || layout.blocks() > fileBytes / wordBytes) return false;
  return layout.fileBytes() == fileBytes;  // the checks above keep this sum from overflowing
}

class BlockWriter final : public SnapshotWriter {
 public:
  BlockWriter(std::unique_ptr<NewFile> file, Index index, std::uint64_t blockBytes)
      : file_(std::move(file)), index_(index), layout_{snapshotHeaderBytes, blockBytes} {}

  Result<> write(std::string_view bytes) override {
    while (status_ && !bytes.empty()) {
      const std::string_view part = bytes.substr(0, layout_.blockBytes - block_.size());
      block_ += part;
      layout_.size += part.size();
      bytes.remove_prefix(part.size());
      if (block_.size() == layout_.blockBytes) status_ = writeBlock();
    }
    return status_;
  }

  Result<std::uint64_t> finish() override {
    if (status_ && written_ < layout_.blocks()) status_ = writeBlock();
    if (status_) status_ = file_->file().write(0, header());
    if (status_) status_ = file_->publish(numberedName(snapshotPrefix, index_.value));
    if (!status_) return std::unexpected(status_.error());
    return layout_.size;
  }

 private:
  std::string header() const {
    return encodePreamble(snapshotMagic) +
           withChecksum(encodeWords({index_.value, layout_.blockBytes, layout_.size}), 0);
  }

  Result<> writeBlock() {
    block_ = withChecksum(std::move(block_), seedOfSnapshotBlock(index_, written_));
    Result<> result = file_->file().write(layout_.offsetOf(written_++), block_);
    unsyncedBytes_ += block_.size();
    block_.clear();
    if (!result || unsyncedBytes_ < maxUnsyncedSnapshotBytes) return result;
    unsyncedBytes_ = 0;
    return file_->file().sync();
  }

  std::unique_ptr<NewFile> file_;
  Index index_;
  BlockLayout layout_;
  std::string block_;
  std::uint64_t written_ = 0;  // blocks
  std::uint64_t unsyncedBytes_ = 0;
  Result<> status_;  // a failure is final: a second sync may succeed although bytes are lost
};

Result<BlockLayout> readLayout(File& file, const std::string& path, Index index) {
  const auto header = file.read(0, snapshotHeaderBytes);
  if (!header) return std::unexpected(header.error());
  if (Result<> known = checkPreamble(*header, snapshotMagic, path); !known) {
    return std::unexpected(known.error());
  }
  const auto words = checkedWords<3>(*header, preambleBytes, 0);
  if (!words) return damage(path, preambleBytes, "its header is truncated or has a wrong checksum");
  const auto [found, blockBytes, size] = *words;
  if (found != index.value) {
    return damage(path, preambleBytes, "it is the snapshot of index " + std::to_string(found));
  }
  const BlockLayout layout{snapshotHeaderBytes, blockBytes, size};
  const auto fileBytes = file.size();
  if (!fileBytes) return std::unexpected(fileBytes.error());
  if (!matchesFileSize(layout, *fileBytes)) {
    return damage(path, *fileBytes, "it ends there, and its header gives another size");
  }
  return layout;
}

}  // namespace

Result<std::unique_ptr<SnapshotWriter>> SnapshotWriter::create(Folder& folder, Index index,
                                                               std::string_view purpose,
                                                               std::uint32_t blockBytes) {
  RAFT_ASSERT(blockBytes > 0, "a block has room for a byte");
  auto file = NewFile::create(
      folder, numberedName(snapshotPrefix, index.value) + "." + std::string(purpose));
  if (!file) return std::unexpected(file.error());
  return std::make_unique<BlockWriter>(std::move(*file), index, blockBytes);
}

Result<std::unique_ptr<BlockReader>> openSnapshot(Folder& folder, Index index) {
  const std::string name = numberedName(snapshotPrefix, index.value);
  auto file = folder.openToRead(name);
  if (!file) return std::unexpected(file.error());
  const auto layout = readLayout(**file, folder.pathOf(name), index);
  if (!layout) return std::unexpected(layout.error());
  const auto seedOf = [index](std::uint64_t number) { return seedOfSnapshotBlock(index, number); };
  return std::make_unique<BlockReader>(std::move(*file), folder.pathOf(name), *layout, seedOf);
}

}  // namespace raft::wal
