#include "node/state/snapshot_stream.h"

#include <algorithm>
#include <format>
#include <utility>

#include "machine/save_check.h"
#include "node/state/store_files.h"
#include "node/words.h"
#include "wal/format.h"
#include "wal/snapshot_file.h"

namespace raft::node {

namespace {

class FileSink final : public SnapshotSink {
 public:
  FileSink(wal::SnapshotWriter& writer, std::string* copy) : writer_(writer), copy_(copy) {}
  void write(std::string_view bytes) override {
    if (result_) result_ = writer_.write(bytes);
    if (copy_ != nullptr && copy_->size() + bytes.size() > machine::maxTriedBytes)
      std::string().swap(*std::exchange(copy_, nullptr));
    if (copy_ != nullptr) copy_->append(bytes);
  }
  const wal::Result<>& result() const { return result_; }

 private:
  wal::SnapshotWriter& writer_;
  std::string* copy_;
  wal::Result<> result_ = {};
};

class FileSource final : public SnapshotSource {
 public:
  explicit FileSource(wal::BlockReader& reader) : reader_(reader), left_(reader.size()) {}

  std::string_view read(std::uint64_t size) override {
    size = std::min(size, left_);
    if (buffer_.size() - offset_ < size) fill(size);
    const std::string_view bytes = std::string_view(buffer_).substr(offset_, size);
    offset_ += bytes.size();
    left_ = bytes.size() < size ? 0 : left_ - size;
    return bytes;
  }
  std::uint64_t left() const override { return left_; }
  const wal::Result<>& result() const { return result_; }

 private:
  void fill(std::uint64_t size) {
    buffer_.erase(0, std::exchange(offset_, 0));
    while (result_ && buffer_.size() < size && nextBlock_ < reader_.blocks()) {
      const wal::Result<std::string> block = reader_.block(nextBlock_++);
      if (!block) {
        result_ = std::unexpected(block.error());
        return;
      }
      buffer_.reserve(size + block->size());
      buffer_ += *block;
    }
  }

  wal::BlockReader& reader_;
  std::uint64_t left_;
  std::uint64_t nextBlock_ = 0;
  std::string buffer_ = {};
  std::uint64_t offset_ = 0;  // in the buffer
  wal::Result<> result_ = {};
};

wal::Result<bool> loadPart(wal::Folder& folder, wal::BlockReader& reader,
                           machine::ReplicatedState& state, SnapshotPart part) {
  if (part == SnapshotPart::Header) {
    FileSource source(reader);
    const bool isLoaded = state.loadHeader(source);
    if (!source.result()) return std::unexpected(source.result().error());
    return isLoaded;
  }
  return loadBlocks(reader, [&](SnapshotSource& source) {
    bool isLoaded = false;
    recordIfThrows(folder, state.machine(), [&] { isLoaded = state.load(source); });
    return isLoaded;
  });
}

}  // namespace

wal::Result<std::uint64_t> saveSnapshot(wal::Folder& folder, Index index, std::uint32_t blockBytes,
                                        const machine::Machine::Frozen& save, std::string* copy) {
  const auto writer = wal::SnapshotWriter::create(folder, index, "saved", blockBytes);
  if (!writer) return std::unexpected(writer.error());
  FileSink sink(**writer, copy);
  save(sink);
  if (sink.isCorrupt) return std::unexpected(corruptState());
  if (!sink.result()) return std::unexpected(sink.result().error());
  return (*writer)->finish();
}

wal::Result<std::uint64_t> readSnapshot(wal::Folder& folder, Index index,
                                        machine::ReplicatedState& state, SnapshotPart part) {
  const auto reader = wal::openSnapshot(folder, index);
  if (!reader) return std::unexpected(reader.error());
  const wal::Result<bool> isLoaded = loadPart(folder, **reader, state, part);
  if (!isLoaded) return std::unexpected(isLoaded.error());
  if (*isLoaded) return (*reader)->size();
  if (const MachineVersion known = state.machine().knownVersion(); state.version() > known) {
    const std::string what =
        std::format("{}: the snapshot up to entry {}", folder.pathOf(""), index);
    return std::unexpected(
        wal::Error(wal::Error::Code::TooNew, needsVersion(what, state.version(), known)));
  }
  return std::unexpected(wal::Error(wal::Error::Code::Refused,
                                    std::format("{}: the state machine refuses the snapshot up to "
                                                "entry {}. Is this the program that wrote it?",
                                                folder.pathOf(""), index)));
}

// All blocks are checked first: a user's load() need not expect a stream that ends early.
wal::Result<bool> loadBlocks(wal::BlockReader& reader,
                             const std::function<bool(SnapshotSource&)>& load) {
  for (std::uint64_t number = 0; number < reader.blocks(); ++number) {
    const wal::Result<std::string> block = reader.block(number);
    if (!block) return std::unexpected(block.error());
  }
  FileSource source(reader);
  bool isLoaded = false;
  const std::string breach = machine::breachOf([&] { isLoaded = load(source); });
  if (!source.result()) return std::unexpected(source.result().error());
  if (!breach.empty()) {
    return std::unexpected(wal::Error(wal::Error::Code::Refused,
                                      std::format("{} is intact. {}", reader.path(), breach)));
  }
  if (source.isCorrupt) return wal::damage(reader.path(), 0, "its data does not match its digest");
  return isLoaded;
}

}  // namespace raft::node
