#include "explore/figure3.h"

#include <gmock/gmock.h>

namespace raft::explore::figure3_test {

const Entry x{1, Command("x")};
const Entry y{1, Command("y")};

Server serverIn(Term term, const Role& role, const Log& log) {
  Server server;
  server.currentTerm = term;
  server.role = role;
  server.log = log;
  return server;
}

struct Figure3 : testing::Test {
  History history;

  std::optional<Property> elect(Term term, const Log& log) {
    return history.add(serverIn(term, Candidate(), log), serverIn(term, Leader(), log), {});
  }
  std::optional<Property> applyFirst(Term term, const Entry& entry) {
    const Server follower = serverIn(term, Follower(), {entry});
    return history.add(follower, follower, {{1, {entry}}});
  }
};

TEST_F(Figure3, ATermHasOneLeaderEvenAfterItIsGone) {
  EXPECT_EQ(elect(2, {}), std::nullopt);
  EXPECT_EQ(elect(1, {}), std::nullopt);
  EXPECT_EQ(elect(2, {}), Property::ElectionSafety);
}

TEST_F(Figure3, ALeaderOnlyAppends) {
  const Server leader = serverIn(1, Leader(), {x});
  EXPECT_EQ(history.add(leader, serverIn(1, Leader(), {x, y}), {}), std::nullopt);
  EXPECT_EQ(history.add(leader, serverIn(2, Follower(), {}), {}), std::nullopt);
  EXPECT_EQ(history.add(leader, serverIn(1, Leader(), {y}), {}), Property::LeaderAppendOnly);
  EXPECT_EQ(history.add(leader, serverIn(1, Leader(), {}), {}), Property::LeaderAppendOnly);
}

TEST_F(Figure3, LogsMatchUpToAnEqualIndexAndTerm) {
  EXPECT_TRUE(logsMatch({x}, {x, y}));
  EXPECT_TRUE(logsMatch({x, y}, {x, Entry{2}}));
  EXPECT_FALSE(logsMatch({x}, {y}));
  EXPECT_FALSE(logsMatch({x, Entry{3}}, {Entry{2}, Entry{3}}));
}

TEST_F(Figure3, OnlyLeadersOfLaterTermsNeedACommittedEntry) {
  EXPECT_EQ(applyFirst(3, x), std::nullopt);
  EXPECT_EQ(elect(2, {}), std::nullopt);
  EXPECT_EQ(elect(4, {x}), std::nullopt);
  EXPECT_EQ(elect(5, {y}), Property::LeaderCompleteness);
}

TEST_F(Figure3, ALateCommitOfAnEarlierTermCounts) {
  EXPECT_EQ(elect(2, {}), std::nullopt);
  EXPECT_EQ(applyFirst(3, x), std::nullopt);
  EXPECT_EQ(applyFirst(1, x), Property::LeaderCompleteness);
}

TEST_F(Figure3, AllApplyTheSameEntryAtAnIndex) {
  EXPECT_EQ(applyFirst(1, x), std::nullopt);
  EXPECT_EQ(applyFirst(2, x), std::nullopt);
  EXPECT_EQ(applyFirst(2, y), Property::StateMachineSafety);
}

}  // namespace raft::explore::figure3_test
