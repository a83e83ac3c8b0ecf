#include "autograder/process/program.h"

#include <utility>

#include "autograder/process/process.h"

namespace raft::autograder {

Program::Program(std::vector<std::string> command, std::function<bool()> stop, StepLimits limits,
                 Confinement confinement)
    : command_(confined(std::move(command), confinement)),
      stop_(std::move(stop)),
      limits_(limits),
      confinement_(std::move(confinement)) {}

Program::~Program() = default;

std::unique_ptr<Process> Program::acquire() {
  if (const std::scoped_lock lock(mutex_); !idle_.empty()) {
    std::unique_ptr<Process> process = std::move(idle_.back());
    idle_.pop_back();
    return process;
  }
  return startProcess(command_, stop_, limits_, delays_);
}

void Program::release(std::unique_ptr<Process> process) {
  const std::scoped_lock lock(mutex_);
  idle_.push_back(std::move(process));
}

}  // namespace raft::autograder
