#include "node/state/ambiguous_load.h"

#include <algorithm>
#include <string>
#include <vector>

#include "node/state/snapshot_stream.h"

namespace raft::node {

namespace {

// So many rounds make it unlikely that a byte of a time stamp passes for one of the state.
constexpr int loadRounds = 8;

struct StringSink final : SnapshotSink {
  void write(std::string_view piece) override { bytes += piece; }
  std::string bytes;
};

std::string savedBy(const LoadCalls& calls) {
  StringSink sink;
  calls.save(sink);
  return std::move(sink.bytes);
}

wal::Result<> copyBlocks(wal::BlockReader& reader, SnapshotSink& sink) {
  for (std::uint64_t i = 0; i < reader.blocks(); ++i) {
    const wal::Result<std::string> block = reader.block(i);
    if (!block) return std::unexpected(block.error());
    sink.write(*block);
  }
  return {};
}

// For a state of a fixed size: whether some byte of save() is the stored one after each load, and
// never in a new object.
wal::Result<bool> takesStoredByte(wal::BlockReader& reader, const LoadCalls& calls) {
  if (savedBy(calls).size() != reader.size()) return false;
  if (calls.isUntouched()) return true;  // there is no such byte, and nothing to lose
  StringSink stored;
  if (const auto read = copyBlocks(reader, stored); !read) return std::unexpected(read.error());
  std::vector<bool> isTaken(stored.bytes.size(), true);
  for (int round = 0; round < loadRounds; ++round) {
    calls.dropState();
    std::string fresh;
    machine::failureOf([&] { fresh = savedBy(calls); });
    wal::Result<bool> isLoaded = loadBlocks(reader, calls.load);
    if (!isLoaded) return isLoaded;
    if (!*isLoaded) {
      return std::unexpected(wal::Error(
          wal::Error::Code::Refused,
          reader.path() + ": the state machine refuses the bytes that it has just loaded."));
    }
    const std::string loaded = savedBy(calls);
    if (fresh.size() != isTaken.size() || loaded.size() != isTaken.size()) return false;
    for (std::size_t i = 0; i < isTaken.size(); ++i)
      isTaken[i] = isTaken[i] && loaded[i] == stored.bytes[i] && fresh[i] != stored.bytes[i];
    if (std::ranges::count(isTaken, true) == 0) return false;
  }
  return true;
}

}  // namespace

wal::Result<bool> hasLoadWorked(const SnapshotSource& source, wal::BlockReader& reader,
                                const LoadCalls& calls) {
  if (!source.isAmbiguous) return true;
  ByteSum stored;
  if (const auto read = copyBlocks(reader, stored); !read) return std::unexpected(read.error());
  ByteSum saved;
  calls.save(saved);
  if (saved.value == stored.value) return true;
  return source.hasReturnedSize ? takesStoredByte(reader, calls) : false;
}

}  // namespace raft::node
