// The log is the newest segment that begins with a checkpoint, and the segments that continue it.
//
// A checkpoint is the whole state. It replaces all segments before it, and so a file is never
// written again after a restart or a failed sync, when nobody knows which of its bytes are durable.
// Where a checkpoint would take too long or cannot read an entry, a copy replaces the last segment.
#include "wal/log.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "raft/evicted.h"
#include "wal/format.h"
#include "wal/log_replay.h"
#include "wal/record_body.h"
#include "wal/segment.h"

namespace raft::wal {

namespace {

std::uint64_t bytesOfEntries(const raft::Log& log, Index last) {
  std::uint64_t bytes = 0;
  for (const Entry& entry : log.between(log.baseIndex() + 1, std::min(last, log.lastIndex()))) {
    bytes += sizeof(Entry) + commandBytes(entry);
  }
  return bytes;
}

// A full disk may have no room for a new name.
Result<> retireSegmentsBelow(Folder& folder, std::uint64_t below) {
  const auto names = folder.list();
  if (!names) return std::unexpected(names.error());
  for (const std::string& name : *names) {
    const std::uint64_t number = numberInName(segmentPrefix, name).value_or(below);
    if (number >= below) continue;
    Result<> gone = folder.rename(name, numberedName(retiredPrefix, number));
    if (!gone && gone.error().code == Error::Code::DiskFull) gone = folder.remove(name);
    if (!gone) return gone;
  }
  return {};
}

}  // namespace

struct Log::State {
  Folder& folder;
  std::uint64_t identity;
  std::uint64_t segmentBytes;
  std::uint64_t highestNumber = 0;  // includes segments whose creation failed
  Persistent durable = {};
  CommitHistory commits = {};
  std::unique_ptr<SegmentWriter> tail = {};  // null if a checkpoint must come next
  bool needsSeal = false;
  bool retriesCheckpoint = false;
  bool keepsOldSegments = false;
  std::vector<RecordPlace> lastRecords = {};
  std::optional<Error> stoppedAt = {};
  EntryIndex index = {};
  std::optional<UnreadableEntry> unreadable = {};
  std::optional<RecordRange> tailToCopy = {};  // for reopen()
  bool retires = false;
  bool mayDefer = false;
  std::uint64_t compactedBytes = 0;  // of entries that only a checkpoint would remove

  bool canAppend() const { return tail && !tail->isBroken(); }

  void noteRecord() {
    if (!lastRecords.empty() && lastRecords.back().segment == tail->number())
      lastRecords.pop_back();
    lastRecords.push_back({tail->number(), tail->lastRecord().begin});
  }

  Result<std::unique_ptr<SegmentWriter>> createSegment(std::uint64_t number, std::uint64_t chain) {
    highestNumber = std::max(highestNumber, number);
    return SegmentWriter::create(folder, {identity, number}, chain, segmentBytes);
  }

  // Returns the entries from `first` on that fill about a record: at least one, if there is one.
  Result<Entries> entriesOfRecord(const raft::Log& log, Index first, EntryReader& reader) {
    const std::uint64_t bytes = std::min(segmentBytes, checkpointRecordBytes);
    raft::Log whole;
    for (std::uint64_t sum = 0; sum <= bytes && first <= log.lastIndex(); ++first) {
      Result<Entry> entry = reader.read(log, first);
      if (!entry) {
        unreadable = {first, entry.error()};
        return std::unexpected(entry.error());
      }
      sum += sizeof(Entry) + commandBytes(*entry);
      whole.append(std::move(*entry));
    }
    return whole.from(1);
  }

  Result<> writeState(SegmentWriter& segment, const Persistent& state, const CommitHistory& all,
                      EntryIndex& newIndex) {
    Write write{.id = 0, .currentTerm = state.currentTerm, .votedFor = state.votedFor};
    if (state.snapshot.exists()) write.snapshot = state.snapshot;
    write.from = state.log.baseIndex() + 1;
    EntryReader reader(folder, index);
    do {
      Result<Entries> entries = entriesOfRecord(state.log, write.from, reader);
      if (!entries) return std::unexpected(entries.error());
      write.entries = std::move(*entries);
      const Index next = write.from + write.entries.size();
      // The commits come first, since `inspect` of 0.15.0 seeks the snapshot in the last write.
      std::string body;
      if (next > state.log.lastIndex()) appendCommits(all.entries(), state, body);
      body += encodeBody({&write, 1});
      if (Result<> added = segment.addToCheckpoint(body); !added) return added;
      newIndex.add(write, segment.lastRecord());
      write.snapshot.reset();
      write.from = next;
    } while (write.from <= state.log.lastIndex());
    return {};
  }

  // After a failure, the tail stays only if no start can find the checkpoint in its place.
  Result<> writeCheckpoint(const Persistent& state, std::span<const EntryId> newCommits) {
    CommitHistory all = commits;
    all.addAll(newCommits);
    auto segment = createSegment(highestNumber + 1, 0);
    if (!segment) return std::unexpected(segment.error());
    EntryIndex newIndex = retires ? index : EntryIndex();
    Result<> result = writeState(**segment, state, all, newIndex);
    if (result) result = (*segment)->publish();
    if ((*segment)->mayBePublished()) tail.reset();
    // The older segments must be gone for good, or they would hide the loss of this one.
    if (result)
      result = retires ? retireSegmentsBelow(folder, highestNumber)
                       : removeNumbersBelow(folder, segmentPrefix, highestNumber);
    if (result) result = folder.sync();
    if (!result) return result;
    tail = std::move(*segment);
    index = std::move(newIndex);
    needsSeal = keepsOldSegments = false;
    lastRecords.clear();
    noteRecord();
    return {};
  }

  // The copy has the same records at the same offsets, and takes the segment's name in one step.
  Result<> copyTail(const RecordRange& records) {
    auto reader = SegmentReader::open(folder, records);
    if (!reader) return std::unexpected(reader.error());
    auto copy = createSegment(records.segment, records.chainBefore);
    if (!copy) return std::unexpected(copy.error());
    while (true) {
      const auto next = reader->next();
      if (!next) return std::unexpected(next.error());
      const std::optional<SegmentReader::Record>& record = *next;
      if (!record) break;
      if (Result<> added = (*copy)->addCopy(record->body); !added) return added;
    }
    if (reader->chain() != records.chainAfter)
      return damage(reader->path(), reader->offset(), "the record there is broken");
    Result<> result = (*copy)->addCopy("");  // a seal
    if (result) result = (*copy)->publish();
    if (!result) return result;
    tail = std::move(*copy);
    noteRecord();
    return {};
  }

  // The next segment is durable before this one announces it, so only damage can make it missing.
  Result<> beginNextSegment() {
    auto next = createSegment(tail->number() + 1, tail->chainAfterEnd());
    if (!next) return std::unexpected(next.error());
    Result<> result = (*next)->publish();
    if (result) result = tail->appendEnd();
    if (!result) return result;
    noteRecord();
    tail = std::move(*next);
    noteRecord();
    return {};
  }

  Result<> writeRecord(std::span<const Write> writes, const Persistent& after,
                       std::span<const EntryId> newCommits) {
    std::string body = encodeBody(writes);
    appendCommits(newCommits, after, body);
    Result<> result = tail->hasRoomFor(body) ? Result<>() : beginNextSegment();
    if (result) result = tail->append(body);
    if (result) {
      needsSeal = !writes.empty();
      for (const Write& write : writes) index.add(write, tail->lastRecord());
      noteRecord();
    }
    return result;
  }

  // An unreadable entry bars no write, even after a failed sync: the leader whose snapshot replaces
  // it may need this member's vote. A lack of room does, or records would use up the reserve.
  bool mayOmitCheckpoint(const Error& failure) const {
    return unreadable ? tail != nullptr : failure.code == Error::Code::DiskFull && canAppend();
  }
};

Log::Log(std::unique_ptr<State> state) : state_(std::move(state)) {}
Log::Log(Log&&) noexcept = default;
Log& Log::operator=(Log&&) noexcept = default;
Log::~Log() = default;

Result<Log> Log::read(Folder& folder, std::uint64_t identity, bool mayBeMissing,
                      std::uint64_t segmentBytes, ShortSegments shortSegments, OnDamage onDamage,
                      std::uint64_t windowBytes) {
  const auto headers = readHeaders(folder, identity);
  if (!headers) return std::unexpected(headers.error());
  auto state = std::make_unique<State>(State{folder, identity, segmentBytes});
  if (headers->empty()) {
    if (mayBeMissing) return Log(std::move(state));
    return missingLog(folder);
  }
  Replayed log{windowBytes};
  if (Result<> replayed = replay(folder, *headers, shortSegments, log); !replayed) {
    const Error& error = replayed.error();
    if (onDamage == OnDamage::Refuse || !error.isDamage()) return std::unexpected(error);
    state->stoppedAt = error;
  }
  // Each record was synced before the next one. So one in the last segment vouches for the others.
  const Entries entries = log.state.log.from(log.state.log.baseIndex() + 1);
  if (std::ranges::any_of(entries, isEvicted) && !state->stoppedAt && !log.hasCompacted &&
      headers->size() > 1 && log.tail.segment == headers->back().number &&
      log.tail.begin != log.tail.end) {
    state->tailToCopy = log.tail;
  }
  state->lastRecords = std::move(log.lastRecords);
  state->durable = std::move(log.state);
  state->commits = std::move(log.commits);
  state->index = std::move(log.index);
  state->highestNumber = headers->back().number;
  return Log(std::move(state));
}

const Persistent& Log::state() const { return state_->durable; }

const CommitHistory& Log::commits() const { return state_->commits; }

void Log::forgetCommits() { state_->commits = {}; }

const std::optional<Error>& Log::stoppedAt() const { return state_->stoppedAt; }

std::uint64_t Log::spareBytes() const { return state_->tail ? state_->tail->spareBytes() : 0; }

const std::vector<RecordPlace>& Log::lastRecords() const { return state_->lastRecords; }

std::uint64_t Log::highestSegment() const { return state_->highestNumber; }

Result<> Log::reopen() {
  const std::optional<RecordRange> records = state_->tailToCopy;
  if (!records || state_->tail) return append({});
  // An operator may just have copied the directory.
  for (auto number = state_->lastRecords.front().segment; number < records->segment; ++number) {
    const auto file = state_->folder.openToRead(numberedName(segmentPrefix, number));
    if (!file) return std::unexpected(file.error());
    if (Result<> synced = (*file)->sync(); !synced) return synced;
  }
  return state_->copyTail(*records);
}

Result<> Log::append(std::span<const Write> writes, std::span<const EntryId> commits) {
  Persistent next = state_->durable;  // shares its entries
  bool wantsCheckpoint = std::exchange(state_->retriesCheckpoint, false) || !state_->canAppend();
  std::uint64_t compacted = state_->compactedBytes;
  for (const Write& write : writes) {
    if (write.snapshot) compacted += bytesOfEntries(next.log, write.snapshot->lastIncludedIndex);
    perform(write, next);
    if (!write.snapshot) continue;
    const std::uint64_t copied = bytesOfEntries(next.log, next.log.lastIndex());
    wantsCheckpoint |= !state_->mayDefer || copied <= std::max(compacted, state_->segmentBytes);
  }
  wantsCheckpoint |= compacted != 0 && !state_->mayDefer;
  state_->unreadable.reset();
  Result<> result = wantsCheckpoint ? state_->writeCheckpoint(next, commits)
                                    : state_->writeRecord(writes, next, commits);
  if (wantsCheckpoint && !result && state_->mayOmitCheckpoint(result.error())) {
    state_->keepsOldSegments = true;
    result = state_->canAppend() ? Result<>() : state_->tail->replaceFile();
    if (result) result = state_->writeRecord(writes, next, commits);
  }
  if (!result) return result;
  state_->compactedBytes = wantsCheckpoint ? 0 : compacted;
  state_->durable = std::move(next);
  state_->commits.addAll(commits);
  return {};
}

void Log::evictUpTo(Index last) { evict(state_->durable.log, last); }

const EntryIndex& Log::index() const { return state_->index; }

std::optional<UnreadableEntry> Log::takeUnreadable() {
  return std::exchange(state_->unreadable, {});
}

void Log::enableRetiring() { state_->retires = true; }

void Log::forgetSegmentsBelow(std::uint64_t number) { state_->index.forgetSegmentsBelow(number); }

void Log::allowDeferring(bool mayDefer) { state_->mayDefer = mayDefer; }

Result<> Log::seal() { return state_->needsSeal ? append({}) : Result<>(); }

bool Log::keepsOldSegments() const { return state_->keepsOldSegments; }

void Log::retryCheckpoint() { state_->retriesCheckpoint = state_->needsSeal = true; }

void Log::abandonSegments() {
  state_->tail.reset();
  state_->needsSeal = true;
}

}  // namespace raft::wal
