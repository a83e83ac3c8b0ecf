// Terms that also identify a leadership (SettingsExtensions::drawsTerms).
//
// Servers that are restored from copies count to terms that their cluster has used before, and
// equal terms then hide different entries. Raft allows a candidate any higher term. So it raises a
// number in the upper half, and draws the bits below. People read only that number.
//
// The lowest bits begin at 0, and count towards the number. So a term plus one still reads as the
// next term, as in a pre-vote, or at a server that does not draw.
#pragma once
#include <cstdint>

#include "raft/types.h"

namespace raft {

// The layout is stored data.
constexpr int drawnTermBits = 32;
constexpr int countedTermBits = 10;

constexpr Term numberOf(Term term) {
  const std::uint64_t upper = term.value >> drawnTermBits;
  return upper == 0 ? term : Term{upper + (term.value % (1U << countedTermBits))};
}

// A term with the next number. Beyond a billion, the numbers would not fit, so it draws nothing.
constexpr Term drawnTermAfter(Term term, std::uint64_t random) {
  const std::uint64_t number = numberOf(term).value + 1;
  if (number > farthest >> (drawnTermBits + 1)) return term + 1;
  return number << drawnTermBits | static_cast<std::uint32_t>(random << countedTermBits);
}

}  // namespace raft
