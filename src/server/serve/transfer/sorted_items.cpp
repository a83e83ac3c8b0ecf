// A run is a sequence of records in their order. A record is a RecordHead, the key, and the item as
// a snapshot has it. Only the process that writes a run reads it.
#include "serve/transfer/sorted_items.h"

#include <algorithm>
#include <cstring>
#include <tuple>
#include <utility>

#include "redis/keyspace/snapshot.h"
#include "redis/versions.h"
#include "runtime/backup_path.h"
#include "runtime/callback_sink.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/limits.h"
#include "wal/format.h"

namespace raft::serve::transfer {
namespace {

struct RecordHead {
  std::uint64_t database = 0;
  std::uint64_t rank = 0;
  std::uint64_t keyBytes = 0;
  std::uint64_t savedBytes = 0;
  std::uint64_t memoryBytes = 0;
};

RecordHead headOf(std::string_view record) {
  RecordHead head;
  std::memcpy(&head, record.data(), sizeof head);
  return head;
}

// Needs only the head and the key.
std::tuple<std::uint64_t, std::uint64_t, std::string_view> orderOf(std::string_view record) {
  const RecordHead head = headOf(record);
  return {head.database, head.rank, record.substr(sizeof head, head.keyBytes)};
}

class SavedItem final : public SnapshotSource {
 public:
  explicit SavedItem(std::string_view bytes) : rest_(bytes) { version = redis::latestVersion; }

  std::string_view read(std::uint64_t size) override {
    const std::string_view bytes = rest_.substr(0, size);
    rest_.remove_prefix(bytes.size());
    return bytes;
  }
  std::uint64_t left() const override { return rest_.size(); }

 private:
  std::string_view rest_;
};

}  // namespace

class SpillFile final : public SnapshotSink {
 public:
  explicit SpillFile(wal::Folder& folder, int exitCode = exitFailure) {
    const std::string name = runtime::unfinishedBackupStem() + std::string(wal::unfinishedSuffix);
    file_ = require(folder.create(name), exitCode);
    require(folder.remove(name), exitCode);
  }

  std::uint64_t size() const { return flushedBytes_ + buffer_.size(); }

  void write(std::string_view bytes) override {
    if (buffer_.size() + bytes.size() > fileBufferBytes) writeThrough(std::exchange(buffer_, {}));
    bytes.size() > fileBufferBytes ? writeThrough(bytes) : void(buffer_ += bytes);
  }

  std::string read(std::uint64_t offset, std::uint64_t size) {
    writeThrough(std::exchange(buffer_, {}));
    std::string bytes = require(file_->read(offset, size));
    if (bytes.empty()) throw Failure("A temporary file is truncated.");
    return bytes;
  }

 private:
  void writeThrough(std::string_view bytes) {
    require(file_->write(flushedBytes_, bytes));
    flushedBytes_ += bytes.size();
  }

  std::unique_ptr<wal::File> file_;
  std::uint64_t flushedBytes_ = 0;
  std::string buffer_ = {};
};

// Holds the head and the key of one record. The item stays in the file until it is passed on.
class RunReader {
 public:
  RunReader(SpillFile& file, std::uint64_t begin, std::uint64_t end)
      : file_(&file), offset_(begin), end_(end) {
    readFront();
  }

  // Empty at the end of the run.
  const std::string& front() const { return front_; }

  // Writes the item of that record, unless `sink` is null, and goes on to the next record.
  void pop(SnapshotSink* sink) {
    read(headOf(front_).savedBytes, [&](std::string_view bytes) {
      if (sink != nullptr) sink->write(bytes);
    });
    readFront();
  }

 private:
  void readFront() {
    front_.clear();
    if (offset_ == end_ && used_ == buffer_.size()) return;
    const auto append = [&](std::string_view bytes) { front_ += bytes; };
    read(sizeof(RecordHead), append);
    read(headOf(front_).keyBytes, append);
  }

  void read(std::uint64_t size, const auto& take) {
    while (size > 0) {
      if (used_ == buffer_.size()) {
        buffer_ = file_->read(offset_, std::min<std::uint64_t>(fileBufferBytes, end_ - offset_));
        offset_ += buffer_.size();
        used_ = 0;
      }
      const std::string_view piece = std::string_view(buffer_).substr(used_, size);
      take(piece);
      used_ += piece.size();
      size -= piece.size();
    }
  }

  SpillFile* file_;
  std::uint64_t offset_;  // where the bytes after the buffer begin
  std::uint64_t end_;
  std::string buffer_ = {};
  std::size_t used_ = 0;  // how much of the buffer is consumed
  std::string front_ = {};
};

SortedItems::SortedItems(wal::Folder& folder, std::uint64_t salt, Progress& progress)
    : folder_(folder),
      salt_(salt),
      progress_(progress),
      file_(std::make_unique<SpillFile>(folder, exitBadInput)) {}

SortedItems::~SortedItems() = default;

void SortedItems::add(redis::DatabaseIndex database, const redis::Item& item) {
  std::string& record = records_.emplace_back(sizeof(RecordHead), '\0');
  record += item.key();
  const std::size_t frontBytes = record.size();
  runtime::CallbackSink sink([&](std::string_view bytes) { record += bytes; });
  redis::saveItem(sink, item);
  const RecordHead head = {database, redis::xxh3(item.key(), salt_), item.key().size(),
                           record.size() - frontBytes, item.bytes()};
  std::memcpy(record.data(), &head, sizeof head);
  ++added_;
  recordBytes_ += record.size();
  if (recordBytes_ >= runBytes) spill();
}

void SortedItems::spill() {
  std::ranges::sort(records_, {}, orderOf);
  const std::uint64_t begin = file_->size();
  for (const std::string& record : records_) file_->write(record);
  runs_.push_back({begin, file_->size()});
  records_.clear();
  recordBytes_ = 0;
}

// Even a single run is merged once, which drops its duplicates and counts the rest.
SortedItems::Totals SortedItems::sort() {
  spill();
  Totals totals;
  do {
    progress_.begin("Sorting", added_);
    totals = {};
    auto merged = std::make_unique<SpillFile>(folder_);
    std::vector<Run> longer;
    for (std::span<const Run> rest = runs_; !rest.empty();) {
      const std::span<const Run> some = rest.first(std::min(rest.size(), runsPerMerge));
      const std::uint64_t begin = merged->size();
      merge(some, *merged, totals);
      longer.push_back({begin, merged->size()});
      rest = rest.subspan(some.size());
    }
    file_ = std::move(merged);
    runs_ = std::move(longer);
  } while (runs_.size() > 1);
  result_ = std::make_unique<RunReader>(*file_, 0, file_->size());
  return totals;
}

void SortedItems::merge(std::span<const Run> runs, SpillFile& merged, Totals& totals) {
  std::vector<RunReader> readers;
  for (const Run& run : runs) readers.emplace_back(*file_, run.begin, run.end);
  for (std::string last;; progress_.advance(1)) {
    std::erase_if(readers, [](const RunReader& reader) { return reader.front().empty(); });
    if (readers.empty()) return;
    RunReader& next = *std::ranges::min_element(
        readers, {}, [](const RunReader& reader) { return orderOf(reader.front()); });
    if (!last.empty() && orderOf(last) == orderOf(next.front())) {
      next.pop(nullptr);
      continue;
    }
    last = next.front();
    const RecordHead head = headOf(last);
    ++totals.keys;
    ++totals.keysIn.at(head.database);
    totals.savedBytes += head.savedBytes;
    totals.memoryBytes += head.memoryBytes;
    merged.write(last);
    next.pop(&merged);
  }
}

void SortedItems::visit(
    const std::function<void(redis::DatabaseIndex, redis::ItemPointer)>& visitor) {
  for (RunReader reader(*file_, 0, file_->size()); !reader.front().empty(); progress_.advance(1)) {
    const auto database = static_cast<redis::DatabaseIndex>(headOf(reader.front()).database);
    std::string saved;
    runtime::CallbackSink sink([&](std::string_view bytes) { saved += bytes; });
    reader.pop(&sink);
    SavedItem source(saved);
    redis::ItemPointer item = redis::loadItem(source, redis::Item::maxRevision);
    if (!item) throw Failure("A temporary file is damaged.");
    visitor(database, std::move(item));
  }
}

void SortedItems::saveNext(std::uint64_t count, SnapshotSink& sink) {
  for (; count > 0; --count) {
    result_->pop(&sink);
    progress_.advance(1);
  }
}

}  // namespace raft::serve::transfer
