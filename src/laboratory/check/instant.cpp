// Points in time as RFC 3339 writes them, compared by value and not by notation.
#include <chrono>
#include <cstdint>
#include <format>
#include <optional>
#include <string>
#include <string_view>

#include "check/form.h"
#include "check/text.h"

namespace raft::check {
namespace {

// Takes one of `marks` and then two digits off the front of the text, if they are there.
std::optional<int> takePart(std::string_view& text, std::string_view marks) {
  if (text.size() < 3 || !marks.contains(text[0])) return std::nullopt;
  const std::optional<std::uint64_t> number = parseCount(text.substr(1, 2));
  if (!number) return std::nullopt;
  text.remove_prefix(3);
  return static_cast<int>(*number);
}

// ".25" is 250,000,000.
std::uint32_t takeNanoseconds(std::string_view& text) {
  if (!text.starts_with(".")) return 0;
  std::string digits(text.substr(1, text.find_first_not_of("0123456789", 1) - 1));
  text.remove_prefix(1 + digits.size());
  digits.resize(9, '0');
  return static_cast<std::uint32_t>(parseCount(digits).value_or(0));
}

// The minutes by which the zone is ahead of UTC.
int takeOffset(std::string_view& text) {
  if (text == "Z" || text == "z") text = {};
  const int sign = text.starts_with("-") ? -1 : 1;
  const int hours = takePart(text, "+-").value_or(0);
  return sign * (60 * hours + takePart(text, ":").value_or(0));
}

}  // namespace

std::optional<Instant> parseInstant(std::string_view text) {
  using namespace std::chrono;
  const std::optional<std::uint64_t> years = parseCount(text.substr(0, 4));
  if (text.size() < 4 || !years) return std::nullopt;
  text.remove_prefix(4);
  const year_month months = year(static_cast<int>(*years)) / takePart(text, "-").value_or(1);
  const year_month_day date = months / takePart(text, "-").value_or(1);
  sys_seconds time = sys_days(date) + hours(takePart(text, "Tt ").value_or(0));
  time += minutes(takePart(text, ":").value_or(0));
  time += seconds(takePart(text, ":").value_or(0));
  const std::uint32_t fraction = takeNanoseconds(text);
  time -= minutes(takeOffset(text));
  if (!text.empty() || !date.ok()) return std::nullopt;
  return Instant{time.time_since_epoch().count(), fraction};
}

std::string textOf(const Instant& instant) {
  using namespace std::chrono;
  const sys_seconds time{seconds(instant.seconds)};
  const sys_days day = floor<days>(time);
  const year_month_day date(day);
  const hh_mm_ss clock(time - day);
  std::string fraction = std::format(".{:09}", instant.nanoseconds);
  fraction.resize(fraction.find_last_not_of(".0") + 1);
  return std::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}{}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                     clock.hours().count(), clock.minutes().count(), clock.seconds().count(),
                     fraction);
}

}  // namespace raft::check
