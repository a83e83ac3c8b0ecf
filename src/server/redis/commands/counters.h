// What the counters in strings and in the fields of hashes share.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "redis/commands/command.h"
#include "redis/commands/extended_float.h"

namespace raft::redis {

constexpr std::string_view incrementOverflows = "ERR increment or decrement would overflow";
constexpr std::string_view notAFloat = "ERR value is not a valid float";

// The work of parsing or formatting one digit.
constexpr std::uint64_t workPerDigit = 256;

// The work of parsing two numbers, beyond that for ordinary ones.
std::uint64_t workOfParsingFloats(std::string_view one, std::string_view other);

// Charges its work. If it returns nothing, it has replied with an error.
std::optional<std::string> formatSum(const WriteCall& call, const ExtendedFloat& old,
                                     const ExtendedFloat& increment);

}  // namespace raft::redis
