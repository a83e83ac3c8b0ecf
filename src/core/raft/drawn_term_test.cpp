#include "raft/drawn_term.h"

#include <gtest/gtest.h>

namespace raft::drawn_term_test {
namespace {

TEST(DrawnTerm, RisesAndReadsAsTheNextNumberWhateverIsDrawn) {
  Term term = 57;
  for (const std::uint64_t random : {UINT64_MAX, std::uint64_t{0}, std::uint64_t{12345}}) {
    const Term next = drawnTermAfter(term, random);
    EXPECT_GT(next, term);
    EXPECT_EQ(numberOf(next), numberOf(term) + 1);
    EXPECT_EQ(numberOf(next + 1), numberOf(term) + 2);
    term = next + 1;
  }
  EXPECT_EQ(numberOf(term), Term{63});
}

TEST(DrawnTerm, DiffersBetweenTwoDrawsOfOneNumber) {
  EXPECT_NE(drawnTermAfter(4, 1), drawnTermAfter(4, 2));
}

TEST(DrawnTerm, NeverOverflows) {
  for (const Term term : {Term{UINT32_MAX}, Term{farthest - 1}})
    EXPECT_EQ(drawnTermAfter(term, UINT64_MAX), term + 1);
}

}  // namespace
}  // namespace raft::drawn_term_test
