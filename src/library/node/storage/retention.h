// Decides which old snapshots and retired segments stay as history, for rewind.h.
//
// History goes when it is old by the entries' time, when it is switched off, or when that frees
// room which is needed. Each loss before its time is reported.
#pragma once
#include <cstdint>
#include <vector>

#include "node/storage/history_scan.h"
#include "node/storage/log_queue.h"

namespace raft::node {

class Retention {
 public:
  Retention(Host& host, wal::Folder& folder, const LogQueue& log, std::uint64_t identity)
      : host_(host), folder_(folder), log_(log), scan_(folder, identity) {}

  bool isOn() const { return host_.serviceSettings.history != Duration(); }
  // Gives up what takes more than `roomBytes`, or is too old by both times. Without peers, the
  // cluster's time `now` rests on this member's clock alone.
  void tick(Duration now, Duration entriesTime, std::uint64_t roomBytes);
  // These remove that file, and keep the history around it.
  void onSegmentDamaged(std::uint64_t segment);
  void onSnapshotDamaged(Index snapshot);
  // Reports a loss, if there is a history.
  void onLoss(const HistoryLoss& loss) const;
  // Older files may be removed. Its snapshot never falls.
  RestorePoint first() const { return isOn() ? first_ : present(); }
  // So may these.
  const std::vector<Index>& uselessSnapshots() const { return files_.uselessSnapshots; }

 private:
  RestorePoint present() const { return {log_.durableSnapshot(), log_.firstSegment()}; }
  void dropOld(Duration oldest);
  void makeRoom(std::uint64_t roomBytes);
  void dropFirstPart();
  HistoryReach reachAt(Duration now) const;
  void scanIfDue();

  Host& host_;
  wal::Folder& folder_;
  const LogQueue& log_;
  HistoryScan scan_;  // only the worker touches it
  HistoryFiles files_ = {};
  RestorePoint first_ = {};
  RestorePoint scanned_ = {};  // present() at the last scan
  Time scanAt_ = {};           // at the latest
  bool isScanning_ = false;
  bool isBlind_ = false;  // the last scan has failed
};

// These two are for a start. Whether the directory has a state before that snapshot.
bool hasHistory(const Directory& directory, std::uint64_t identity, Index snapshot);
// Removes the oldest part of the history. Returns the entry from which on the states are still
// there, or nothing if no part is left.
std::optional<Index> removeOldestHistory(wal::Folder& folder, std::uint64_t identity);

}  // namespace raft::node
