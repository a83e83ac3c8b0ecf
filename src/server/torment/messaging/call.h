// A client's call at a server, as the judges of queues and of subscribers see it.
#pragma once
#include <cstddef>
#include <string>

#include "linear/objects.h"
#include "raft/types.h"

namespace raft::torment {

// Times are those of the run.
struct Call {
  std::size_t server = 0;
  Duration begin = {};  // before the command left
  Duration end = {};    // after the reply, or after the client gave up
  linear::Outcome outcome = linear::Outcome::Ok;

  bool isDone() const { return outcome == linear::Outcome::Ok; }
};

// "at B (1.200 s to 1.204 s)", and after the times "not done" or "unknown" if it is so.
std::string whereAndWhen(const Call& call);

}  // namespace raft::torment
