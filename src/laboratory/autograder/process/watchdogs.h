// Watchdogs that distinguish a process that hangs from one that a busy machine keeps waiting.
#pragma once
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>

#include <poll.h>

#include "autograder/limits.h"
#include "autograder/process/tree.h"

namespace raft::autograder {

using std::chrono::milliseconds;

// Enforces the time limits of one step. It samples the processes at intervals, so a quick step
// costs nothing. Time spent waiting for a processor counts neither as CPU time nor as sleep.
class StepWatchdog {
 public:
  enum class Verdict : std::uint8_t { KeepWaiting, CpuLimit, SleepLimit, WallLimit };

  explicit StepWatchdog(const StepTimes& limits) : limits_(limits) {}
  const StepTimes& limits() const { return limits_; }

  milliseconds untilNextSample() const {
    return std::max(milliseconds(0), std::chrono::ceil<milliseconds>(nextSample_ - Clock::now()));
  }

  Verdict sample(const ProcessTree& tree, bool mayBeBlockedOnPipe) {
    // A sample counts as one interval, however late it is: the grader too may have been stopped.
    wallTime_ += watchdogInterval;
    if (const std::optional<ProcessTree::Usage> usage = tree.usage()) {
      const milliseconds used = usage->cpu - lastUsed_.value_or(usage->cpu);
      lastUsed_ = usage->cpu;
      cpuTime_ += used;
      if (usage->asleep && used < watchdogInterval / 2 && !mayBeBlockedOnPipe)
        sleepTime_ += watchdogInterval;
    }
    nextSample_ = Clock::now() + watchdogInterval;
    if (cpuTime_ >= limits_.cpu) return Verdict::CpuLimit;
    if (sleepTime_ >= limits_.asleep) return Verdict::SleepLimit;
    return wallTime_ >= limits_.wall ? Verdict::WallLimit : Verdict::KeepWaiting;
  }

 private:
  using Clock = std::chrono::steady_clock;
  StepTimes limits_;
  Clock::time_point nextSample_ = Clock::now() + watchdogInterval;
  std::optional<milliseconds> lastUsed_;
  milliseconds wallTime_{0};
  milliseconds cpuTime_{0};
  milliseconds sleepTime_{0};
};

// Detects a program that sleeps briefly in many steps, and so would take hours. It takes one sample
// of each step that is not quick. Sampling is costly, so it skips some steps after it has found the
// process at work.
class SleepWatchdog {
 public:
  explicit SleepWatchdog(std::atomic<std::int64_t>& sleptMicroseconds)
      : sleptMicroseconds_(sleptMicroseconds) {}

  void begin(bool isFirst) {
    begin_ = Clock::now();
    isAsleep_ = false;
    wantsSample_ = !isFirst && stepsToSkip_ == 0;
    stepsToSkip_ = std::max(stepsToSkip_ - 1, 0);
  }
  milliseconds limitWait(milliseconds wait) const {
    return wantsSample_ ? std::min(wait, quickStep) : wait;
  }
  void sample(const ProcessTree& tree) {
    if (!wantsSample_ || Clock::now() - begin_ < quickStep) return;
    wantsSample_ = false;
    const std::optional<ProcessTree::Usage> usage = tree.usage();
    pollfd output = {tree.output(), POLLIN, 0};  // the process may have answered meanwhile
    isAsleep_ = usage && usage->asleep && poll(&output, 1, 0) == 0;
    if (!isAsleep_) stepsToSkip_ = stepsBetweenSamples;
  }
  // Ends the step. If the process slept in it, returns the program's total sleep; otherwise 0.
  std::chrono::microseconds end() {
    if (isAsleep_) {
      sleptMicroseconds_ +=
          std::chrono::ceil<std::chrono::microseconds>(Clock::now() - begin_).count();
    } else if (sleptMicroseconds_ > 0) {
      sleptMicroseconds_ -= sleepRefundPerStep.count();
    }
    return std::chrono::microseconds(isAsleep_ ? sleptMicroseconds_.load() : 0);
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr int stepsBetweenSamples = 20;  // after a sample that found the process at work
  std::atomic<std::int64_t>& sleptMicroseconds_;
  Clock::time_point begin_;
  bool wantsSample_ = false;
  bool isAsleep_ = false;
  int stepsToSkip_ = 0;
};

}  // namespace raft::autograder
