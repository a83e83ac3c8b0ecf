// A Process that is a child process, connected by pipes.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "autograder/process/program.h"

namespace raft::autograder {

// If the process cannot start, its first step returns the error. The arguments must outlive it.
std::unique_ptr<Process> startProcess(const std::vector<std::string>& command,
                                      const std::function<bool()>& stop, const StepLimits& limits,
                                      Delays& delays);

}  // namespace raft::autograder
