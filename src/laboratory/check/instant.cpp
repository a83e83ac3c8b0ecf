// Points in time as RFC 3339 writes them, compared by value and not by notation.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <format>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>

#include "check/form.h"

namespace raft::check {

std::optional<Instant> parseInstant(std::string_view text) {
  using namespace std::chrono;
  constexpr std::string_view whole = "0000-01-01T00:00:00.000000000";
  constexpr std::size_t dateSize = whole.find('T');
  const std::size_t end =
      std::min({text.find_first_of("Zz+"), text.find('-', dateSize), text.size()});
  const std::string_view zone = text.substr(end);

  // The text gets the parts that it lacks, and loses the digits below a nanosecond.
  std::string local(text.substr(0, end));
  const bool endsInPart = end < 4 || (end < whole.find('.') && end % 3 != 1);
  if (endsInPart || local.find_first_not_of("0123456789", whole.size()) != local.npos) return {};
  local.append(whole.substr(std::min(end, whole.size()))).resize(whole.size());
  if (local[dateSize] == 't' || local[dateSize] == ' ') local[dateSize] = 'T';
  const bool isLeap = local.substr(16, 3) == ":60";  // RFC 3339 has this second, sys_time does not
  if (isLeap) local.replace(16, 3, ":59");
  std::istringstream in(local.append(zone.empty() || zone == "Z" || zone == "z" ? "+00" : zone));

  sys_time<duration<__int128_t, std::nano>> time;  // 64 bits do not reach the year 1
  in >> parse(zone.contains(':') ? "%FT%T%Ez" : "%FT%T%z", time);
  if (!in || in.peek() != EOF) return std::nullopt;
  const sys_seconds second = floor<seconds>(time);
  return Instant{second.time_since_epoch().count() + (isLeap ? 1 : 0),
                 static_cast<std::uint32_t>((time - second).count())};
}

std::string textOf(const Instant& instant) {
  std::string fraction = std::format(".{:09}", instant.nanoseconds);
  fraction.resize(fraction.find_last_not_of(".0") + 1);
  return std::format("{:%FT%T}{}Z", std::chrono::sys_seconds(std::chrono::seconds(instant.seconds)),
                     fraction);
}

}  // namespace raft::check
