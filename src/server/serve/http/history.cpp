#include "serve/http/history.h"

#include <numeric>

#include "serve/admin/status_text.h"
#include "serve/json.h"
#include "serve/limits.h"

namespace raft::serve {
namespace {

std::int64_t wholeMillis(std::chrono::steady_clock::duration time) {
  return std::chrono::floor<std::chrono::milliseconds>(time).count();
}

Json meanMicrosOrNull(Duration sum, std::uint64_t count) {
  if (count == 0) return nullptr;
  return std::chrono::floor<std::chrono::microseconds>(sum).count() /
         static_cast<std::int64_t>(count);
}

}  // namespace

void MetricsHistory::record(TimePoint now, const MetricsSample& sample, const Status& status) {
  recordLeader(now, status);
  if (!points_.empty() && now - points_.back().time < historyInterval) return;
  const Histogram& syncs = sample.steps.syncs;
  points_.push_back({now, sample.commands, sample.requests, sample.requestTime,
                     std::reduce(syncs.counts.begin(), syncs.counts.end()), syncs.sum});
  while (now - points_.front().time > historyLength) points_.pop_front();
}

void MetricsHistory::recordLeader(TimePoint now, const Status& status) {
  const std::optional<ServerId> leader = answeringLeader(status);
  const bool isNewTerm = leader && status.term != lastLedTerm_;
  if (!changes_.empty() && changes_.back().leader == leader && !isNewTerm) return;
  // The first leader that a member hears of may have been elected long before its start.
  changes_.push_back({now, status.term, leader, isNewTerm && lastLedTerm_.has_value()});
  if (leader) lastLedTerm_ = status.term;
  if (changes_.size() > maxLeaderChanges) changes_.pop_front();
}

Json MetricsHistory::asJson(TimePoint now) const {
  Json points = Json::array();
  for (std::size_t i = 1; i < points_.size(); ++i) {
    const Point& from = points_[i - 1];
    const Point& to = points_[i];
    points.push_back(
        {{"age", wholeMillis(now - to.time)},
         {"length", wholeMillis(to.time - from.time)},
         {"commands", to.commands - from.commands},
         {"latency",
          meanMicrosOrNull(to.requestTime - from.requestTime, to.requests - from.requests)},
         {"sync", meanMicrosOrNull(to.syncTime - from.syncTime, to.syncs - from.syncs)}});
  }
  Json leaders = Json::array();
  for (const LeaderChange& change : changes_) {
    leaders.push_back({{"age", wholeMillis(now - change.time)},
                       {"term", change.term.value},
                       {"leader", change.leader ? Json(change.leader->value) : Json()},
                       {"elected", change.isElection}});
  }
  return {{"points", std::move(points)}, {"leaders", std::move(leaders)}};
}

}  // namespace raft::serve
