// Quantities in a scenario: times, ranges and percentages. Helpers to write messages.
#pragma once
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "raft/types.h"
#include "text/text.h"
#include "trace/notation.h"

namespace raft::scenario {

using text::andList;
using text::nearest;
using text::orList;
using text::parseCount;
using text::suggestion;
using text::trimmed;

// An object, because for a function and a std::string the compiler would prefer std::quoted.
inline constexpr auto quoted = [](std::string_view words) { return text::quoted(words); };
using trace::percent;

// The characters of names.
inline constexpr std::string_view signsOfNames =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";
inline constexpr std::string_view letters = signsOfNames.substr(0, 52);
inline constexpr std::string_view digits = signsOfNames.substr(52, 10);

struct DurationRange {
  Duration least;
  Duration most;
  bool operator==(const DurationRange&) const = default;
};

// The shortest text: "10 ms", "1.5 s", "0 ms".
std::string durationText(Duration duration);
std::string durationText(Time time);  // since the beginning of the run
// Whether the text is one time in another notation, such as "1,5 sec". If so, parseDuration()'s
// message gives the right form.
bool isMisspeltTime(std::string_view text);
// "150..300 ms", "1 ms..2 s", or "10 ms" if both ends are equal.
std::string rangeText(const DurationRange& range);

// Puts a part into each gap {} of a pattern. In quotes, '{}', it is shown as by quoted(). Leaves
// out parts without a gap.
std::string fill(std::string_view pattern, std::initializer_list<std::string> parts);

// filled("'{}' is at {}", name, time). The parts are texts, numbers and times.
template <class... Parts>
std::string filled(std::string_view pattern, const Parts&... parts) {
  [[maybe_unused]] const auto text = [](const auto& part) {
    if constexpr (requires { durationText(part); }) {
      return durationText(part);
    } else if constexpr (requires { std::to_string(part); }) {
      return std::to_string(part);
    } else if constexpr (requires { part.value; }) {  // a Term, an Index
      return std::to_string(part.value);
    } else {
      return std::string(part);
    }
  };
  return fill(pattern, {text(parts)...});
}

// Either a value or a message about the text.
template <class T>
struct Parsed {
  std::optional<T> value;
  std::string wrong = {};
};

// The message instead of a value: return Wrong("'{}' is not a time", text);
struct Wrong {
  template <class... Parts>
  Wrong(std::string_view pattern, const Parts&... parts) : message(filled(pattern, parts...)) {}
  template <class T>
  operator Parsed<T>() const {
    return {{}, message};
  }
  std::string message;
};

// Whether it is one of these words, which blanks separate.
bool isAmong(std::string_view words, std::string_view word);

// Another notation of a number in ours: "1.5" for "1,5", "1000" for "1e3" and "1,000".
std::optional<std::string> plainNumber(std::string_view text);
// "10 ms", "1.5s", "200 us", "2 min", "0". At most a year.
Parsed<Duration> parseDuration(std::string_view text);
// "150..300 ms", "1 ms..2 s", or a single duration.
Parsed<DurationRange> parseRange(std::string_view text);
// "30 %", "0.5%" in parts of a million; at most 100 %.
Parsed<std::uint32_t> parsePercent(std::string_view text);
// "10 Mbit/s", "2.5 MB/s" in bits a second; 0 for "unlimited".
Parsed<std::uint64_t> parseBandwidth(std::string_view text);

}  // namespace raft::scenario
