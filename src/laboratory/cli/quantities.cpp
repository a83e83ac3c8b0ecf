#include "cli/quantities.h"

#include <utility>

#include "text/quantity.h"

namespace raft::cli {

scenario::Parsed<Duration> parseTime(const std::string& given) {
  // Scenarios disregard the fraction of a minute when they compare with a year.
  constexpr Duration tooLong = std::chrono::days(366) + std::chrono::minutes(1);
  const text::ParsedAmount time = text::parseMicroseconds(given);
  if (time && std::cmp_less(time->whole, tooLong.count())) return {Duration(time->whole)};
  if (time) return scenario::Wrong("'{}' is above a year", given);
  // Scenarios know what people mean by "1,5 sec", and give the right form.
  if (scenario::isMisspeltTime(given)) return {{}, scenario::parseDuration(given).wrong};
  return {{}, time.error().sentence};
}

scenario::Parsed<scenario::DurationRange> parseTimeRange(const std::string& given) {
  const std::size_t dots = given.find("..");
  const std::string high = dots == given.npos ? given : given.substr(dots + 2);
  const std::string low = given.substr(0, dots);
  const std::optional<Duration> most = parseTime(high).value;
  std::optional<Duration> least = parseTime(low).value;
  // In 150..300ms, the unit is for both.
  if (!least) least = parseTime(low + high.substr(high.find_last_of("0123456789.") + 1)).value;
  // Scenarios have advice for a mistake. 1...5s is one: it would be read as 1..0.5s.
  if (!least || !most || given.contains("...")) return scenario::parseRange(given);
  if (*least <= *most) return {scenario::DurationRange{*least, *most}};
  return scenario::Wrong("'{}' is in the wrong order: expected the smaller one first, {}..{}",
                         given, *most, *least);
}

scenario::Parsed<std::uint64_t> parseMemory(const std::string& given) {
  const text::ParsedAmount size = text::parseBytes(given);
  if (size && size->nearest() != 0) return {size->nearest()};
  return scenario::Wrong("'{}' is not an amount of memory: expected, for example, 500MB or 2GB",
                         given);
}

scenario::Parsed<std::uint32_t> parsePercentile(const std::string& text) {
  const auto share = scenario::parsePercent(text.starts_with('p') ? text.substr(1) + " %" : "");
  const std::uint32_t perMille = share.value.value_or(0) / 1000;
  if (perMille != 0 && perMille * 1000 == share.value) return {perMille};
  return scenario::Wrong("'{}' is no percentile: expected such as p50, p99 or p99.9", text);
}

scenario::Parsed<std::uint32_t> parseBound(std::uint32_t min, std::uint32_t max,
                                           const std::string& given) {
  const std::optional<std::uint64_t> bound = scenario::parseCount(given);
  if (bound && min <= *bound && *bound <= max) return {static_cast<std::uint32_t>(*bound)};
  return scenario::Wrong("'{}' is not allowed: expected a whole number from {} to {}", given, min,
                         max);
}

}  // namespace raft::cli
