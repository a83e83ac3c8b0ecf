// Counts, sizes and durations, as flags and settings write them. All programs read them here, so
// that a spelling which one takes is taken by all.
#pragma once
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

namespace raft::text {

// A number of the smallest unit: bytes, or microseconds.
struct Amount {
  enum class Rest : std::uint8_t { None, BelowHalf, HalfOrMore };
  std::uint64_t whole = 0;
  Rest rest = Rest::None;  // the part of a unit that `whole` lacks

  std::uint64_t nearest() const { return whole + (rest == Rest::HalfOrMore ? 1 : 0); }
};

// Why a text is no amount.
struct BadAmount {
  enum class Kind : std::uint8_t { Spelling, Negative, TooLarge };
  Kind kind;
  std::string sentence;  // "'x' is no number: expected a size such as 64MiB or 1GB"
};

using ParsedAmount = std::expected<Amount, BadAmount>;

// Each reads a decimal number, then its unit in upper or lower case. Blanks may surround both.

// "300ms", "1.5 s", "1h", "0". The units are us, µs, ms, s, min and h.
ParsedAmount parseMicroseconds(std::string_view text);
// "4096", "1.5GB", "4G", "64 MiB", "64Mi". A kB or k is 1000 bytes, and a KiB or Ki is 1024.
ParsedAmount parseBytes(std::string_view text);
// "10000", without a unit.
ParsedAmount parseWholeNumber(std::string_view text);

}  // namespace raft::text
