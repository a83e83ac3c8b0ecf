// Finds the elections for which the run has given no cause.
//
// The cluster is calm from when it is seen whole after the last disruptive fault, until the next
// one begins. Calm time is judged, unless the machine is overloaded or has just been.
#pragma once
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <vector>

#include "raft/types.h"

namespace raft::torment {

struct Election {
  Duration time = {};  // when the winner logged it, from the start of the run
  std::size_t winner = 0;
};

struct ElectionTally {
  std::uint64_t count = 0;
  std::vector<Election> withoutCause = {};
  Duration calm = {};
  Duration judged = {};  // a part of `calm`
};

// Any thread may call it. Times are those of the run.
class ElectionJudge {
 public:
  // Messages that a fault has held back arrive within this time.
  static constexpr Duration faultAftermath = std::chrono::seconds(1);
  // An election may take several rounds.
  static constexpr Duration overloadAftermath = std::chrono::seconds(4);

  // For disruptive faults, which may overlap.
  void beginFault(Duration now);
  void endFault(Duration now);
  // Whether a look at the cluster that begins now can begin a calm.
  bool awaitsCalm(Duration now) const;
  // Between these times, each member has taken a write, and all have named one leader.
  void noteWhole(Duration begin, Duration end);
  // In the order of their ends.
  void noteOverload(Duration begin, Duration end);

  bool isCalmSince(Duration time) const;
  ElectionTally tally(const std::vector<Election>& elections, Duration end) const;

 private:
  struct Stretch {
    Duration begin = {};
    Duration end = Duration::max();
  };

  bool isCalm() const { return !calms_.empty() && calms_.back().end == Duration::max(); }
  bool mayBeginCalm(Duration time) const { return faults_ == 0 && !isCalm() && time >= healedAt_; }
  std::vector<Stretch> judgedPartsOf(Stretch calm) const;

  mutable std::mutex mutex_ = {};
  int faults_ = 0;
  Duration healedAt_ = {};
  std::vector<Stretch> calms_ = {};
  std::vector<Stretch> overloads_ = {};  // with their aftermath; in order, and apart
};

}  // namespace raft::torment
