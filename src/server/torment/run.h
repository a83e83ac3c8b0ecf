// One run, from the first start of the members to their end.
#pragma once
#include <cstdint>
#include <cstdio>
#include <filesystem>

#include "torment/chart.h"
#include "torment/slowness.h"
#include "torment/summary.h"

namespace raft::torment {

struct RunPlan {
  std::filesystem::path folder = {};  // exists, and is empty
  std::uint64_t seed = 0;
  std::size_t servers = 0;
  Duration time = {};
  FaultKinds kinds = {};  // this machine allows them all
  bool wantsChart = false;
  std::FILE* story = stdout;  // gets the faults and the progress
  Slowness slowness = {};
  bool leaseReads = false;
};

struct RunRecord {
  Summary summary = {};
  Chart chart = {};                 // the run's times and marks
  std::string commandToCheck = {};  // after a history that is not linearizable
};

// Prints the faults and the progress. Afterwards no process or mount is left, and the folder has
// the histories, the logs and the members' folders. An error means that the run could not start.
Result<RunRecord> runPlan(const RunPlan& plan);

}  // namespace raft::torment
