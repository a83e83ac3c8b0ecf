// For libFuzzer: no bytes crash the readers of a snapshot file and of the member file.
#include <fuzzer/FuzzedDataProvider.h>

#include "raft/assert.h"
#include "raft/random.h"
#include "wal/format.h"
#include "wal/member_file.h"
#include "wal/memory_folder_test_support.h"
#include "wal/snapshot_file.h"

namespace raft::wal {

namespace {

constexpr std::uint64_t lastIncluded = 7;

std::uint64_t drawNumber(FuzzedDataProvider& input) {
  return input.ConsumeBool() ? input.ConsumeIntegral<std::uint64_t>()
                             : input.ConsumeIntegral<std::uint8_t>();
}

// Bytes as they are, or with the checksum that lets them pass.
std::string drawPart(FuzzedDataProvider& input, std::uint64_t seed) {
  std::string bytes = input.ConsumeRandomLengthString();
  return input.ConsumeBool() ? bytes : withChecksum(bytes, seed);
}

std::string drawPreamble(FuzzedDataProvider& input, std::string_view magic) {
  return input.ConsumeBool() ? drawPart(input, 0) : encodePreamble(magic, drawNumber(input));
}

void readSnapshot(FuzzedDataProvider& input) {
  std::string file = drawPreamble(input, "RAFT-SNP");
  file += withChecksum(encodeWords({drawNumber(input), drawNumber(input), drawNumber(input)}), 0);
  for (std::uint64_t block = 0; input.remaining_bytes() > 0; ++block) {
    file += drawPart(input, hashWith(hashOf(lastIncluded), block));
  }
  MemoryFolder folder;
  folder.put(numberedName(snapshotPrefix, lastIncluded), file);
  const auto reader = openSnapshot(folder, lastIncluded);
  if (!reader) return;
  RAFT_ASSERT((*reader)->size() < file.size(), "the file justifies the size");
  std::uint64_t size = 0;
  for (std::uint64_t number = 0; number < (*reader)->blocks(); ++number) {
    const Result<std::string> block = (*reader)->block(number);
    if (!block) return;
    size += block->size();
  }
  RAFT_ASSERT(size == (*reader)->size(), "the blocks add up to the size");
}

void readMember(FuzzedDataProvider& input) {
  std::string file = drawPreamble(input, "RAFT-MBR");
  file += drawPart(input, 0);
  MemoryFolder folder;
  folder.put("member", file);
  const auto contents = readMemberFile(folder);
  if (!contents) return;
  const std::uint64_t format = readPreamble(file, "RAFT-MBR", "", latestMemberFormat).value_or(0);
  const bool isWritten = writeMemberFile(folder, contents->value_or("none"), format).has_value();
  RAFT_ASSERT(isWritten && folder.files().at("member") == file, "contents have one form");
}

}  // namespace

}  // namespace raft::wal

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  FuzzedDataProvider input(data, size);
  if (input.ConsumeBool()) {
    raft::wal::readSnapshot(input);
  } else {
    raft::wal::readMember(input);
  }
  return 0;
}
