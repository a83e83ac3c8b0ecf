// A command and all the processes that it starts, as the system sees them.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

#include "posix/descriptor.h"

namespace raft::autograder {

// The command is the child of a supervisor, a fork of the grader that only waits. The supervisor
// adopts the command's orphans, and kills them all when the command ends or its socket to the
// grader closes. The system closes that socket however the grader ends.
class ProcessTree {
 public:
  // Throws std::system_error if the system has no files or processes left.
  explicit ProcessTree(const std::vector<std::string>& command);
  ~ProcessTree();  // returns when the processes have ended
  ProcessTree(const ProcessTree&) = delete;
  ProcessTree& operator=(const ProcessTree&) = delete;

  // The command's standard streams. None blocks, and a write raises no SIGPIPE.
  int input() const { return input_.get(); }
  int output() const { return output_.get(); }
  int errors() const { return stderr_.get(); }
  // A descriptor that becomes readable when the command has ended, or could not start.
  int ended() const { return socket_.get(); }

  struct ExitStatus {
    int error = 0;   // the errno of a command that could not start
    int status = 0;  // else as waitpid() gives it
  };
  // Requires that ended() is readable.
  ExitStatus exitStatus() const;

  struct Usage {
    std::chrono::milliseconds cpu = {};  // used by all the processes since their start
    bool asleep = true;  // no thread runs, is stopped, or waits for a processor or a disk
  };
  // Nothing on a system without Linux's /proc.
  std::optional<Usage> usage() const;

 private:
  posix::Descriptor input_;
  posix::Descriptor inputReader_;  // while the pipe has a reader, a write to it raises no SIGPIPE
  posix::Descriptor output_;
  posix::Descriptor stderr_;
  posix::Descriptor socket_;
  pid_t supervisor_ = 0;
};

}  // namespace raft::autograder
