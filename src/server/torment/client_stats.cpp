#include "torment/client_stats.h"

namespace raft::torment {

void ClientStats::record(const std::string& kind, linear::Outcome outcome, Duration calledAt) {
  const std::lock_guard lock(mutex_);
  ++counts_[kind].at(static_cast<std::size_t>(outcome));
  if (outcome == linear::Outcome::Unknown || outcome == linear::Outcome::NotDone) return;
  const Duration now = run_.now();
  ++answered_;
  if (isForChart_) operations_.push_back({now, now - calledAt});
  endOutage(now);
  recorded_.notify_all();
}

void ClientStats::count(const std::string& kind, linear::Outcome outcome) {
  const std::lock_guard lock(mutex_);
  ++counts_[kind].at(static_cast<std::size_t>(outcome));
  answered_ += outcome == linear::Outcome::Ok ? 1 : 0;
}

void ClientStats::awaitNext(const std::string& kind, Duration timeout) {
  std::unique_lock lock(mutex_);
  const std::uint64_t before = counts_[kind].front();
  recorded_.wait_for(lock, timeout, [&] { return counts_[kind].front() > before; });
}

void ClientStats::endOutage(Duration now) {
  constexpr Duration shortestForChart = std::chrono::milliseconds(250);
  if (now - lastSuccessAt_ > longest_.end - longest_.begin) longest_ = {lastSuccessAt_, now};
  if (isForChart_ && now - lastSuccessAt_ >= shortestForChart)
    outages_.push_back({lastSuccessAt_, now});
  lastSuccessAt_ = now;
}

void ClientStats::close() {
  const std::lock_guard lock(mutex_);
  endOutage(run_.now());
}

std::uint64_t ClientStats::answered() const {
  const std::lock_guard lock(mutex_);
  return answered_;
}

std::uint64_t ClientStats::done(const std::string& kind) const {
  const std::lock_guard lock(mutex_);
  return counts_.contains(kind) ? counts_.at(kind).front() : 0;
}

std::vector<Outcomes> ClientStats::outcomes() const {
  using enum linear::Outcome;
  const std::lock_guard lock(mutex_);
  std::vector<Outcomes> rows;
  for (const auto& [kind, counts] : counts_) {
    const auto of = [&own = counts](auto outcome) {
      return own[static_cast<std::size_t>(outcome)];
    };
    rows.push_back({kind, of(Ok), of(Mismatch), of(NotDone), of(Unknown)});
  }
  return rows;
}

Chart::Outage ClientStats::longestOutage() const {
  const std::lock_guard lock(mutex_);
  return longest_;
}

void ClientStats::moveTo(Chart& chart) {
  const std::lock_guard lock(mutex_);
  chart.operations = std::move(operations_);
  chart.outages = std::move(outages_);
}

}  // namespace raft::torment
