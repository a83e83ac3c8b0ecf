// The port is exact: explored breadth first, it has as many states as TLC finds in raft.tla.
#include "spec/raft.h"

#include <algorithm>
#include <cstdlib>
#include <string_view>

#include <gtest/gtest.h>

namespace raft::spec::raft_test {
namespace {

struct Bounds {
  Term terms;
  Index entries;
  std::uint32_t messages;
};
struct Count {
  std::uint64_t distinct = 0, generated = 0, depth = 0;
  bool operator==(const Count&) const = default;
};

bool isWithin(const Raft& raft, const Bounds& bounds) {
  std::uint32_t messages = 0;
  for (const auto& [m, count] : raft.messages) messages += count;
  return messages <= bounds.messages && std::ranges::max(raft.currentTerm) <= bounds.terms &&
         std::ranges::all_of(raft.log, [&](const Log& l) { return Len(l) <= bounds.entries; });
}

// As TLC counts: a state beyond the bounds is generated, but neither distinct nor expanded.
Count explore(const Bounds& bounds) {
  const Raft init(2);
  std::set<Raft> seen = {init};
  std::vector<Raft> level = {init};
  Count count = {.generated = 1};
  for (; !level.empty(); ++count.depth) {
    std::vector<Raft> next;
    for (const Raft& raft : level) {
      for (Raft& successor : Next(raft, {1})) {
        ++count.generated;
        if (isWithin(successor, bounds) && seen.insert(successor).second) {
          next.push_back(std::move(successor));
        }
      }
    }
    level = std::move(next);
  }
  count.distinct = seen.size();
  return count;
}

TEST(RaftTla, HasAsManyStatesAsTlcFinds) {
  EXPECT_EQ(explore({.terms = 2, .entries = 0, .messages = 1}), (Count{1'301, 10'277, 20}));
  EXPECT_EQ(explore({.terms = 2, .entries = 1, .messages = 1}), (Count{1'645, 12'861, 28}));
  // The last takes half a minute under sanitizers.
  const char* effort = std::getenv("RAFTLAB_EFFORT");
  if (effort && std::string_view(effort).size() < 3) return;  // less than 100 percent
  EXPECT_EQ(explore({.terms = 2, .entries = 1, .messages = 2}), (Count{22'231, 210'801, 33}));
}

}  // namespace
}  // namespace raft::spec::raft_test
