// Times, ranges and percentages as text.
#include <algorithm>
#include <charconv>

#include "scenario/language/phrase.h"
#include "scenario/language/words.h"

namespace raft::scenario {
namespace {

constexpr std::int64_t million = 1'000'000;

// A decimal number in millionths, with at most six digits after the point.
std::optional<std::int64_t> parseMillionths(std::string_view text) {
  const std::size_t point = std::min(text.find('.'), text.size());
  std::string fraction(text.substr(std::min(point + 1, text.size())));
  if (point == 0 || point > 12 || fraction.size() > 6 || text.ends_with('.')) return std::nullopt;
  fraction.resize(6, '0');
  return parseCount(std::string(text.substr(0, point)) + fraction);
}

struct Quantity {
  std::string_view number;
  std::string_view unit;
  std::optional<std::int64_t> millionths = parseMillionths(number);

  // In two parts to avoid an overflow.
  std::int64_t times(std::int64_t factor) const {
    return *millionths / million * factor + *millionths % million * factor / million;
  }
};

Quantity split(std::string_view text) {
  const std::size_t end = std::min(text.find_first_not_of("0123456789."), text.size());
  return {text.substr(0, end), trimmed(text.substr(end))};
}

struct Unit {
  std::string_view name;
  std::int64_t microseconds;
  std::string_view words;  // other names that people write
};
constexpr Unit units[] = {{"us", 1, "us µs usec microseconds"},
                          {"ms", 1'000, "ms msec msecs millis milliseconds"},
                          {"s", million, "s sec secs second seconds"},
                          {"min", 60 * million, "min mins minute minutes"}};

// "1,5 sec", "1e3 ms", "150" as a number and a unit in our notation: {"1.5", "s"}.
struct Meant {
  std::string number;
  std::string_view unit;
};
std::optional<Meant> meant(std::string_view text) {
  const std::size_t end = text.find_last_of(digits) + 1;
  const std::optional<std::string> number = plainNumber(trimmed(text.substr(0, end)));
  const std::string_view word = trimmed(text.substr(end));
  const auto unit =
      std::ranges::find_if(units, [&](const Unit& each) { return isAmong(each.words, word); });
  if (!number || (unit == std::end(units) && !word.empty())) return std::nullopt;
  return Meant{*number, word.empty() ? word : unit->name};
}

// A time or a range from another notation, such as "150-300 msec": "150..300 ms". Nothing if the
// meaning is not clear.
std::optional<std::string> rightForm(std::string_view text) {
  if (const std::optional<Meant> one = meant(text)) {
    return one->unit.empty() ? std::nullopt
                             : std::optional(filled("{} {}", one->number, one->unit));
  }
  for (const std::string_view between : {"...", "..", "-", "–", "—", "…", "~", "to "}) {
    const std::size_t at = text.find(between);
    if (at == text.npos) continue;
    const std::optional<Meant> least = meant(text.substr(0, at));
    const std::optional<Meant> most = meant(text.substr(at + between.size()));
    if (!least || !most || most->unit.empty()) continue;
    const bool sameUnit = least->unit.empty() || least->unit == most->unit;
    return filled("{}{}{}..{} {}", least->number, sameUnit ? "" : " ", sameUnit ? "" : least->unit,
                  most->number, most->unit);
  }
  return std::nullopt;
}

// The reason why `text` is not a time. Uses `what` if no right form is known.
Wrong noTime(std::string_view text, std::string_view what) {
  const std::optional<std::string> right = rightForm(text);
  if (right && right->contains("..")) {
    return {"'{}' is a range: expected one time, such as 10 ms", text};
  }
  if (right && right != text) return {"'{}' is not written as a time: expected {}", text, *right};
  return {"'{}'{}: expected a number and a unit (us, ms, s, min), such as 10 ms", text, what};
}

}  // namespace

std::string fill(std::string_view pattern, std::initializer_list<std::string> parts) {
  std::string out;
  for (const std::string& part : parts) {
    const std::size_t gap = pattern.find("{}");
    if (gap == pattern.npos) break;
    out += pattern.substr(0, gap);
    pattern.remove_prefix(gap + 2);
    const bool inQuotes = out.ends_with('\'') && pattern.starts_with('\'');
    if (inQuotes) {
      out.pop_back();
      pattern.remove_prefix(1);
    }
    out += inQuotes ? quoted(part) : part;
  }
  return out.append(pattern);
}

bool isAmong(std::string_view words, std::string_view word) {
  for (Tokens in(words); !in.atEnd();) {
    if (in.take() == word) return true;
  }
  return false;
}

std::optional<std::string> plainNumber(std::string_view text) {
  const std::size_t end = std::min(text.find_first_of("eE"), text.size());
  int exponent = 0;
  if (end != text.size()) {
    const char* begin = text.data() + end + (text.substr(end + 1).starts_with('+') ? 2 : 1);
    const auto [rest, error] = std::from_chars(begin, text.data() + text.size(), exponent);
    const bool isWhole = error == std::errc() && rest == text.data() + text.size();
    if (!isWhole || exponent < -9 || exponent > 9) return std::nullopt;
  }
  std::string number;
  std::optional<std::size_t> point;
  for (std::size_t i = 0; i < end; ++i) {
    const std::size_t group = std::min(text.find_first_not_of(digits, i + 1), text.size());
    const bool thousands = group == i + 4 && number.find_first_not_of('0') != number.npos;
    if (digits.contains(text[i])) {
      number += text[i];
    } else if (!point && (text[i] == '.' || (text[i] == ',' && !thousands))) {
      point = number.size();
    } else if (!thousands || !std::string_view(",_ '").contains(text[i])) {
      return std::nullopt;
    }
  }
  if (number.empty()) return std::nullopt;
  const int places = static_cast<int>(number.size() - point.value_or(number.size())) - exponent;
  number.append(static_cast<std::size_t>(std::max(0, -places)), '0');
  const std::optional<std::uint64_t> whole = parseCount(number);
  if (!whole || places > 18) return std::nullopt;
  std::uint64_t one = 1;
  for (int i = 0; i < places; ++i) one *= 10;
  return trace::decimal(*whole, one);
}

Parsed<Duration> parseDuration(std::string_view text) {
  text = trimmed(text);
  if (text.starts_with('-')) return Wrong("'{}' is negative: time begins at 0", text);
  const Quantity is = split(text);
  if (!is.millionths) return noTime(text, " is not a time");
  if (is.unit.empty() && *is.millionths == 0) return {Duration(0)};
  if (is.unit.empty()) {
    return Wrong("'{}' has no unit: expected us, ms, s or min after it, such as {} ms", text,
                 is.number);
  }
  const auto unit = std::ranges::find(units, is.unit == "µs" ? "us" : is.unit, &Unit::name);
  if (unit == std::end(units)) return noTime(text, filled(" has the unknown unit '{}'", is.unit));
  constexpr std::int64_t year = 366 * 24 * 3600 * million;
  if (*is.millionths / million > year / unit->microseconds) {
    return Wrong("'{}' is above a year", text);
  }
  return {Duration(is.times(unit->microseconds))};
}

bool isMisspeltTime(std::string_view text) {
  const std::optional<std::string> right = rightForm(trimmed(text));
  return right && !right->contains("..") && right != trimmed(text) && !parseDuration(text).value;
}

Parsed<DurationRange> parseRange(std::string_view text) {
  text = trimmed(text);
  const std::size_t dots = text.find("..");
  const std::string_view high = dots == text.npos ? text : trimmed(text.substr(dots + 2));
  std::string low(trimmed(text.substr(0, dots)));
  // In 150..300 ms, the unit is for both.
  if (split(low).unit.empty() && !low.starts_with('-')) low.append(" ").append(split(high).unit);
  const Parsed<Duration> least = parseDuration(low);
  const Parsed<Duration> most = parseDuration(high);
  if (!least.value || !most.value) {
    const std::optional<std::string> right = rightForm(text);
    if (!right || right == text || !right->contains("..")) {
      return {{}, most.value ? least.wrong : most.wrong};
    }
    return Wrong("'{}' is not written as a range: expected {}", text, *right);
  }
  if (*least.value > *most.value) {
    return Wrong("'{}' is in the wrong order: expected the smaller one first, {}..{}", text,
                 *most.value, *least.value);
  }
  return {DurationRange{*least.value, *most.value}};
}

Parsed<std::uint32_t> parsePercent(std::string_view text) {
  text = trimmed(text);
  const Quantity is = split(text);
  if (!is.millionths || (is.unit != "%" && !(is.unit.empty() && *is.millionths == 0))) {
    const bool part = is.unit.empty() && is.millionths && *is.millionths < million;  // of a unit
    const std::string share(text.substr(0, text.find_last_of(digits) + 1));
    const std::optional<std::string> right = plainNumber(share + (part ? "e2" : ""));
    return Wrong("'{}' is not a share: expected {} %", text,
                 right.value_or("a percentage, such as 10"));
  }
  if (*is.millionths > 100 * million) {
    return Wrong("'{}' is too high: expected at most 100 %", text);
  }
  return {static_cast<std::uint32_t>(*is.millionths / 100)};
}

Parsed<std::uint64_t> parseBandwidth(std::string_view text) {
  struct Speed {
    std::string_view words;
    std::int64_t bitsPerSecond;
  };
  constexpr Speed speeds[] = {{"bit/s bps b/s bit", 1},
                              {"kbit/s kbps kb/s kbit Kbit/s Kbps", 1'000},
                              {"Mbit/s Mbps Mb/s Mbit mbit/s mbps mbit", million},
                              {"Gbit/s Gbps Gb/s Gbit gbit/s gbps gbit", 1'000 * million},
                              {"B/s", 8},
                              {"kB/s KB/s", 8'000},
                              {"MB/s", 8 * million},
                              {"GB/s", 8'000 * million}};
  text = trimmed(text);
  if (text == "unlimited") return {0};
  const Quantity is = split(text);
  const auto speed =
      std::ranges::find_if(speeds, [&](const Speed& each) { return isAmong(each.words, is.unit); });
  if (!is.millionths || speed == std::end(speeds)) {
    return Wrong(
        "'{}' is not a bandwidth: expected a number and a unit (kbit/s, Mbit/s, Gbit/s, MB/s), "
        "such as 10 Mbit/s, or unlimited",
        text);
  }
  if (*is.millionths / million > million * million / speed->bitsPerSecond) {
    return Wrong("'{}' is too high: expected 1000 Gbit/s at most", text);
  }
  const auto bits = static_cast<std::uint64_t>(is.times(speed->bitsPerSecond));
  if (bits > 0) return {bits};
  return Wrong("'{}' lets nothing through: to cut a link, use a step with `cut`", text);
}

std::string durationText(Time time) { return durationText(time.sinceOrigin()); }

std::string durationText(Duration duration) {
  const std::int64_t us = duration.count();
  const bool inSeconds = us >= million && us % 100'000 == 0;
  return inSeconds ? trace::decimal(static_cast<std::uint64_t>(us), million) + " s"
                   : trace::text(duration);
}

std::string rangeText(const DurationRange& range) {
  std::string least = durationText(range.least);
  const std::string most = durationText(range.most);
  if (least == most) return most;
  if (range.least == Duration(0)) return "0.." + most;
  const std::size_t unit = least.find(' ');
  if (most.ends_with(least.substr(unit))) least.resize(unit);  // the unit of both
  return least + ".." + most;
}

}  // namespace raft::scenario
