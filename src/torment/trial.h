// What all threads of a run share: its clock, its output, and its verdict so far.
#pragma once
#include <atomic>
#include <chrono>
#include <cstdio>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include "raft/types.h"

namespace raft::torment {

// Any thread may call it.
class Trial {
 public:
  explicit Trial(std::FILE* story = stdout) : story_(story) {}

  Duration now() const;
  // The time for faults begins now.
  void begin(Duration length) { end_ = now() + length; }
  // Also before begin(), and once it is cut short.
  bool isOver() const { return isCutShort() || now() >= end_.load(); }
  // By a verdict, or by a signal.
  bool isCutShort() const;

  // Prints a line with the time.
  void say(const std::string& sentence) const;
  // Returns early, with false, when the time for faults is over.
  bool sleep(Duration length) const;
  // Repeats an attempt until it succeeds. Returns false if the run is cut short. Without any fault,
  // two minutes in vain are a failure; `what` completes "waited in vain until".
  bool await(const std::string& what, const std::function<bool()>& attempt);

  // The server is at fault. The first reason counts.
  void fail(const std::string& why);
  // There can be no pass, but the server is not to blame.
  void giveUp(const std::string& why);
  std::optional<std::string> failure() const;
  std::optional<std::string> doubt() const;

 private:
  std::FILE* const story_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::atomic<Duration> end_ = Duration(0);
  std::atomic<bool> hasVerdict_ = false;
  mutable std::mutex mutex_ = {};
  std::optional<std::string> failure_ = {};
  std::optional<std::string> doubt_ = {};
};

// Writes at once.
void printLine(std::FILE* to, const std::string& line);

}  // namespace raft::torment
