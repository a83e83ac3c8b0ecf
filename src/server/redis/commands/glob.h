// The patterns of KEYS, SCAN and CONFIG GET.
//
//   *        any bytes, or none        [abc] [a-c]   one of these bytes
//   ?        one byte                  [^abc]        one other byte
//   \x       the byte x
#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

namespace raft::redis {

// Returns whether the text matches, or nothing if the budget runs out. A step reads one byte of the
// pattern. Steps beyond freeGlobStepsPerByte for each byte of the text are taken from `stepBudget`.
std::optional<bool> globMatchesWithin(std::string_view pattern, std::string_view text,
                                      std::uint64_t& stepBudget);

// Like globMatchesWithin(), but without free steps, and with no special case for an empty text.
std::optional<bool> globMatchesInSteps(std::string_view pattern, std::string_view text,
                                       std::uint64_t& steps);

// For the names of commands and settings. A pattern that exceeds nameGlobStepBudget does not match.
bool globMatches(std::string_view pattern, std::string_view text);

}  // namespace raft::redis
