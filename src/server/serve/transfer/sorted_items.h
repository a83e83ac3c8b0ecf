// Puts items into the order of a snapshot, by a merge sort on disk. Its memory does not grow with
// their number. All failures are thrown (failure.h).
#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "machine/state_machine.h"
#include "redis/keyspace/dataset.h"
#include "serve/transfer/progress.h"
#include "wal/folder.h"

namespace raft::serve::transfer {

class SpillFile;
class RunReader;

class SortedItems {
 public:
  struct Totals {
    std::array<std::uint64_t, redis::databaseCount> keysIn = {};
    std::uint64_t keys = 0;
    std::uint64_t savedBytes = 0;   // in a snapshot
    std::uint64_t memoryBytes = 0;  // as --max-memory counts them
  };

  // The temporary files in `folder` have no names, so none remains however the process ends.
  SortedItems(wal::Folder& folder, std::uint64_t salt, Progress& progress);
  SortedItems(const SortedItems&) = delete;
  ~SortedItems();

  void add(redis::DatabaseIndex database, const redis::Item& item);
  // Call it once, after the last add(). Of the items with one key, it keeps one.
  Totals sort();
  // Requires sort(). Visits all items, whatever saveNext() has written.
  void visit(const std::function<void(redis::DatabaseIndex, redis::ItemPointer)>& visitor);
  // Requires sort(). Writes the next items, as redis::saveItem() does.
  void saveNext(std::uint64_t count, SnapshotSink& sink);

 private:
  struct Run {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
  };

  void spill();
  void merge(std::span<const Run> runs, SpillFile& merged, Totals& totals);

  wal::Folder& folder_;
  std::uint64_t salt_;
  Progress& progress_;
  std::uint64_t added_ = 0;
  std::vector<std::string> records_ = {};  // collected for the next run
  std::uint64_t recordBytes_ = 0;
  std::unique_ptr<SpillFile> file_;
  std::vector<Run> runs_ = {};
  std::unique_ptr<RunReader> result_;
};

}  // namespace raft::serve::transfer
