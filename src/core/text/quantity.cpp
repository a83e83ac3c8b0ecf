#include "text/quantity.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <ranges>

#include "text/text.h"

namespace raft::text {
namespace {

// A kind of number with its units.
struct Measure {
  std::string_view expected;
  std::optional<std::uint64_t> (*factorOf)(std::string_view unit);  // takes a unit in lower case
  bool splitsSmallestUnit = false;  // otherwise 10.000 is refused: it may mean ten thousand
};

std::optional<std::uint64_t> microsecondsIn(std::string_view unit) {
  if (unit == "us" || unit == "µs") return 1;
  if (unit == "ms") return 1'000;
  if (unit == "s") return 1'000'000;
  if (unit == "min") return 60'000'000;
  if (unit == "h") return 3'600'000'000;
  if (unit == "d") return 86'400'000'000;
  return std::nullopt;
}

std::optional<std::uint64_t> bytesIn(std::string_view unit) {
  if (unit.ends_with('b')) unit.remove_suffix(1);
  if (unit.empty()) return 1;
  const std::size_t prefix = std::string_view("kmgtpe").find(unit.front());
  const bool isBinary = unit.substr(1) == "i";
  if (prefix == std::string_view::npos || (unit.size() > 1 && !isBinary)) return std::nullopt;
  std::uint64_t factor = 1;
  for (std::size_t i = 0; i <= prefix; ++i) factor *= isBinary ? 1024 : 1000;
  return factor;
}

std::optional<std::uint64_t> onesIn(std::string_view unit) {
  return unit.empty() ? std::optional<std::uint64_t>(1) : std::nullopt;
}

// The parts of "-1.5 GB".
struct Spelled {
  bool hasMinus = false;
  std::string_view whole = {};
  bool hasPoint = false;
  std::string_view fraction = {};
  std::string_view unit = {};

  bool isZero() const {
    const auto isNought = [](char digit) { return digit == '0'; };
    return std::ranges::all_of(whole, isNought) && std::ranges::all_of(fraction, isNought);
  }
};

Spelled partsOf(std::string_view text) {
  const auto takeSign = [&](char sign) {
    const bool isThere = text.starts_with(sign);
    if (isThere) text.remove_prefix(1);
    return isThere;
  };
  const auto takeDigits = [&] {
    const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
    text.remove_prefix(digits.size());
    return digits;
  };
  Spelled parts;
  parts.hasMinus = !takeSign('+') && takeSign('-');
  parts.whole = takeDigits();
  parts.hasPoint = takeSign('.');
  parts.fraction = takeDigits();
  parts.unit = trimmed(text);
  return parts;
}

// Long multiplication, which is exact for any number of digits. Requires a factor of at most 2^60.
Amount fractionTimes(std::string_view digits, std::uint64_t factor) {
  Amount out;
  for (const char digit : digits | std::views::reverse) {
    const std::uint64_t sum = static_cast<std::uint64_t>(digit - '0') * factor + out.whole;
    const bool isExact = sum % 10 == 0 && out.rest == Amount::Rest::None;
    if (!isExact) out.rest = sum % 10 >= 5 ? Amount::Rest::HalfOrMore : Amount::Rest::BelowHalf;
    out.whole = sum / 10;
  }
  return out;
}

// Nothing if it needs more than 64 bits.
std::optional<Amount> amountOf(const Spelled& parts, std::uint64_t factor) {
  Amount out = fractionTimes(parts.fraction, factor);
  const std::optional<std::uint64_t> units = parts.whole.empty() ? 0 : parseCount(parts.whole);
  const std::uint64_t room = std::numeric_limits<std::uint64_t>::max() - out.nearest();
  if (!units || *units > room / factor) return std::nullopt;
  out.whole += *units * factor;
  return out;
}

ParsedAmount parseAmount(const Measure& measure, std::string_view text) {
  using enum BadAmount::Kind;
  const auto bad = [&](BadAmount::Kind kind, const std::string& what, std::string_view expected) {
    return std::unexpected(
        BadAmount{kind, quoted(text) + " " + what + ": expected " + std::string(expected)});
  };
  const Spelled parts = partsOf(trimmed(text));
  if (parts.whole.empty() && parts.fraction.empty()) {
    return bad(Spelling, "is no number", measure.expected);
  }
  const std::optional<std::uint64_t> factor = measure.factorOf(lowered(parts.unit));
  if (!factor && !parts.unit.empty()) {
    return bad(Spelling, "ends in " + quoted(parts.unit), measure.expected);
  }
  if (factor == 1u && parts.hasPoint && !measure.splitsSmallestUnit) {
    return bad(Spelling, "has a point", "a whole number");
  }
  if (parts.isZero()) return Amount();  // in any unit, so it needs none
  if (parts.hasMinus) return bad(Negative, "is negative", measure.expected);
  if (!factor) return bad(Spelling, "has no unit", measure.expected);
  if (const std::optional<Amount> amount = amountOf(parts, *factor)) return *amount;
  return bad(TooLarge, "is too large", measure.expected);
}

}  // namespace

ParsedAmount parseMicroseconds(std::string_view text) {
  return parseAmount({"a time such as 300ms, 5s, 10min or 1h", microsecondsIn, true}, text);
}

ParsedAmount parseBytes(std::string_view text) {
  return parseAmount({"a size such as 64MiB or 1GB", bytesIn}, text);
}

ParsedAmount parseWholeNumber(std::string_view text) {
  return parseAmount({"a whole number", onesIn}, text);
}

}  // namespace raft::text
