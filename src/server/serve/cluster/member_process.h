// A member as a child process: `raftlab-server serve`, with its JSON log in a pipe.
#pragma once
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <sys/types.h>

#include "node/result.h"
#include "posix/descriptor.h"
#include "posix/line_reader.h"
#include "serve/member/log.h"

namespace raft::serve {

// The process is killed when the thread that started it ends, for whatever reason. Signals from
// the terminal do not reach it. It inherits the environment, and so the RAFTLAB_ variables.
class MemberProcess {
 public:
  enum class State : std::uint8_t { Running, Paused, Ended };

  // `flags` are those of `serve`, except --log-format. Each "NAME=value" of `environment` replaces
  // the inherited one.
  static Result<std::unique_ptr<MemberProcess>> start(
      const std::vector<std::string>& flags, const std::vector<std::string>& environment = {});
  MemberProcess(const MemberProcess&) = delete;
  MemberProcess& operator=(const MemberProcess&) = delete;
  ~MemberProcess();  // kills it

  pid_t pid() const { return pid_; }
  // For poll(): readable when update() has news. Negative after the process has ended.
  int descriptor() const { return log_.descriptor(); }
  // Returns new lines of the log, and brings state() up to date. Ended comes after the last line.
  std::vector<LogLine> update();
  State state() const { return state_; }
  // Once it has ended: the signal that killed it, or 0 if it has exited with exitCode().
  int endSignal() const;
  int exitCode() const;

  // These do nothing once it has ended.
  void signal(int number) const;
  void requestStop() const;  // also if it is paused
  void kill();               // returns when the process is gone

 private:
  MemberProcess(pid_t pid, posix::Descriptor pipe)
      : pid_(pid), pipe_(std::move(pipe)), log_(pipe_.get()) {}
  void wait(int options);

  const pid_t pid_;
  const posix::Descriptor pipe_;
  posix::LineReader log_;
  State state_ = State::Running;
  bool isReaped_ = false;  // waitpid() has reaped it, so its id may be reused
  int status_ = 0;         // as from waitpid()
};

}  // namespace raft::serve
