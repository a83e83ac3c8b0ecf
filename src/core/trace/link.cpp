#include <algorithm>
#include <iterator>

#include "trace/notation.h"
#include "trace/observer.h"

namespace raft::trace {

Duration latencyAt(const std::vector<Quantile>& quantiles, std::uint32_t perBillion) {
  const auto above =
      std::ranges::upper_bound(quantiles, perBillion / 1000, {}, &Quantile::perMillion);
  if (above == quantiles.end()) return quantiles.back().latency;
  const Quantile& below = *std::prev(above);
  const std::int64_t width = std::int64_t{above->perMillion - below.perMillion} * 1000;
  const std::int64_t part = perBillion - std::int64_t{below.perMillion} * 1000;
  const std::int64_t rise = (above->latency - below.latency).count();
  // rise * part / width, without an overflow.
  return below.latency + Duration(rise / width * part + rise % width * part / width);
}

std::string bandwidthText(std::uint64_t bitsPerSecond) {
  constexpr const char* units[] = {" bit/s", " kbit/s", " Mbit/s", " Gbit/s"};
  std::uint64_t unit = 1;
  const char* const* name = units;
  while (bitsPerSecond / unit >= 1000 && name != std::end(units) - 1) {
    unit *= 1000;
    ++name;
  }
  return decimal(bitsPerSecond, unit) + *name;
}

}  // namespace raft::trace
