// The last three measurements of a duration. A single outlier changes neither figure.
#pragma once
#include <algorithm>
#include <array>

#include "raft/types.h"

namespace raft::node {

class RecentTimes {
 public:
  // As if it had measured this three times.
  explicit RecentTimes(Duration first = {}) { times_.fill(first); }

  void add(Duration time) { times_ = {times_[1], times_[2], time}; }
  Duration least() const { return std::ranges::min(times_); }
  Duration median() const {
    const auto [low, high] = std::minmax(times_[0], times_[1]);
    return std::clamp(times_[2], low, high);
  }

 private:
  std::array<Duration, 3> times_ = {};
};

}  // namespace raft::node
