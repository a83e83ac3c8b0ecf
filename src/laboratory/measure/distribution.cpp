#include <algorithm>
#include <cmath>
#include <numeric>

#include "measure/sample.h"

namespace raft::measure {

Distribution::Distribution(const Curve& curve) {
  for (const Sample& each : curve.samples) {
    if (each.result == Sample::Result::Ended) values_.push_back(each.value);
    if (each.result == Sample::Result::NeverEnded) ++neverEnded_;
    if (each.result == Sample::Result::NeverBegan) ++neverBegan_;
  }
  std::ranges::sort(values_);
}

std::optional<std::int64_t> Distribution::quantile(std::uint32_t perMille) const {
  const std::uint64_t rank = std::max<std::uint64_t>((count() * perMille + 999) / 1000, 1);
  return rank <= values_.size() ? std::optional(values_[rank - 1]) : std::nullopt;
}

std::optional<std::int64_t> Distribution::mean() const {
  if (values_.empty()) return std::nullopt;
  const std::int64_t sum = std::accumulate(values_.begin(), values_.end(), std::int64_t{0});
  const auto number = static_cast<std::int64_t>(values_.size());
  return (sum + number / 2) / number;
}

Distance distance(const Distribution& one, const Distribution& other) {
  const auto share = [](const Distribution& all, std::int64_t value) {
    const auto within = std::ranges::upper_bound(all.values(), value) - all.values().begin();
    return static_cast<double>(within) / static_cast<double>(all.count());
  };
  Distance out;
  for (const Distribution* each : {&one, &other}) {
    for (const std::int64_t value : each->values()) {
      const double apart = std::abs(share(one, value) - share(other, value));
      if (apart > out.share) out = {apart, value};
    }
  }
  return out;
}

}  // namespace raft::measure
