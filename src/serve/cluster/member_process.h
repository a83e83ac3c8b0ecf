// A member as a child process: `raftlab-server serve`, with its log in a pipe.
#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <sys/types.h>

#include "node/result.h"
#include "serve/member/log.h"

namespace raft::serve {

// Reads lines from a descriptor that it does not own. It never waits.
class LineReader {
 public:
  explicit LineReader(int descriptor) : descriptor_(descriptor) {}
  // The whole lines that one read brings; at the end of the input, also an unfinished one.
  std::vector<std::string> read();
  // For poll(). Negative after the end of the input.
  int descriptor() const { return descriptor_; }

 private:
  int descriptor_;
  std::string rest_;
};

// The system kills the process when the thread that started it ends, even by SIGKILL. Signals from
// the terminal do not reach it. It inherits the environment, and so the RAFTLAB_ variables.
class MemberProcess {
 public:
  enum class State : std::uint8_t { Running, Paused, Ended };

  // `flags` are those of `serve`. Each "NAME=value" of `environment` replaces the inherited one.
  static Result<std::unique_ptr<MemberProcess>> start(
      const std::vector<std::string>& flags, const std::vector<std::string>& environment = {});
  MemberProcess(const MemberProcess&) = delete;
  MemberProcess& operator=(const MemberProcess&) = delete;
  ~MemberProcess();  // kills it

  pid_t pid() const { return pid_; }
  // Readable when update() has lines, or finds the end. Negative afterwards.
  int descriptor() const { return log_.descriptor(); }
  // Returns new lines of the log, and brings state() up to date. Ended follows the last line.
  std::vector<LogLine> update();
  State state() const { return state_; }
  // After its end: the signal that ended it, or else 0 and its exit code.
  int endSignal() const;
  int exitCode() const;

  // These do nothing after its end.
  void signal(int number) const;
  void askToStop() const;  // also if it is paused
  void kill();             // returns when the process is gone

 private:
  MemberProcess(pid_t pid, int pipe) : pid_(pid), pipe_(pipe), log_(pipe) {}
  void wait(int options);

  const pid_t pid_;
  const int pipe_;
  LineReader log_;
  State state_ = State::Running;
  bool isGone_ = false;  // its id may belong to another process now
  int status_ = 0;       // as from waitpid()
};

}  // namespace raft::serve
