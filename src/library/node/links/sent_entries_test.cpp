// Which of a leader's requests go out as they are.
#include "node/links/sent_entries.h"

#include <gtest/gtest.h>

namespace raft::node::sent_entries_test {
namespace {

// With up to five entries of term 2.
Envelope append(Index previous, std::size_t count, Term term = 3) {
  const Entry entry{.term = 2};
  const Log log = {entry, entry, entry, entry, entry};
  return {1, 2,
          AppendEntries::Request{.term = term,
                                 .leaderId = 1,
                                 .prevLogIndex = previous,
                                 .prevLogTerm = 2,
                                 .entries = count == 0 ? Entries() : log.between(1, count),
                                 .leaderCommit = 9}};
}

class Sent : public testing::Test {
 protected:
  void SetUp() override { ASSERT_FALSE(sent.replace(1, append(10, 5))); }

  SentEntries sent;
};

TEST_F(Sent, ACopyBecomesAHeartbeatAfterItsEntries) {
  EXPECT_EQ(sent.replace(1, append(10, 3)), append(13, 0));
  EXPECT_FALSE(sent.replace(1, append(13, 3)));
}

TEST_F(Sent, AHeartbeatNamesNoEntryThatWasNotSent) {
  EXPECT_EQ(sent.replace(1, append(50, 0)), append(15, 0));
  EXPECT_FALSE(sent.replace(1, append(12, 0)));
}

TEST_F(Sent, OnlyARefusalOfWhatWasSentAsksForCopies) {
  sent.onResponse({.term = 3, .prevLogIndex = 50});
  EXPECT_TRUE(sent.replace(1, append(10, 5)));
  sent.onResponse({.term = 3, .prevLogIndex = 10});
  EXPECT_FALSE(sent.replace(1, append(10, 5)));
}

TEST_F(Sent, AFollowerThatHasMoreLearnsOfItsCommit) {
  sent.onResponse({.term = 3, .success = true, .matchIndex = 50});
  EXPECT_FALSE(sent.replace(1, append(50, 0)));
}

TEST_F(Sent, AnotherConnectionOrTermGetsThemAgain) {
  EXPECT_FALSE(sent.replace(2, append(10, 5)));
  EXPECT_FALSE(sent.replace(2, append(10, 5, 4)));
}

}  // namespace
}  // namespace raft::node::sent_entries_test
