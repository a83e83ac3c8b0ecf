#include "torment/run_state.h"

#include <algorithm>
#include <cstdio>
#include <format>
#include <thread>

#include "serve/flags/subcommand.h"
#include "text/text.h"

namespace raft::torment {

using namespace std::chrono_literals;

// A closed output must not keep a run from cleaning up.
void printLine(std::FILE* to, const std::string& line) {
  static_cast<void>(std::fputs((line + "\n").c_str(), to));
  static_cast<void>(std::fflush(to));
}

Duration RunState::now() const {
  return std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - startedAt_);
}

bool RunState::isAborted() const { return hasVerdict_ || serve::isStopRequested(); }

void RunState::log(const std::string& sentence) const {
  const double seconds = std::chrono::duration<double>(now()).count();
  printLine(story_, std::format("{:7.1f} s  {}", seconds, text::printable(sentence)));
}

bool RunState::sleep(Duration length) const {
  const Duration end = now() + length;
  while (!isOver() && now() < end) {
    std::this_thread::sleep_for(std::min<Duration>(end - now(), 50ms));
  }
  return !isOver();
}

bool RunState::await(const std::string& what, const std::function<bool()>& attempt) {
  constexpr Duration timeout = 2min;
  constexpr Duration maxPerAttempt = 3s;  // more is a stall of this process or its machine
  for (Duration waited = {}; !isAborted();) {
    const Duration before = now();
    if (attempt()) return true;
    std::this_thread::sleep_for(50ms);
    if (isOver()) waited += std::min(now() - before, maxPerAttempt);
    if (waited > timeout) {
      fail("Without any fault, the run waited two minutes in vain until " + what + ".");
    }
  }
  return false;
}

void RunState::fail(const std::string& why) {
  const std::lock_guard lock(mutex_);
  if (!failure_) failure_ = why;
  hasVerdict_ = true;
}

void RunState::markInconclusive(const std::string& why) {
  const std::lock_guard lock(mutex_);
  if (!inconclusiveReason_) inconclusiveReason_ = why;
  hasVerdict_ = true;
}

std::optional<std::string> RunState::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

std::optional<std::string> RunState::inconclusiveReason() const {
  const std::lock_guard lock(mutex_);
  return inconclusiveReason_;
}

void RunState::noteFullDisk() {
  const std::lock_guard lock(mutex_);
  filledAt_ = now();
  hasRoomSince_ = Duration::max();
}

void RunState::noteRoom(Duration begin) {
  const std::lock_guard lock(mutex_);
  if (begin > filledAt_) hasRoomSince_ = std::min(hasRoomSince_, now());
}

bool RunState::mayLackRoom(Duration calledAt) const {
  const std::lock_guard lock(mutex_);
  return calledAt < hasRoomSince_;
}

}  // namespace raft::torment
