#include <gtest/gtest.h>

#include "properties/check_test_support.h"
#include "properties/safety.h"

namespace raft::properties::votes_test {
namespace {

TEST(Votes, ASecondVoteInATermIsFoundEvenIfItElectsNobody) {
  Server server{{{.id = 1, .configuration = {{1, 2, 3}}}, {}}};
  Safety safety;
  safety.started(ms(0), server, false);
  const auto vote = [&](Time now, Term term, std::optional<ServerId> candidate) {
    server.currentTerm = term;
    server.votedFor = candidate;
    tellStep(safety, now, server);
  };
  vote(ms(1), 1, 2);
  vote(ms(2), 2, 1);
  vote(ms(3), 2, 1);
  vote(ms(4), 2, std::nullopt);
  EXPECT_EQ(safety.violation(), nullptr);
  vote(ms(5), 2, 3);
  ASSERT_NE(safety.violation(), nullptr);
  EXPECT_EQ(safety.violation()->property, Property::Durability);
  EXPECT_EQ(tell(*safety.violation()),
            "s1 votes for s3 in term 2, although it voted otherwise at 2 ms");
}

}  // namespace
}  // namespace raft::properties::votes_test
