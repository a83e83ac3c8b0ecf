// The wall clock of one member, which can jump. It needs libfaketime.
#pragma once
#include <chrono>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "node/result.h"

namespace raft::torment {

// The member reads its clock's offset from a file. Its monotonic clock stays as it is, and so
// do waits for a length of time. But libfaketime shifts a deadline that is given to
// clock_nanosleep() or timerfd_settime() as a point of the monotonic clock.
class WallClock {
 public:
  // An error says why no clock can jump here, as a sentence: "libfaketime is not installed…"
  static Result<> check();
  // A clock that is right. It writes `file`, which the caller removes after the member's end.
  static Result<WallClock> make(const std::filesystem::path& file);

  // "NAME=value", for serve::MemberProcess::start(). The offset outlasts a restart of the member.
  const std::vector<std::string>& environment() const { return environment_; }
  // From now on the clock is this far ahead of the real one, or behind it. Zero sets it right. A
  // running member follows within about a second.
  Result<> setOffset(std::chrono::seconds offset) const;

  // For main(). libfaketime makes two files in /dev/shm for each process, and after SIGKILL they
  // would stay. This removes the names of this process's own, if it has such a clock.
  static void unlinkSharedMemory();

 private:
  WallClock(std::filesystem::path file, std::vector<std::string> environment)
      : file_(std::move(file)), environment_(std::move(environment)) {}

  std::filesystem::path file_;
  std::vector<std::string> environment_;
};

}  // namespace raft::torment
