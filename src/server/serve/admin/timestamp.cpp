#include "serve/admin/timestamp.h"

#include <chrono>
#include <ctime>

namespace raft::serve {

std::optional<Duration> parseTimestamp(const std::string& text) {
  std::tm parts = {};
  const char* rest = text.c_str();
  const auto take = [&](const char* format) {
    const char* end = ::strptime(rest, format, &parts);
    if (end != nullptr) rest = end;
    return end != nullptr;
  };
  if (!take("%Y-%m-%dT%H:%M") && !take("%Y-%m-%d %H:%M")) return std::nullopt;
  Duration fraction = {};
  if (take(":%S") && (take(".") || take(","))) {
    for (Duration unit = std::chrono::seconds(1); '0' <= *rest && *rest <= '9'; ++rest)
      fraction += (*rest - '0') * (unit /= 10);
  }
  if ((!take(" UTC") && !take("%z")) || *rest != '\0') return std::nullopt;
  const std::tm given = parts;
  const std::time_t seconds = ::timegm(&parts);  // turns February 30 into a day of March
  if (parts.tm_mday != given.tm_mday) return std::nullopt;
  return std::chrono::seconds(seconds - given.tm_gmtoff) + fraction;
}

}  // namespace raft::serve
