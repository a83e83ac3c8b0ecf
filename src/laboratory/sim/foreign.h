// Servers that are not ours, such as the processes of a learner's program, in a simulated world.
//
// The world keeps the time, the network and the faults. Its Server is only a mirror, into which the
// foreign server writes what it tells of itself. Such a world is no value: do not copy it.
#pragma once
#include <cstdint>
#include <optional>

#include "raft/server.h"
#include "trace/observer.h"

namespace raft::sim {

// All servers of one world. Each call acts on the one that its mirror names. `out` is empty before
// it, and gets only messages.
class Foreign : public trace::Observer {
 public:
  // For the first time, or after a crash.
  virtual void start(Time now, Server& mirror, Effects& out) = 0;
  virtual void step(Time now, Server& mirror, const Input& input, Effects& out) = 0;
  // The server crashes. With `whole`, only so many parts of a step at this instant have happened.
  virtual void stop(Time now, ServerId server, std::optional<std::uint64_t> whole) = 0;
  // When it wants its next Timeout.
  virtual Time deadline(ServerId server) const = 0;
};

}  // namespace raft::sim
