// A command and all the processes that it starts, as the system sees them.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <sys/types.h>

namespace raft::grade {

// An open file, which its destructor closes.
class Descriptor {
 public:
  explicit Descriptor(int number = -1) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~Descriptor();
  int number() const { return number_; }  // -1: none

 private:
  int number_;
};

// The command is the child of a keeper: a copy of the grader that only waits. The keeper adopts the
// command's orphans, and kills them all when the command ends or its socket to the grader closes.
// The system closes that socket however the grader ends.
class ProcessTree {
 public:
  // Throws std::system_error if the system has no files or processes left.
  explicit ProcessTree(const std::vector<std::string>& command);
  ~ProcessTree();  // returns when the processes have ended
  ProcessTree(const ProcessTree&) = delete;
  ProcessTree& operator=(const ProcessTree&) = delete;

  // The command's standard streams. None blocks, and a write raises no SIGPIPE.
  int input() const { return input_.number(); }
  int output() const { return output_.number(); }
  int errors() const { return errors_.number(); }
  // Is readable when the command has ended, or could not start.
  int ended() const { return socket_.number(); }

  struct Ending {
    int error = 0;   // the errno of a command that could not start
    int status = 0;  // else as waitpid() gives it
  };
  // Requires that ended() is readable.
  Ending ending() const;

  struct Usage {
    std::chrono::milliseconds processor = {};  // of all its processes since their start
    bool asleep = true;  // no thread runs, is stopped, or waits for a processor or a disk
  };
  // Nothing on a system without Linux's /proc.
  std::optional<Usage> usage() const;

 private:
  Descriptor input_;
  Descriptor inputsReader_;  // while the pipe has a reader, a write to it raises no SIGPIPE
  Descriptor output_;
  Descriptor errors_;
  Descriptor socket_;
  pid_t keeper_ = 0;
};

}  // namespace raft::grade
