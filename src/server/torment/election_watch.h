// What the judge of elections must know besides the faults. Both run until they are stopped.
#pragma once
#include <filesystem>
#include <stop_token>

#include "torment/election_judge.h"
#include "torment/testbed.h"

namespace raft::torment {

// Tells when the cluster is whole again, and when its disks have room again.
void watchForCalm(const std::stop_token& stop, const Testbed& testbed, RunState& run,
                  ElectionJudge& judge);

// Tells when the machine is overloaded: a thread wakes late, a sync in `folder` is slow, or other
// programs take much of the processors.
void watchForOverload(const std::stop_token& stop, const Testbed& testbed, const RunState& run,
                      const std::filesystem::path& folder, ElectionJudge& judge);

}  // namespace raft::torment
