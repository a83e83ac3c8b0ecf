// Remembers that this member's state is a copy of another's, until a comparison confirms it.
//
// A copy repeats the faults of its source, so it is no second witness in a dispute. The mark is a
// file of its own. A mark that stays too long only costs a vote.
#pragma once
#include <optional>

#include "node/host.h"
#include "wal/folder.h"

namespace raft::node {

class Provenance {
 public:
  Provenance(Host& host, wal::Folder& folder, bool isMarked);

  // Call it before the job that finishes the fetched snapshot is queued.
  void onFinishing() { ++finishing_; }
  // Call it in that job. Finishing the snapshot then syncs the folder.
  static wal::Result<> writeMark(wal::Folder& folder);
  // Call it after that job, before any load. A snapshot without a mark is never loaded.
  void onFinished(Index snapshot, bool isMarked);
  // The state after that entry is right.
  void confirm(Index index);
  bool isUnconfirmed() const { return copiedAt_.has_value(); }

 private:
  Host& host_;
  wal::Folder& folder_;
  std::optional<Index> copiedAt_ = {};  // 0: before this start
  int finishing_ = 0;                   // jobs that may yet write the mark
};

}  // namespace raft::node
