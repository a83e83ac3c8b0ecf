// Finds the restore points of a history, its gaps, and the snapshots that it can do without.
#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "node/directory/directory.h"
#include "node/storage/restore_points.h"

namespace raft::node {

struct HistoryFiles {
  struct Part {
    RestorePoint point;
    std::uint64_t bytes = 0;  // of all history from there on
    bool followsGap = false;  // the part before does not lead to it
  };
  // The oldest is first. It is no restore point, but stands for any files before the others.
  std::deque<Part> parts = {};
  std::vector<Index> uselessSnapshots = {};
  bool isComplete = true;  // false: another scan may find out more
};

// It runs on a worker, and remembers what it has read.
class HistoryScan {
 public:
  struct Request {
    Index firstSnapshot;  // earlier ones are being removed
    RestorePoint log;     // the present one
    Duration history;
  };

  HistoryScan(wal::Folder& folder, std::uint64_t identity) : folder_(folder), identity_(identity) {}

  // It has no parts if there is no restore point.
  wal::Result<HistoryFiles> run(const Request& request);
  void onDamaged(Index snapshot) { useless_.insert(snapshot); }
  // Whether the last run has found a later copy of that segment's log, as a start makes one. A
  // power cut may have torn the original, whose removal loses nothing.
  bool isRepeated(std::uint64_t segment) const;

 private:
  // Whether the log leads up to each of these entries. Nothing: that is not known yet.
  using Joints = std::map<Index, std::optional<bool>>;

  void removeRepeated(std::uint64_t logSegment);
  Joints checkJoints(const std::vector<RestorePoint>& points, std::uint64_t logSegment);
  void chooseParts(const std::vector<RestorePoint>& points, const Request& request,
                   const Directory& directory, HistoryFiles& found);
  void measure(const Directory& directory, Index logSnapshot);

  wal::Folder& folder_;
  const std::uint64_t identity_;
  std::vector<wal::Generation> generations_ = {};
  std::vector<RestorePoint> points_ = {};
  std::map<std::pair<Index, std::uint64_t>, bool> checked_ = {};  // by entry and last segment
  std::set<Index> useless_ = {};                                  // until their files are gone
  // The sizes of the history's files, by their numbers.
  std::map<std::uint64_t, std::uint64_t> segmentBytes_ = {};
  std::map<std::uint64_t, std::uint64_t> snapshotBytes_ = {};
};

}  // namespace raft::node
