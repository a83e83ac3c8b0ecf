#include "torment/trial.h"

#include <algorithm>
#include <cstdio>
#include <thread>

#include <fmt/core.h>

#include "serve/flags/subcommand.h"
#include "text/text.h"

namespace raft::torment {

using namespace std::chrono_literals;

// A closed output must not keep a run from cleaning up.
void printLine(std::FILE* to, const std::string& line) {
  static_cast<void>(std::fputs((line + "\n").c_str(), to));
  static_cast<void>(std::fflush(to));
}

Duration Trial::now() const {
  return std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - began_);
}

bool Trial::isCutShort() const { return hasVerdict_ || serve::isAskedToStop(); }

void Trial::say(const std::string& sentence) const {
  const double seconds = std::chrono::duration<double>(now()).count();
  printLine(story_, fmt::format("{:7.1f} s  {}", seconds, text::printable(sentence)));
}

bool Trial::sleep(Duration length) const {
  const Duration end = now() + length;
  while (!isOver() && now() < end) {
    std::this_thread::sleep_for(std::min<Duration>(end - now(), 50ms));
  }
  return !isOver();
}

bool Trial::await(const std::string& what, const std::function<bool()>& attempt) {
  constexpr Duration patience = 2min;
  constexpr Duration mostPerAttempt = 3s;  // more is a stall of this process or its machine
  for (Duration waited = {}; !isCutShort();) {
    const Duration before = now();
    if (attempt()) return true;
    std::this_thread::sleep_for(50ms);
    if (isOver()) waited += std::min(now() - before, mostPerAttempt);
    if (waited > patience) {
      fail("Without any fault, the run waited two minutes in vain until " + what + ".");
    }
  }
  return false;
}

void Trial::fail(const std::string& why) {
  const std::lock_guard lock(mutex_);
  if (!failure_) failure_ = why;
  hasVerdict_ = true;
}

void Trial::giveUp(const std::string& why) {
  const std::lock_guard lock(mutex_);
  if (!doubt_) doubt_ = why;
  hasVerdict_ = true;
}

std::optional<std::string> Trial::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

std::optional<std::string> Trial::doubt() const {
  const std::lock_guard lock(mutex_);
  return doubt_;
}

}  // namespace raft::torment
