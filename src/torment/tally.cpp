#include "torment/tally.h"

namespace raft::torment {

void Tally::note(const std::string& kind, linear::Outcome outcome, Duration calledAt) {
  const std::lock_guard lock(mutex_);
  ++counts_[kind].at(static_cast<std::size_t>(outcome));
  if (outcome == linear::Outcome::Unknown || outcome == linear::Outcome::NotDone) return;
  const Duration now = trial_.now();
  ++answered_;
  if (isForChart_) operations_.push_back({now, now - calledAt});
  endOutage(now);
  noted_.notify_all();
}

void Tally::awaitNext(const std::string& kind, Duration patience) {
  std::unique_lock lock(mutex_);
  const std::uint64_t before = counts_[kind].front();
  noted_.wait_for(lock, patience, [&] { return counts_[kind].front() > before; });
}

void Tally::endOutage(Duration now) {
  constexpr Duration shortestForChart = std::chrono::milliseconds(250);
  if (now - servedAt_ > longest_.end - longest_.begin) longest_ = {servedAt_, now};
  if (isForChart_ && now - servedAt_ >= shortestForChart) outages_.push_back({servedAt_, now});
  servedAt_ = now;
}

void Tally::close() {
  const std::lock_guard lock(mutex_);
  endOutage(trial_.now());
}

std::uint64_t Tally::answered() const {
  const std::lock_guard lock(mutex_);
  return answered_;
}

std::uint64_t Tally::done(const std::string& kind) const {
  const std::lock_guard lock(mutex_);
  return counts_.contains(kind) ? counts_.at(kind).front() : 0;
}

std::vector<Outcomes> Tally::outcomes() const {
  using enum linear::Outcome;
  const std::lock_guard lock(mutex_);
  std::vector<Outcomes> rows;
  for (const auto& [kind, counts] : counts_) {
    const auto of = [&its = counts](auto outcome) {
      return its[static_cast<std::size_t>(outcome)];
    };
    rows.push_back({kind, of(Ok), of(Mismatch), of(NotDone), of(Unknown)});
  }
  return rows;
}

Chart::Outage Tally::longestOutage() const {
  const std::lock_guard lock(mutex_);
  return longest_;
}

void Tally::moveTo(Chart& chart) {
  const std::lock_guard lock(mutex_);
  chart.operations = std::move(operations_);
  chart.outages = std::move(outages_);
}

}  // namespace raft::torment
