// The seeds of the store's randomized tests. RAFTLAB_SEEDS=FIRST..LAST replaces the usual ones.
#pragma once
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

namespace raft::redis::seeds_support {

struct Seeds {
  std::uint64_t first = 1;
  std::uint64_t last = 1;
};

inline const char* chosenRange() {
  return std::getenv("RAFTLAB_SEEDS");  // NOLINT(concurrency-mt-unsafe)
}

// Only the usual seeds must reach all cases of a test: a chosen range may be a single seed.
inline bool areSeedsUsual() { return chosenRange() == nullptr; }

// Returns the chosen seeds, or else 1 to `usualCount`. Throws if the range is invalid.
inline Seeds seedsOr(std::uint64_t usualCount) {
  const char* chosen = chosenRange();
  if (chosen == nullptr) return {1, usualCount};
  const auto parse = [](std::string_view text, std::uint64_t& number) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc() && end == text.data() + text.size();
  };
  const std::string range = chosen;
  const std::size_t dots = range.find("..");
  Seeds seeds;
  if (dots != std::string::npos && parse(range.substr(0, dots), seeds.first) &&
      parse(range.substr(dots + 2), seeds.last) && seeds.first <= seeds.last) {
    return seeds;
  }
  throw std::invalid_argument("RAFTLAB_SEEDS is '" + range +
                              "': expected a rising range such as 1..500");
}

// Runs those seeds until one fails. The failure says how to repeat it.
inline void forEachSeed(std::uint64_t usualCount, const std::function<void(std::uint64_t)>& run) {
  const Seeds seeds = seedsOr(usualCount);
  for (std::uint64_t seed = seeds.first; !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(testing::Message() << "Repeat it with RAFTLAB_SEEDS=" << seed << ".." << seed);
    run(seed);
    if (seed == seeds.last) return;
  }
}

}  // namespace raft::redis::seeds_support
