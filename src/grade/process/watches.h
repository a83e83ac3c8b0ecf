// Tells a process that hangs from one that a busy machine keeps waiting.
#pragma once
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>

#include <poll.h>

#include "grade/process/program.h"
#include "grade/process/tree.h"

namespace raft::grade {

using std::chrono::milliseconds;

// Measures a step that takes long. It looks at the processes now and then, so a quick step costs
// nothing. Time in which they wait for a processor is neither work nor sleep.
class StepWatch {
 public:
  static constexpr milliseconds interval{200};
  enum class Verdict : std::uint8_t { Patience, Busy, Asleep, Late };

  explicit StepWatch(const StepTimes& limits) : limits_(limits) {}
  const StepTimes& limits() const { return limits_; }

  milliseconds untilNextLook() const {
    return std::max(milliseconds(0), std::chrono::ceil<milliseconds>(next_ - Clock::now()));
  }

  Verdict look(const ProcessTree& tree, bool mayWaitForUs) {
    // A look counts for one interval, however late it is: the grader too may have been stopped.
    waited_ += interval;
    if (const std::optional<ProcessTree::Usage> usage = tree.usage()) {
      const milliseconds used = usage->processor - lastUsed_.value_or(usage->processor);
      lastUsed_ = usage->processor;
      worked_ += used;
      if (usage->asleep && used < interval / 2 && !mayWaitForUs) slept_ += interval;
    }
    next_ = Clock::now() + interval;
    if (worked_ >= limits_.processor) return Verdict::Busy;
    if (slept_ >= limits_.asleep) return Verdict::Asleep;
    return waited_ >= limits_.wall ? Verdict::Late : Verdict::Patience;
  }

 private:
  using Clock = std::chrono::steady_clock;
  StepTimes limits_;
  Clock::time_point next_ = Clock::now() + interval;
  std::optional<milliseconds> lastUsed_;
  milliseconds waited_{0};
  milliseconds worked_{0};
  milliseconds slept_{0};
};

// Finds a program that sleeps a little in many steps, and so would take hours. It looks once into
// a step that is not quick. That is costly, so it then spares a process that was at work.
class NapWatch {
 public:
  explicit NapWatch(std::atomic<std::int64_t>& napped) : napped_(napped) {}

  void begin(bool isFirst) {
    begin_ = Clock::now();
    naps_ = false;
    looks_ = !isFirst && spared_ == 0;
    spared_ = std::max(spared_ - 1, 0);
  }
  milliseconds limitWait(milliseconds wait) const { return looks_ ? std::min(wait, quick) : wait; }
  void look(const ProcessTree& tree) {
    if (!looks_ || Clock::now() - begin_ < quick) return;
    looks_ = false;
    const std::optional<ProcessTree::Usage> usage = tree.usage();
    pollfd output = {tree.output(), POLLIN, 0};  // it may have answered meanwhile
    naps_ = usage && usage->asleep && poll(&output, 1, 0) == 0;
    if (!naps_) spared_ = 20;
  }
  // Returns the program's account after the step.
  std::chrono::microseconds end() {
    constexpr std::int64_t credit = 200;
    if (naps_) {
      napped_ += std::chrono::ceil<std::chrono::microseconds>(Clock::now() - begin_).count();
    } else if (napped_ > 0) {
      napped_ -= credit;
    }
    return std::chrono::microseconds(naps_ ? napped_.load() : 0);
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr milliseconds quick{4};
  std::atomic<std::int64_t>& napped_;
  Clock::time_point begin_;
  bool looks_ = false;
  bool naps_ = false;
  int spared_ = 0;  // steps
};

}  // namespace raft::grade
