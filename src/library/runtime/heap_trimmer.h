// Returns freed memory to the system, once a member has loaded a snapshot or its state has shrunk.
//
// glibc's malloc has an arena for each thread, and keeps freed memory in the arena that it came
// from. One thread loads a state, and another applies commands to it. So a state that replaces
// another, at once or key by key, does not reuse its memory. malloc_trim() releases the free pages
// of all arenas, and changes no setting of the program.
#pragma once
#include <cstdint>
#include <functional>
#include <utility>

#include "raft/types.h"

namespace raft::runtime {

// Lets all threads reuse each other's freed memory. Trimming cannot replace that: it comes too late
// for a fast load, and one old key keeps its whole page. Call it before the first thread starts.
void useOneArena();

// Only the member's loop calls it.
class HeapTrimmer {
 public:
  // Runs `work` on another thread, and afterwards `then` on the loop.
  using Run = std::function<void(std::function<void()> work, std::function<void()> then)>;

  explicit HeapTrimmer(Run run) : run_(std::move(run)) {}

  // From now on it trims whenever the process has grown, which also keeps the peak of a load low.
  void watch() { isWatching_ = true; }
  // Trims now, and a few more times: a backup may hold a frozen copy of the old state.
  void onLoaded(Time now);
  // `hasFreed`: much of the state is gone, as after a load.
  void turn(Time now, bool hasFreed);

 private:
  bool hasGrown();

  Run run_;
  bool isWatching_ = false;
  bool isTrimming_ = false;
  std::uint64_t lowestBytes_ = UINT64_MAX;  // resident, since the last trim
  Time checkAt_ = {};
  Time trimAt_ = Time::max();
  Duration delay_ = {};  // from that trim to the next
};

}  // namespace raft::runtime
