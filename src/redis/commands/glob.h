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

constexpr std::uint64_t freeStepsPerByte = 8;

// A step looks at one byte of the pattern. A few steps for each byte of the text are free, and it
// takes the others from `spareSteps`. Nothing if these run out.
std::optional<bool> matchWithin(std::string_view pattern, std::string_view text,
                                std::uint64_t& spareSteps);

// For short texts. A pattern that needs more than a million steps does not match.
bool matches(std::string_view pattern, std::string_view text);

}  // namespace raft::redis
