// The program that is graded, and its processes. Nothing else here touches a pipe or a clock.
#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "autograder/limits.h"
#include "autograder/process/protocol.h"
#include "autograder/process/user.h"

namespace raft::autograder {

// Why a step has no valid answer.
struct ProcessError {
  enum class Kind : std::uint8_t {
    CannotStart,        // the system cannot run the command, or it ends before its first `done`
    Exited,             // the process ended after its first `done`
    ProtocolViolation,  // the process wrote an invalid line or too much, or no `done`
    Interrupted,        // by the user, or by the time limit of the grading
  };
  Kind kind = Kind::ProtocolViolation;
  std::string sentence = {};  // without its subject and full stop: "ended with exit code 1"
  std::vector<std::string> stderrTail = {};  // the last lines of standard error
};

// One server's process. The destructor kills it and all its descendants.
class Process {
 public:
  virtual ~Process() = default;
  // Writes `line` and reads up to `done`. Returns in bounded time, whatever the program does. After
  // an error, `answer` has the lines that came before it, and the process takes no further step.
  virtual std::optional<ProcessError> step(std::string_view line, Dialect dialect,
                                           Answer& answer) = 0;
};

// The delays that all processes of a program have caused so far.
struct Delays {
  std::atomic<std::int64_t> sleptMicroseconds = 0;  // counts against StepLimits::sleepBudget
  std::atomic<bool> hasHung = false;                // a step has reached a time limit
};

// Starts processes, and pools those that can be reused. It is thread-safe, and must outlive its
// processes.
class Program {
 public:
  // `stop` is called before each step and while it waits; true interrupts it.
  Program(std::vector<std::string> command, std::function<bool()> stop, StepLimits limits = {},
          Confinement confinement = {});
  ~Program();
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  const Confinement& confinement() const { return confinement_; }
  // A process from the pool, or a new one. If it cannot start, its first step returns the error.
  std::unique_ptr<Process> acquire();
  // Puts a process into the pool. Requires that it is `reusable`, and has had no error.
  void release(std::unique_ptr<Process> process);

 private:
  std::vector<std::string> command_;
  std::function<bool()> stop_;
  StepLimits limits_;
  Confinement confinement_;
  Delays delays_;
  std::mutex mutex_;
  std::vector<std::unique_ptr<Process>> idle_;
};

}  // namespace raft::autograder
