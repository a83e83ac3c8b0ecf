// For libFuzzer: no segments crash the log's recovery, and a log that starts can be written anew.
#include <algorithm>

#include <fuzzer/FuzzedDataProvider.h>

#include "raft/assert.h"
#include "raft/codec.h"
#include "wal/log.h"
#include "wal/memory_folder_test_support.h"
#include "wal/segment.h"

namespace raft::wal {

namespace {

constexpr std::uint64_t identity = 1;

// Mostly the right value, so that the fuzzer gets past the checks.
std::uint64_t mostly(FuzzedDataProvider& input, std::uint64_t right) {
  const auto choice = input.ConsumeIntegral<std::uint8_t>();
  if (choice == 0xff) return input.ConsumeIntegral<std::uint64_t>();
  return choice == 0xfe ? right + input.ConsumeIntegralInRange<int>(-128, 127) : right;
}

std::string drawWrite(FuzzedDataProvider& input) {
  if (input.ConsumeBool()) return input.ConsumeRandomLengthString();
  const auto small = [&] { return mostly(input, input.ConsumeIntegralInRange(0, 7)); };
  Write write{.id = 1, .currentTerm = small(), .from = small()};
  if (input.ConsumeBool()) write.snapshot = Snapshot{small(), small()};
  const std::string command = input.ConsumeRandomLengthString();
  write.entries = {Entry{small(), std::string_view(command)}, Entry::noop(small())};
  std::string bytes;
  encode(write, bytes);
  return bytes;
}

std::string drawBody(FuzzedDataProvider& input) {
  std::string body;
  while (input.ConsumeBool()) {
    const std::string write = drawWrite(input);
    body += encodeWords({mostly(input, write.size())}) + write;
  }
  return body;
}

// The segment's checksums are right, whatever its fields are.
std::string drawSegment(FuzzedDataProvider& input, std::uint64_t number, std::uint64_t& chain) {
  const std::uint64_t checkpointEnd = number == 1 ? SegmentHeader::bytes + 1 : 0;
  const SegmentHeader segment{mostly(input, identity), mostly(input, number),
                              mostly(input, checkpointEnd), mostly(input, SegmentHeader::bytes)};
  std::string file = encodeSegmentHeader(segment);
  while (input.ConsumeBool()) {
    const bool isEnd = input.ConsumeBool();
    const std::string body = drawBody(input);
    const ZeroSummary summary = ZeroSummary::of(body);
    chain = mostly(input, checksum(body, chain));
    const RecordHeader header{isEnd,
                              mostly(input, body.size()),
                              mostly(input, file.size()),
                              chain,
                              {mostly(input, summary.zeros), mostly(input, summary.parity)}};
    file += encodeRecord(header, body, segment, file.size());
  }
  return file + std::string(RecordHeader::bytes, '\0');
}

void spoil(FuzzedDataProvider& input, std::string& file) {
  while (input.ConsumeBool()) {
    const auto offset = input.ConsumeIntegralInRange<std::uint64_t>(0, file.size());
    const auto length = input.ConsumeIntegral<std::uint8_t>();
    const bool isTorn = input.ConsumeBool();
    file.replace(offset, length,
                 isTorn ? std::string(length, '\0') : input.ConsumeRandomLengthString());
  }
}

void recover(FuzzedDataProvider& input) {
  MemoryFolder folder;
  std::uint64_t chain = 0;
  for (std::uint64_t number = 1; number <= 4 && input.remaining_bytes() > 0; ++number) {
    std::string file = drawSegment(input, number, chain);
    spoil(input, file);
    if (!file.empty()) folder.put(numberedName(segmentPrefix, number), file);
  }
  const auto before = folder.files();
  Result<Log> log = Log::read(folder, identity, false, 256);
  RAFT_ASSERT(folder.files() == before, "reading changes no byte");
  if (!log) return;
  const bool isWritten = log->append({}).has_value();
  const Result<Log> again = Log::read(folder, identity, false, 256);
  RAFT_ASSERT(isWritten && again && again->state() == log->state(), "a checkpoint keeps the state");
}

}  // namespace

}  // namespace raft::wal

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  FuzzedDataProvider input(data, size);
  raft::wal::recover(input);
  return 0;
}
