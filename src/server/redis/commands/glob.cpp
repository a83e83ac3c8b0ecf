#include "redis/commands/glob.h"

#include <algorithm>

#include "redis/limits.h"

namespace raft::redis {
namespace {

// Consumes a set such as [a-c] after its bracket, and returns whether the byte matches. The end of
// the pattern closes an unterminated set.
bool takeGlobSet(std::string_view& pattern, unsigned char byte) {
  const bool isNegated = pattern.starts_with('^');
  if (isNegated) pattern.remove_prefix(1);
  bool found = false;
  while (!pattern.empty() && pattern[0] != ']') {
    const bool isEscape = pattern[0] == '\\' && pattern.size() >= 2;
    const bool isRange = !isEscape && pattern.size() >= 3 && pattern[1] == '-';
    if (isEscape) pattern.remove_prefix(1);
    const auto one = static_cast<unsigned char>(pattern[0]);
    const auto other = static_cast<unsigned char>(pattern[isRange ? 2 : 0]);
    found = found || (std::min(one, other) <= byte && byte <= std::max(one, other));
    pattern.remove_prefix(isRange ? 3 : 1);
  }
  if (!pattern.empty()) pattern.remove_prefix(1);
  return found != isNegated;
}

// Consumes the part of the pattern that matches one byte, and returns whether this byte matches.
bool takeGlobPart(std::string_view& pattern, char byte) {
  char first = pattern[0];
  pattern.remove_prefix(1);
  if (first == '?') return true;
  if (first == '[') return takeGlobSet(pattern, static_cast<unsigned char>(byte));
  if (first == '\\' && !pattern.empty()) {
    first = pattern[0];
    pattern.remove_prefix(1);
  }
  return first == byte;
}

}  // namespace

// A mismatch backtracks only to the last star, which can match whatever an earlier star could. So
// the steps are at most the product of the two sizes.
std::optional<bool> globMatchesInSteps(std::string_view pattern, std::string_view text,
                                       std::uint64_t& steps) {
  std::string_view afterStar;  // empty before the first star
  std::string_view textAtStar;
  while (!pattern.empty() || !text.empty()) {
    const std::size_t before = pattern.size();
    bool isMatch = true;
    if (pattern.starts_with('*')) {
      pattern.remove_prefix(1);
      if (pattern.empty()) return true;
      afterStar = pattern;
      textAtStar = text;
    } else if (text.empty()) {
      return false;
    } else {
      isMatch = !pattern.empty() && takeGlobPart(pattern, text[0]);
      text.remove_prefix(1);
    }
    const std::uint64_t taken = before - pattern.size();
    if (taken > steps) return std::nullopt;
    steps -= taken;
    if (isMatch) continue;
    if (afterStar.empty()) return false;
    textAtStar.remove_prefix(1);
    pattern = afterStar;
    text = textAtStar;
  }
  return true;
}

std::optional<bool> globMatchesWithin(std::string_view pattern, std::string_view text,
                                      std::uint64_t& stepBudget) {
  if (text.empty()) return pattern.empty() || pattern == "*";  // as in Redis
  std::uint64_t steps = stepBudget + freeGlobStepsPerByte * text.size();
  const std::optional<bool> result = globMatchesInSteps(pattern, text, steps);
  stepBudget = result ? std::min(stepBudget, steps) : 0;
  return result;
}

bool globMatches(std::string_view pattern, std::string_view text) {
  std::uint64_t stepBudget = nameGlobStepBudget;
  return globMatchesWithin(pattern, text, stepBudget).value_or(false);
}

}  // namespace raft::redis
