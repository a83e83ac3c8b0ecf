#include "simulator/user_judge.h"

#include <gtest/gtest.h>

namespace raft::simulator::user_judge_test {
namespace {

using linear::Outcome;

Call callAt(int begin, Outcome outcome = Outcome::Ok) {
  return {.begin = Duration(begin), .end = Duration(begin + 5), .outcome = outcome};
}

// The results that the judge accepts for an attempt that needs right 1, which it has at first.
std::string accepted(std::vector<UserChange> changes, int begin, int login = 10) {
  changes.insert(changes.begin(), {.call = callAt(0), .grants = 3});
  const auto accepts = [&](bool isDenied) {
    return !judgeUser({changes, {{callAt(begin), "GET", 1, isDenied, callAt(login)}}});
  };
  return std::string(accepts(false) ? "pass" : "") + (accepts(true) ? "deny" : "");
}

TEST(UserJudge, ARevocationTakesEffectWithinItsCall) {
  const UserChange revocation = {.call = callAt(30), .revokes = 1};
  EXPECT_EQ(accepted({revocation}, 24), "pass");
  EXPECT_EQ(accepted({revocation}, 25), "passdeny");
  EXPECT_EQ(accepted({revocation}, 35), "passdeny");
  EXPECT_EQ(accepted({revocation}, 36), "deny");
  EXPECT_EQ(accepted({{.call = callAt(30), .revokes = 2}}, 36), "pass");
}

TEST(UserJudge, OnlyAnUnknownChangeMayTakeEffectAfterALaterOne) {
  const auto after = [](Outcome outcome) {
    return accepted(
        {{.call = callAt(20, outcome), .grants = 1}, {.call = callAt(30), .revokes = 1}}, 40);
  };
  EXPECT_EQ(after(Outcome::Ok), "deny");
  EXPECT_EQ(after(Outcome::NotDone), "deny");
  EXPECT_EQ(after(Outcome::Unknown), "passdeny");
}

TEST(UserJudge, ANewUserOfTheSameNameNeedsANewLogin) {
  const std::vector<UserChange> changes = {{.call = callAt(20), .revokes = 3, .deletes = true},
                                           {.call = callAt(30), .grants = 3}};
  EXPECT_EQ(accepted(changes, 50, 10), "deny");
  EXPECT_EQ(accepted(changes, 50, 20), "passdeny");
  EXPECT_EQ(accepted(changes, 50, 40), "pass");
}

}  // namespace
}  // namespace raft::simulator::user_judge_test
