// The ways to use a list, a sorted set or a stream as the queue "queue".
#pragma once
#include <vector>

#include "simulator/client.h"

namespace raft::simulator {

// In its commands, JOB, ID, SECONDS and MILLIS stand for their values.
struct QueueKind {
  Commands pushes = {};
  Commands pops = {};
  const char* waiting = "";  // a script that returns those jobs, the next one first
  // Only for a queue that keeps a job until it is done.
  Words removal = {};
  const char* taken = "return {}";
  Words setUp = {};
};

// The first two are the common ones.
std::vector<QueueKind> queueKinds();

}  // namespace raft::simulator
