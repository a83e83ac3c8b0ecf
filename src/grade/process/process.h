// The steps of a real process.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "grade/process/program.h"

namespace raft::grade {

// If it cannot start, its first step tells. The arguments must outlive it. `napped` is the
// program's account for StepLimits::naps, in microseconds.
std::unique_ptr<Process> startProcess(const std::vector<std::string>& command,
                                      const std::function<bool()>& stop, const StepLimits& limits,
                                      std::atomic<std::int64_t>& napped);

}  // namespace raft::grade
