#include "node/state/snapshot_stream.h"

#include <algorithm>
#include <format>
#include <utility>

#include "node/state/ambiguous_load.h"
#include "node/state/store_files.h"
#include "node/words.h"
#include "raft/random.h"
#include "wal/format.h"
#include "wal/snapshot_file.h"

namespace raft::node {

namespace {

class FileSink final : public SnapshotSink {
 public:
  explicit FileSink(wal::SnapshotWriter& writer) : writer_(writer) {}
  void write(std::string_view bytes) override {
    if (result_) result_ = writer_.write(bytes);
    if (!bytes.empty()) ++pieces_;
  }
  // The first piece is the header of the ReplicatedState.
  bool hasMachinesBytes() const { return pieces_ > 1; }
  const wal::Result<>& result() const { return result_; }

 private:
  wal::SnapshotWriter& writer_;
  std::uint64_t pieces_ = 0;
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

// A store refuses an ambiguous snapshot: its next commit would hide the ambiguity from each later
// start.
wal::Result<bool> loadStore(wal::Folder& folder, wal::BlockReader& reader,
                            machine::ReplicatedState& state) {
  wal::Result<Directory> directory = Directory::list(folder);
  if (!directory) return std::unexpected(directory.error());
  wal::Result<bool> hasWorked = true;
  const wal::Result<bool> isLoaded = loadBlocks(reader, [&](SnapshotSource& source) {
    hasWorked = recordLoad(*directory, state, [&] { return state.load(source); });
    return hasWorked.value_or(false) && !source.isAmbiguous;
  });
  return hasWorked ? isLoaded : hasWorked;
}

wal::Result<bool> loadPart(wal::Folder& folder, wal::BlockReader& reader,
                           machine::ReplicatedState& state, SnapshotPart part) {
  if (part == SnapshotPart::Header) {
    FileSource source(reader);
    const bool isLoaded = state.loadHeader(source);
    if (!source.result()) return std::unexpected(source.result().error());
    return isLoaded;
  }
  if (state.machine().keepsState()) return loadStore(folder, reader, state);
  const LoadCalls calls{[&](SnapshotSink& sink) { state.save(sink); },
                        [&](SnapshotSource& source) { return state.load(source); },
                        [&] { state.resetMachine(); }, [&] { return state.isUntouched(); }};
  wal::Result<bool> hasWorked = true;
  const wal::Result<bool> isLoaded = loadBlocks(reader, [&](SnapshotSource& source) {
    return calls.load(source) && (hasWorked = hasLoadWorked(source, reader, calls)).has_value();
  });
  state.isDoubtful = !hasWorked.value_or(false);
  return hasWorked ? isLoaded : hasWorked;
}

}  // namespace

void ByteSum::write(std::string_view bytes) {
  for (const char byte : bytes) value += hashWith(1, static_cast<std::uint8_t>(byte));
}

wal::Error doubtfulLoad() {
  return {wal::Error::Code::Refused,
          "The state machine's load() has returned a positive number or an object, which may "
          "mean an error, and save() does not give the loaded bytes. So the stored data stays as "
          "it is. "
          "Let load() return a bool, and try again."};
}

wal::Result<std::uint64_t> saveSnapshot(wal::Folder& folder, Index index, std::uint32_t blockBytes,
                                        const machine::Machine::Frozen& save, IfEmpty ifEmpty,
                                        bool* hasMachinesBytes) {
  const auto writer = wal::SnapshotWriter::create(folder, index, "saved", blockBytes);
  if (!writer) return std::unexpected(writer.error());
  FileSink sink(**writer);
  save(sink);
  if (sink.isCorrupt) return std::unexpected(corruptState());
  if (!sink.result()) return std::unexpected(sink.result().error());
  if (hasMachinesBytes != nullptr) *hasMachinesBytes = sink.hasMachinesBytes();
  if (ifEmpty == IfEmpty::Discard && !sink.hasMachinesBytes()) return 0;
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
  const bool isLoaded = load(source);
  if (!source.result()) return std::unexpected(source.result().error());
  if (source.isCorrupt) return wal::damage(reader.path(), 0, "its data does not match its digest");
  return isLoaded;
}

}  // namespace raft::node
