#include "explore/search.h"

#include <algorithm>
#include <map>
#include <set>

#include <gmock/gmock.h>

namespace raft::explore::search_test {

TEST(Search, TwoTermsWithOneCommandHold) {
  const Result result = search({.bounds = {.terms = 2, .commands = 1}});
  EXPECT_EQ(result.ending, Ending::Complete);
  EXPECT_EQ(result.reductions, Reductions());
  EXPECT_EQ(result.counts.states, 21'790U);  // as in docs/performance.md
  EXPECT_EQ(result.counts.depth, 22U);
}

TEST(Search, TwoTermsWithTwoCommandsAndACrashHold) {
  const Result result = search({.bounds = {.terms = 2, .commands = 2, .crashes = 1}});
  EXPECT_EQ(result.ending, Ending::Complete);
  EXPECT_EQ(result.reductions, Reductions());
  EXPECT_EQ(result.counts.states, 602'777U);
  EXPECT_EQ(result.counts.depth, 30U);
}

struct Reached {
  std::set<std::multiset<std::uint64_t>> combinations;
  std::uint64_t states = 0;
};

// With symmetry, a combination of servers stands for its renamings.
Reached reachedWith(const Bounds& bounds, Reductions reductions) {
  Reached out;
  std::map<const Server*, std::vector<std::uint64_t>> hashes;
  const auto note = [&](const Servers& servers) {
    for (std::size_t i = 0; i < (reductions.symmetry ? renamings.size() : 1); ++i) {
      std::multiset<std::uint64_t> combination;
      for (const Server* server : servers) {
        std::vector<std::uint64_t>& its = hashes[server];
        if (its.size() == i) its.push_back(fingerprintOf(renamed(*server, renamings[i])));
        combination.insert(its[i]);
      }
      out.combinations.insert(combination);
    }
    return false;
  };
  const Result result = search({.bounds = bounds, .reductions = reductions, .goal = note});
  EXPECT_EQ(result.ending, Ending::Complete);
  EXPECT_EQ(result.reductions, reductions);
  out.states = result.counts.states;
  return out;
}

void expectNothingHidden(const Bounds& bounds) {
  const Reached whole = reachedWith(bounds, {false, false});
  for (const Reductions each : {Reductions{true, false}, {false, true}, {true, true}}) {
    if (each.symmetry && bounds.heartbeats != 0) continue;
    const Reached reduced = reachedWith(bounds, each);
    EXPECT_TRUE(reduced.combinations == whole.combinations) << each.symmetry << each.dropping;
    EXPECT_LT(reduced.states, whole.states);
  }
}

TEST(Reductions, HideNoCombinationOfServers) {
  expectNothingHidden({.terms = 2, .commands = 0, .inFlight = 3});
  expectNothingHidden({.terms = 1, .commands = 2, .crashes = 1});
}

TEST(Reductions, HideNoneWithAnyKindOfBound) {
  expectNothingHidden({.terms = 2, .crashes = 1, .inFlight = 2, .noop = false});
  expectNothingHidden({.terms = 2, .commands = 0, .heartbeats = 1, .inFlight = 2});
  expectNothingHidden({.terms = 2, .commands = 0, .crashes = 1, .inFlight = 1, .slowDisks = true});
  expectNothingHidden({.terms = 1, .commands = 0, .duplicates = true});
}

TEST(Reductions, TheSearchStartsAgainSinceHeartbeatsAreNotSymmetric) {
  const Bounds bounds{.terms = 1, .commands = 0, .heartbeats = 1};
  const Result result = search({.bounds = bounds});
  EXPECT_EQ(result.reductions, Reductions{.symmetry = false});
  EXPECT_EQ(result.counts.states,
            search({.bounds = bounds, .reductions = {.symmetry = false}}).counts.states);
}

TEST(Reductions, TheAuditRefusesAMessageThatChangesItsReceiverOrItsSender) {
  const Bounds bounds{.terms = 2};
  const auto passesIn = [&](Term term) {
    const Envelope request{2, 1, RequestVote::Request{1, 2, 0, 0}};
    return auditExpired(startHost(1, bounds, {.currentTerm = term}), request, bounds).has_value();
  };
  EXPECT_FALSE(passesIn(1));  // the receiver votes
  EXPECT_TRUE(passesIn(2));
  EXPECT_FALSE(passesIn(3));  // the refusal has a term that the sender lacks
}

TEST(Search, AnyMessageMayBeTheOneThatIsLost) {
  const auto networksAfterATimeout = [](const Bounds& bounds) {
    Model model(bounds, {}, {});
    std::set<std::vector<Id>> networks;
    model.eachSuccessor(model.initial(), [&](const Model::Successor& next) {
      EXPECT_EQ(next.state.network.size(), bounds.inFlight);
      networks.insert(next.state.network);
    });
    return networks.size() / clusterSize;
  };
  EXPECT_EQ(networksAfterATimeout({.inFlight = 1}), 2U);
  EXPECT_EQ(networksAfterATimeout({.inFlight = 2}), 1U);
  EXPECT_EQ(networksAfterATimeout({.inFlight = 2, .duplicates = true}), 3U);
}

TEST(Search, AStoppedSearchHasMissedNoRunUpToItsDepth) {
  SearchOptions options{.goal = [](const Servers& servers) {
    return std::ranges::any_of(servers, [](auto* each) { return each->commitIndex == Index{3}; });
  }};
  std::uint32_t claimed = 0;
  options.stop = [&](const Counts& counts) {
    claimed = counts.depth;
    return false;
  };
  const Result found = search(options);
  ASSERT_EQ(found.ending, Ending::Goal);
  EXPECT_EQ(claimed + 1, found.path.size());
}

}  // namespace raft::explore::search_test
