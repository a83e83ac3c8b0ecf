#include "wal/log_replay.h"

#include <algorithm>

#include "raft/evicted.h"
#include "wal/record_body.h"

namespace raft::wal {

namespace {

// Whether the write meets the preconditions of raft::perform(), which would assert them.
bool canPerform(const Write& write, const Persistent& state) {
  Index base = state.log.baseIndex();
  Index last = state.log.lastIndex();
  if (write.snapshot) {
    const Index included = write.snapshot->lastIncludedIndex;
    if (!write.snapshot->exists() || included < base || included > Index{farthest}) return false;
    if (!state.log.matches(included, write.snapshot->lastIncludedTerm)) last = included;
    base = included;
  }
  return write.from == Index{0} || (base < write.from && write.from <= last + 1);
}

// Returns false if append() cannot have written the record in this state.
bool performRecord(const SegmentReader::Record& record, Replayed& log) {
  auto writes = decodeBody(record.body);
  if (!writes) return false;
  for (Write& write : *writes) {
    if (log.keepsCompacted && write.snapshot) {
      const EntryId last = {write.snapshot->lastIncludedIndex, write.snapshot->lastIncludedTerm};
      log.commits.add(last);
      if (log.state.log.matches(last.index, last.term)) write.snapshot.reset();
    }
    if (!canPerform(write, log.state)) return false;
    log.hasCompacted |= write.snapshot && log.state.log.lastIndex() != Index{0};
    perform(write, log.state);
    log.commits.addAll(commitsIn(write));
    log.index.add(write, record.range);
  }
  log.addedBytes += record.body.size();
  if (log.addedBytes > std::max(log.windowBytes / 4, costOfEvicting(log.state.log))) {
    log.addedBytes = 0;
    evict(log.state.log, startOfWindow(log.state.log, log.windowBytes));
  }
  return true;
}

// Performs the records of a segment. Returns whether the log continues in the next one.
Result<bool> replaySegment(SegmentReader& reader, Replayed& log) {
  while (true) {
    const auto next = reader.next();
    if (!next) return std::unexpected(next.error());
    const std::optional<SegmentReader::Record>& record = *next;
    if (record) {
      log.lastRecords.back().offset = record->offset;
      log.tail.end = record->range.end;
      log.tail.chainAfter = record->range.chainAfter;
    }
    if (!record || record->isEnd) return record.has_value();
    if (!performRecord(*record, log)) {
      return damage(reader.path(), record->offset, "the record there does not continue the log");
    }
  }
}

// A crash may leave a new segment before the previous one has its End record. It must be empty.
Result<> checkUnused(Folder& folder, std::span<const SegmentHeader> headers,
                     const SegmentReader& last) {
  for (const SegmentHeader& header : headers) {
    auto reader = SegmentReader::open(folder, header, 0);
    if (!reader) return std::unexpected(reader.error());
    const Result<bool> isUsed = reader->hasRecordFrom(0);
    if (!isUsed) return std::unexpected(isUsed.error());
    if (*isUsed) {
      return damage(last.path(), last.offset(),
                    "its records end there, and later records follow in " + reader->path());
    }
  }
  return {};
}

}  // namespace

Result<> replay(Folder& folder, std::span<const SegmentHeader> headers, ShortSegments shortSegments,
                Replayed& log) {
  std::uint64_t chain = 0;
  while (true) {
    auto reader = SegmentReader::open(folder, headers.front(), chain);
    if (!reader) return std::unexpected(reader.error());
    if (shortSegments == ShortSegments::Accept) reader->forgetSize();
    log.lastRecords.push_back({headers.front().number});
    log.tail = {headers.front().identity,
                headers.front().number,
                reader->offset(),
                reader->offset(),
                chain,
                chain};
    const Result<bool> continues = replaySegment(*reader, log);
    if (!continues) return std::unexpected(continues.error());
    const std::uint64_t next = headers.front().number + 1;
    headers = headers.subspan(1);
    if (!*continues) return checkUnused(folder, headers, *reader);
    if (headers.empty() || headers.front().number != next) {
      const std::uint64_t endRecord = reader->offset() - RecordHeader::bytes;
      return missingFile(folder.pathOf(numberedName(segmentPrefix, next)),
                         reader->path() + " announces it at offset " + std::to_string(endRecord));
    }
    chain = reader->chain();
  }
}

Result<std::vector<SegmentHeader>> readHeaders(Folder& folder, std::uint64_t identity) {
  const auto numbers = numbersIn(folder, segmentPrefix);
  if (!numbers) return std::unexpected(numbers.error());
  std::vector<SegmentHeader> headers;
  for (const std::uint64_t number : *numbers) {
    const auto header = readSegmentHeader(folder, identity, number);
    if (!header) return std::unexpected(header.error());
    if (header->checkpointEnd != 0) headers.clear();
    headers.push_back(*header);
  }
  if (headers.empty() || headers.front().checkpointEnd != 0) return headers;
  return missingFile(folder.pathOf(numberedName(segmentPrefix, headers.front().number - 1)),
                     folder.pathOf(headers.front().name()) + " continues it");
}

std::unexpected<Error> missingLog(const Folder& folder) {
  return std::unexpected(Error(Error::Code::Damaged, "The log is missing: " + folder.pathOf("") +
                                                         " has no file " +
                                                         std::string(segmentPrefix) + "NUMBER."));
}

Result<> checkSegments(Folder& folder, std::uint64_t identity,
                       std::span<const RecordPlace> records) {
  const auto headers = readHeaders(folder, identity);
  if (!headers) return std::unexpected(headers.error());
  if (headers->empty()) return missingLog(folder);
  for (std::uint64_t next = headers->front().number; const SegmentHeader& header : *headers) {
    if (header.number == next++) continue;
    return missingFile(folder.pathOf(numberedName(segmentPrefix, header.number - 1)),
                       folder.pathOf(header.name()) + " continues it");
  }
  for (const auto [segment, offset] : records) {
    if (segment < headers->front().number) continue;  // a checkpoint has replaced it
    if (segment > headers->back().number) {
      return missingFile(folder.pathOf(numberedName(segmentPrefix, segment)),
                         "the member needs it to start");
    }
    if (offset == 0) continue;
    if (Result<> found = checkRecordAt(folder, segment, offset); !found) return found;
  }
  return {};
}

}  // namespace raft::wal
