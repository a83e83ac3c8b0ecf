#include "serve/admin/timestamp.h"

#include <algorithm>
#include <chrono>
#include <format>
#include <sstream>

namespace raft::serve {

std::optional<Duration> parseTimestamp(std::string text) {
  constexpr std::size_t dateSize = std::string_view("2030-01-31").size();
  // The library would take any further digit for a zone.
  if (text.find_first_of("+-ZU", dateSize) == std::string::npos) return std::nullopt;
  if (text[dateSize] == ' ') text[dateSize] = 'T';
  std::ranges::replace(text, ',', '.');
  for (const char* clock : {"%T", "%R"}) {
    for (const char* zone : {"Z", "UTC", "%Ez", "%z"}) {
      std::istringstream in(text);
      // 64 bits end in the year 2262.
      std::chrono::sys_time<std::chrono::duration<__int128_t, std::nano>> time;
      in >> std::chrono::parse(std::format("%FT{} {}", clock, zone), time);
      if (in && in.peek() == EOF) return std::chrono::floor<Duration>(time.time_since_epoch());
    }
  }
  return std::nullopt;
}

}  // namespace raft::serve
