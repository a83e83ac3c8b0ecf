// What a step tells of itself.
#include "raft/fact.h"

#include <gtest/gtest.h>

#include "raft/server.h"

namespace raft::fact_test {
namespace {

TEST(Fact, NoneIsToldToAHostThatDoesNotListen) {
  Server server = Server::start(1, Configuration{{1}}, {}, 1, Time(0));
  Effects effects;
  server.step(server.deadline(), Timeout{}, effects);
  EXPECT_TRUE(effects.facts.empty());
}

TEST(Fact, AStepTellsItsFactsInTheOrderOfWhatHappened) {
  Server server = Server::start(1, Configuration{{1, 2, 3}}, {}, 1, Time(0));
  Effects effects;
  effects.listening = true;
  const Time now = server.deadline();
  server.step(now, Timeout{}, effects);
  ASSERT_EQ(effects.facts.size(), 3u);
  EXPECT_EQ(effects.facts[0], Fact(ElectionTimedOut{.role = RoleName::Follower}));
  EXPECT_EQ(effects.facts[1], Fact(BecameCandidate{.termBefore = 0}));
  EXPECT_TRUE(effects.facts[2].is<ElectionTimerSet>());
}

}  // namespace
}  // namespace raft::fact_test
