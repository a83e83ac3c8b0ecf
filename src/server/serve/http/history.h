// The last minutes of a member, for the curves of its page. The member keeps them, so that a page
// that is opened after a failover still shows it.
#pragma once
#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>

#include <nlohmann/json_fwd.hpp>

#include "serve/http/metrics.h"

namespace raft::serve {

// serve/limits.h bounds the history's size.
class MetricsHistory {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  // Call it at each tick. It keeps a point for each interval, and each change of the leader.
  void record(TimePoint now, const MetricsSample& sample, const Status& status);
  // serve/ui/data.js describes the fields. Times are ages, so the reader's clock may differ.
  nlohmann::ordered_json asJson(TimePoint now) const;

 private:
  // The totals since the start of the process.
  struct Point {
    TimePoint time;
    std::uint64_t commands;
    std::uint64_t requests;
    Duration requestTime;
    std::uint64_t syncs;
    Duration syncTime;
  };
  struct LeaderChange {
    TimePoint time;
    Term term;
    std::optional<ServerId> leader;  // nothing: none answers
    bool isElection;                 // an earlier term had the leader before it
  };

  void recordLeader(TimePoint now, const Status& status);

  std::deque<Point> points_;
  std::deque<LeaderChange> changes_;
  std::optional<Term> lastLedTerm_;
};

}  // namespace raft::serve
