#include "wal/generations.h"

#include <algorithm>
#include <map>
#include <ranges>

#include "wal/log_replay.h"
#include "wal/record_body.h"

namespace raft::wal {

namespace {

Result<> addSegment(Folder& folder, const SegmentHeader& header, std::span<const Generation> known,
                    std::vector<Generation>& all) {
  if (header.checkpointEnd == 0) {
    if (!all.empty() && all.back().segments.back().number + 1 == header.number)
      all.back().segments.push_back(header);
    return {};
  }
  const auto same = std::ranges::lower_bound(known, header.number, {}, &Generation::firstSegment);
  const bool isKnown = same != known.end() && same->firstSegment() == header.number;
  const Result<EntryId> base = isKnown ? Result<EntryId>(same->base) : readBase(folder, header);
  if (!base) return std::unexpected(base.error());
  all.push_back({*base, {header}});
  return {};
}

// A leader's entries before a committed one of its term are committed, too.
Index committedPrefix(const raft::Log& log, EntryId commit) {
  const Index index = std::min(commit.index, log.lastIndex());
  return log.matches(index, commit.term) ? index : log.baseIndex();
}

// The term with which the segment has last written that entry, or 0 if it has cut the log before
// it. A snapshot up to that entry sets `entry.term`.
Result<std::optional<Term>> termIn(Folder& folder, const SegmentHeader& segment, EntryId& entry) {
  auto reader = SegmentReader::open(folder, segment, 0);
  if (!reader) return std::unexpected(reader.error());
  reader->forgetChain();
  std::optional<Term> found;
  while (true) {
    const auto next = reader->next();
    if (!next) return std::unexpected(next.error());
    const std::optional<SegmentReader::Record>& record = *next;
    if (!record) return found;
    for (const Write& write : decodeBody(record->body).value_or(std::vector<Write>())) {
      if (write.snapshot && write.snapshot->lastIncludedIndex == entry.index)
        entry.term = write.snapshot->lastIncludedTerm;
      if (write.from == Index{0} || write.from > entry.index) continue;
      const std::uint64_t place = entry.index.value - write.from.value;
      found = place < write.entries.size() ? write.entries[place].term : Term{0};
    }
  }
}

}  // namespace

Result<EntryId> readBase(Folder& folder, const SegmentHeader& checkpoint) {
  auto reader = SegmentReader::open(folder, checkpoint, 0);
  if (!reader) return std::unexpected(reader.error());
  const auto next = reader->next();
  if (!next) return std::unexpected(next.error());
  const std::optional<SegmentReader::Record>& record = *next;
  const auto writes = record ? decodeBody(record->body) : std::nullopt;
  if (!writes) return damage(reader->path(), SegmentHeader::bytes, "the record there is broken");
  for (const Write& write : *writes) {
    if (write.snapshot)
      return EntryId{write.snapshot->lastIncludedIndex, write.snapshot->lastIncludedTerm};
  }
  return EntryId();
}

Result<bool> hasEntry(Folder& folder, const Generation& generation, EntryId entry) {
  for (const SegmentHeader& segment : generation.segments | std::views::reverse) {
    const auto found = termIn(folder, segment, entry);
    if (!found && found.error().code == Error::Code::Damaged) return false;
    if (!found) return std::unexpected(found.error());
    if (const std::optional<Term>& term = *found)
      return term != Term{0} && (entry.term == Term{0} || entry.term == term);
  }
  return false;
}

Result<std::vector<Generation>> listGenerations(Folder& folder, std::uint64_t identity,
                                                std::span<const Generation> known,
                                                bool needsLiveLog) {
  // In this order, it misses no segment that another thread retires meanwhile.
  std::map<std::uint64_t, std::string_view> prefixes;
  for (const std::string_view prefix : {segmentPrefix, retiredPrefix}) {
    const auto numbers = numbersIn(folder, prefix);
    if (!numbers) return std::unexpected(numbers.error());
    for (const std::uint64_t number : *numbers) prefixes.emplace(number, prefix);
  }
  std::vector<Generation> all;
  for (const auto& [number, prefix] : prefixes) {
    const auto header = readSegmentHeader(folder, identity, number, prefix);
    const Result<> added =
        header ? addSegment(folder, *header, known, all) : std::unexpected(header.error());
    if (added) continue;
    const bool isNeeded =
        needsLiveLog && prefix == segmentPrefix && added.error().code == Error::Code::Unreadable;
    if (isNeeded || !added.error().isDamage()) return std::unexpected(added.error());
  }
  return all;
}

const Generation* generationAfter(std::span<const Generation> generations, Index index) {
  for (const Generation& each : generations | std::views::reverse) {
    if (each.base.index <= index) return &each;
  }
  return nullptr;
}

Result<GenerationLog> readGeneration(Folder& folder, const Generation& generation, EntryId commit) {
  Replayed read{.windowBytes = readAheadBytes, .keepsCompacted = true};
  const Result<> whole = replay(folder, generation.segments, ShortSegments::Refuse, read);
  if (!whole && !whole.error().isDamage()) return std::unexpected(whole.error());
  const raft::Log& log = read.state.log;
  Index committed = std::max(log.baseIndex(), committedPrefix(log, commit));
  for (const EntryId& stored : read.commits.entries())
    committed = std::max(committed, committedPrefix(log, stored));
  return GenerationLog{log, read.index, committed,
                       whole ? std::nullopt : std::optional(whole.error())};
}

}  // namespace raft::wal
