// Not in Figure 2: a host's clock that goes back.
//
// Deadlines use the server's own time, which never goes back: the host's clock plus the sum of all
// its steps back. So timers continue as if the clock had only stopped for a while.
#include "raft/assert.h"
#include "raft/beyond_figure2.h"

namespace raft {

// The time since the last step is unknown, so a lease may be over (thesis §6.4.1). The next round
// of heartbeats begins a new one.
Time BeyondFigure2::afterSetBack(Time now) {
  RAFT_ASSERT(clock.latest < Time(Duration::max() / 2),
              "`now` was a time that a clock shows, not the last");
  clock.setBack += clock.latest - now;
  if (Leader* leader = as<Leader>()) {
    leader->beyond.reads.leaseFrom.reset();
    leader->beyond.reads.leaseRound = 0;
  }
  return clock.latest;
}

}  // namespace raft
