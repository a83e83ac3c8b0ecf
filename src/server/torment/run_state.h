// The state that all threads of a run share: its clock, its output, and its verdict so far.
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
class RunState {
 public:
  explicit RunState(std::FILE* story = stdout) : story_(story) {}

  Duration now() const;
  // Starts the fault phase.
  void begin(Duration length) { end_ = now() + length; }
  // Whether the run is outside its fault phase, or is aborted.
  bool isOver() const { return isAborted() || now() >= end_.load(); }
  // Whether a verdict or a signal has ended the run early.
  bool isAborted() const;

  // Prints a line with the time.
  void log(const std::string& sentence) const;
  // Returns early, with false, when the fault phase is over.
  bool sleep(Duration length) const;
  // Repeats an attempt until it succeeds. Returns false if the run is aborted. Outside the fault
  // phase, it fails the run after two minutes; `what` completes "waited in vain until".
  bool await(const std::string& what, const std::function<bool()>& attempt);

  // Aborts the run because of a bug in the server. The first reason is kept.
  void fail(const std::string& why);
  // Aborts the run for a reason that is no bug in the server.
  void markInconclusive(const std::string& why);
  std::optional<std::string> failure() const;
  std::optional<std::string> inconclusiveReason() const;

  // From now on, members may rightly refuse data: no majority with room may be left.
  void noteFullDisk();
  // Ends that: no disk was filled, and each member had room, from `begin` until now.
  void noteRoom(Duration begin);
  // Whether a full disk explains the refusal of a call that was made at that time.
  bool mayLackRoom(Duration calledAt) const;

 private:
  std::FILE* const story_;
  const std::chrono::steady_clock::time_point startedAt_ = std::chrono::steady_clock::now();
  std::atomic<Duration> end_ = Duration(0);
  std::atomic<bool> hasVerdict_ = false;
  mutable std::mutex mutex_ = {};
  Duration filledAt_ = Duration::min();
  Duration hasRoomSince_ = {};
  std::optional<std::string> failure_ = {};
  std::optional<std::string> inconclusiveReason_ = {};
};

// Writes and flushes.
void printLine(std::FILE* to, const std::string& line);

}  // namespace raft::torment
