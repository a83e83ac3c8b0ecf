// The client that takes one lock after another, and holds each, and TIME, against the true time.
#pragma once
#include <cstdint>

#include "torment/election_judge.h"
#include "torment/testbed.h"

namespace raft::torment {

struct LockTally {
  std::uint64_t locks = 0;  // locks that the client has seen end
  Duration maxLag = {};     // the furthest that TIME fell behind, also during faults
};

// Returns when the fault phase is over. A break of time_rules.h fails the run.
LockTally runLockClient(std::uint64_t seed, const Testbed& testbed, RunState& run,
                        const ElectionJudge& judge);

}  // namespace raft::torment
