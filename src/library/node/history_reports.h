// What a node tells its service about the history (storage/retention.h).
#pragma once
#include <cstdint>
#include <string>

#include "raft/types.h"

namespace raft::node {

struct HistoryReach {
  Duration span = {};     // back from now, without a gap
  Duration missing = {};  // of the configured time, unless the cluster is younger
};

// History has gone before its time.
struct HistoryLoss {
  enum class Cause : std::uint8_t { SwitchedOff, NoRoom, Damage, Fetch };
  Cause cause;
  Index before;  // the states from this entry on are not affected
};

inline std::string sentenceOf(const HistoryLoss& loss) {
  const std::string before = " before entry " + std::to_string(loss.before.value) + ": ";
  const std::string deletes = "This member gives up its history" + before;
  const std::string lacks = "This member's history may have a gap" + before;
  switch (loss.cause) {
    case HistoryLoss::Cause::SwitchedOff: return deletes + "it has started with --history 0.";
    case HistoryLoss::Cause::NoRoom:
      return deletes + "it needs the disk space. Free some, or shorten --history.";
    case HistoryLoss::Cause::Damage: return lacks + "a file is corrupt. Check its disk.";
    case HistoryLoss::Cause::Fetch: break;
  }
  return lacks + "it has caught up from a snapshot. The leader has those entries.";
}

}  // namespace raft::node
