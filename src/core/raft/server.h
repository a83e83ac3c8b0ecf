// One Raft server as a value: no I/O, no clock, no threads, no randomness except from its seed.
//
// A host calls these functions, and isLeader() and leader() (figure2.h), from one thread at a time.
// effects.h says what the host must do with the result. The host may read all of the state
// (figure2.h, extensions.h), and step() makes every change that the protocol needs.
#pragma once
#include <cstdint>
#include <vector>

#include "raft/beyond_figure2.h"
#include "raft/effects.h"
#include "raft/start.h"
#include "raft/types.h"

namespace raft {

struct Server : BeyondFigure2 {
  // Returns a follower that starts at `now`, for the first time or after a crash. Each start of
  // each server needs a seed of its own: otherwise election timeouts repeat (§5.2). `base` is the
  // configuration with which the cluster began. The servers of that configuration pass it at every
  // start. A server that joined later always passes {}, and starts no election until it is a voter.
  // Requires that both functions problem() return null (start.h): otherwise the process prints the
  // problem and ends.
  [[nodiscard]] static Server start(ServerId id, const Configuration& base,
                                    const Settings& settings, std::uint64_t seed, Time now,
                                    Persistent durable = {});
  // The same for a simulator, which also shows runs with unsafe settings or lost disks. Requires
  // only what no server can run without.
  [[nodiscard]] static Server startUnchecked(ServerId id, const Configuration& base,
                                             const Settings& settings, std::uint64_t seed, Time now,
                                             Persistent durable = {});

  // Processes one input, and replaces `out` by what the host must do. Change a server only by this
  // function. Equal servers with equal inputs at equal times stay equal and ask for equal effects.
  // `input` is an Input or one of its alternatives, such as Timeout{}.
  //
  // Take `now` from a clock that never goes back, such as std::chrono::steady_clock. If the clock
  // does go back, the server continues from the latest time that it has seen, and a leader's lease
  // ends. A server notices this only if a step comes before the clock has caught up. Otherwise,
  // with the setting leases, an old leader may answer a read with an old value.
  void step(Time now, InputRef input, Effects& out);
  [[nodiscard]] Effects step(Time now, InputRef input);
  // Performs step(now, Propose{commands}, out) and returns the answer. The cluster may commit the
  // commands only if it is Accepted.
  [[nodiscard]] Proposed propose(Time now, std::vector<Command> commands, Effects& out);

  // Call step(now, Timeout{}) at this time, or as soon as possible after it, even if other inputs
  // wait: no other input does the work of a Timeout. The deadline changes only in a step.
  Time deadline() const { return nextDeadline() - clock.setBack; }

  bool operator==(const Server&) const = default;
};

}  // namespace raft
