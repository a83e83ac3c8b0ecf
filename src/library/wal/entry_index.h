// Finds and reads the entries whose commands were evicted from memory (raft/evicted.h).
#pragma once
#include <cstdint>
#include <vector>

#include "raft/effects.h"
#include "wal/segment.h"

namespace raft::wal {

// Consecutive entries, and the records that have them.
struct EntryRun {
  Index first = 0;
  Index last = 0;
  RecordRange records = {};

  // Returns a log with these entries. It may run while another thread writes the log.
  Result<raft::Log> read(Folder& folder) const;
};

// It has one run for about each megabyte of the log.
class EntryIndex {
 public:
  // Call it for each write of each record, in order.
  void add(const Write& write, const RecordRange& record);
  // Null if no run has that entry.
  const EntryRun* find(Index index) const;
  void forgetSegmentsBelow(std::uint64_t number);

 private:
  std::vector<EntryRun> runs_ = {};
};

// For a thread that may wait for the disk. It keeps the last run, so read in ascending order.
class EntryReader {
 public:
  EntryReader(Folder& folder, const EntryIndex& index) : folder_(folder), index_(index) {}
  // Returns log[index] with its command. Requires that the index has each evicted entry of `log`.
  Result<Entry> read(const raft::Log& log, Index index);

 private:
  Folder& folder_;
  const EntryIndex& index_;
  raft::Log run_ = {};
};

}  // namespace raft::wal
