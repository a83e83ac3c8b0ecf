// Decides which old snapshots and retired segments stay as history, for rewind.h.
#pragma once
#include <cstdint>
#include <deque>
#include <vector>

#include "node/storage/log_queue.h"
#include "node/storage/restore_points.h"

namespace raft::node {

class Retention {
 public:
  Retention(Host& host, wal::Folder& folder, const LogQueue& log, std::uint64_t identity)
      : host_(host), folder_(folder), log_(log), identity_(identity) {}

  bool isOn() const { return host_.serviceSettings.history != Duration(); }
  // Gives up what takes more than `roomBytes`, or is too old by both times. Without peers, the
  // cluster's time `now` rests on this member's clock alone.
  void tick(Duration now, Duration entriesTime, std::uint64_t roomBytes);
  // Gives up all history.
  void giveWay() { first_ = present(); }
  // Whether the last scan has failed, so that it cannot tell the old files apart.
  bool isBlind() const { return isBlind_; }
  // Removes that retired segment, and keeps the history around it.
  void onDamaged(std::uint64_t segment);
  // Older files may be removed. Its snapshot never falls.
  RestorePoint first() const { return isOn() ? first_ : present(); }

 private:
  struct Kept {
    RestorePoint point;
    std::uint64_t bytes;  // of all history from there on
  };

  RestorePoint present() const { return {log_.durableSnapshot(), log_.firstSegment()}; }
  void scanIfDue();
  wal::Result<std::deque<Kept>> scan(const RestorePoint& log);
  void removeRepeated(std::uint64_t logSegment);

  Host& host_;
  wal::Folder& folder_;
  const LogQueue& log_;
  const std::uint64_t identity_;
  RestorePoint first_ = {};
  std::deque<Kept> kept_ = {};
  RestorePoint scanned_ = {};  // present() at the last scan that has found all
  Time scanAt_ = {};           // not before; Time::max() while it scans
  bool isBlind_ = false;
  // Only the worker touches these two.
  std::vector<wal::Generation> generations_ = {};
  std::vector<RestorePoint> points_ = {};
};

}  // namespace raft::node
