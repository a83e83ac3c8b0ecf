#include "wal/entry_index.h"

#include <algorithm>
#include <utility>

#include "raft/evicted.h"
#include "wal/record_body.h"

namespace raft::wal {

namespace {

// Performs the part of the write that falls into the run. A later write replaces an earlier one.
void performWithin(const EntryRun& run, const Write& write, raft::Log& log) {
  if (write.from == Index{0}) return;
  Index index = write.from - 1;
  for (const Entry& entry : write.entries) {
    ++index;
    if (index < run.first || index > std::min(run.last, log.lastIndex() + 1)) continue;
    log.truncateFrom(index);
    log.append(entry);
  }
}

}  // namespace

Result<raft::Log> EntryRun::read(Folder& folder) const {
  auto reader = SegmentReader::open(folder, records);
  if (!reader) return std::unexpected(reader.error());
  raft::Log log(first - 1, 0, {});
  while (reader->offset() < records.end) {
    const auto next = reader->next();
    if (!next) return std::unexpected(next.error());
    const std::optional<SegmentReader::Record>& record = *next;
    const auto writes = record ? decodeBody(record->body) : std::nullopt;
    if (!writes) return damage(reader->path(), reader->offset(), "the record there is broken");
    for (const Write& write : *writes) performWithin(*this, write, log);
  }
  if (log.lastIndex() == last && reader->chain() == records.chainAfter) return log;
  return damage(reader->path(), records.begin, "other records were written there");
}

void EntryIndex::add(const Write& write, const RecordRange& record) {
  if (write.from == Index{0}) return;
  while (!runs_.empty() && runs_.back().first >= write.from) runs_.pop_back();
  if (!runs_.empty()) runs_.back().last = std::min(runs_.back().last, write.from - 1);
  if (write.entries.empty()) return;
  const auto continues = [&](const EntryRun& run) {
    return run.last + 1 == write.from && run.records.segment == record.segment &&
           (run.records.end == record.end || record.end - run.records.begin <= readAheadBytes);
  };
  if (runs_.empty() || !continues(runs_.back())) runs_.push_back({write.from, 0, record});
  runs_.back().last = write.from + write.entries.size() - 1;
  runs_.back().records.end = record.end;
  runs_.back().records.chainAfter = record.chainAfter;
}

const EntryRun* EntryIndex::find(Index index) const {
  const auto run = std::ranges::lower_bound(runs_, index, {}, &EntryRun::last);
  return run != runs_.end() && run->first <= index ? &*run : nullptr;
}

void EntryIndex::forgetSegmentsBelow(std::uint64_t number) {
  const auto isBelow = [&](const EntryRun& run) { return run.records.segment < number; };
  runs_.erase(runs_.begin(), std::ranges::partition_point(runs_, isBelow));
}

Result<Entry> EntryReader::read(const raft::Log& log, Index index) {
  if (!isEvicted(log[index])) return log[index];
  if (index <= run_.baseIndex() || index > run_.lastIndex()) {
    const EntryRun* place = index_.find(index);
    RAFT_ASSERT(place != nullptr, "only entries on the disk are evicted");
    Result<raft::Log> run = place->read(folder_);
    if (!run) return std::unexpected(run.error());
    run_ = std::move(*run);
  }
  RAFT_ASSERT(run_.term(index) == log.term(index), "the disk has the entry that was evicted");
  return run_[index];
}

}  // namespace raft::wal
