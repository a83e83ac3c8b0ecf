// The quantities of flags. text/quantity.h reads times and sizes, as it does for the server.
#pragma once
#include <cstdint>
#include <string>

#include "scenario/language/words.h"

namespace raft::cli {

// At most a year. Drops a part of a microsecond, as scenarios do.
scenario::Parsed<Duration> parseTime(const std::string& given);
// "150..300ms", "1 ms..2 s", or a single time.
scenario::Parsed<scenario::DurationRange> parseTimeRange(const std::string& given);
// At least a byte.
scenario::Parsed<std::uint64_t> parseMemory(const std::string& given);
// "p99", "p99.9": parts of a thousand.
scenario::Parsed<std::uint32_t> parsePercentile(const std::string& text);
// A whole number from `min` to `max`.
scenario::Parsed<std::uint32_t> parseBound(std::uint32_t min, std::uint32_t max,
                                           const std::string& given);

}  // namespace raft::cli
