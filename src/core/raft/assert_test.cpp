#include "raft/assert.h"

#include <string>
#include <thread>

#include <gtest/gtest.h>

#include "raft/raft_test_support.h"

namespace raft::assert_test {
namespace {

TEST(Assert, NothingHappensWhileTheConditionHolds) {
  const ThrowingAssertions handler;
  int evaluated = 0;
  RAFT_ASSERT(++evaluated == 1, "it is evaluated once");
  EXPECT_EQ(evaluated, 1);
}

TEST(Assert, TheHandlerIsToldWhatWasFalseWhereAndWhatItMeans) {
  const ThrowingAssertions handler;
  const int line = __LINE__ + 2;
  try {
    RAFT_ASSERT(1 + 1 == 3, "sums are right");
    FAIL() << "it went on";
  } catch (const BrokenAssertion& broken) {
    EXPECT_STREQ(broken.condition, "1 + 1 == 3");
    EXPECT_STREQ(broken.meaning, "sums are right");
    EXPECT_NE(std::string(broken.file).find("assert_test.cpp"), std::string::npos);
    EXPECT_EQ(broken.line, line);
  }
}

TEST(Assert, SettingAHandlerReturnsTheOneBefore) {
  const AssertionHandler mine = [](const BrokenAssertion&) {};
  const AssertionHandler before = setAssertionHandler(mine);
  EXPECT_EQ(setAssertionHandler(before), mine);
}

// A host sets it once, whatever threads it starts.
TEST(Assert, TheHandlerIsThatOfEachThread) {
  const ThrowingAssertions handler;
  bool thrown = false;
  std::thread([&] {
    try {
      RAFT_ASSERT(false, "never");
    } catch (const BrokenAssertion&) {
      thrown = true;
    }
  }).join();
  EXPECT_TRUE(thrown);
}

using AssertDeathTest = testing::Test;

TEST(AssertDeathTest, WithoutAHandlerOrAfterOneThatReturnsTheSentenceIsPrinted) {
  const char* all = "assert_test.cpp:[0-9]+: this should hold: sums are right \\[1 \\+ 1 == 3\\]";
  EXPECT_DEATH(RAFT_ASSERT(1 + 1 == 3, "sums are right"), all);
  EXPECT_DEATH(
      {
        setAssertionHandler([](const BrokenAssertion&) {});
        RAFT_ASSERT(1 + 1 == 3, "sums are right");
      },
      all);
}

// What a caller must not ask of a log is refused, in every build.
TEST(Assert, TheLogRefusesWhatItDoesNotHave) {
  const ThrowingAssertions handler;
  Log log = logOf({1, 1});
  EXPECT_THROW(log[0], BrokenAssertion);
  EXPECT_THROW(log[3], BrokenAssertion);
  EXPECT_THROW(log.term(3), BrokenAssertion);
  EXPECT_THROW(log.from(0), BrokenAssertion);
  EXPECT_THROW(log.between(1, 3), BrokenAssertion);
  EXPECT_THROW(log.truncateFrom(0), BrokenAssertion);
  EXPECT_THROW(log.truncateFrom(4), BrokenAssertion);  // what is appended next would be 3
  EXPECT_THROW(Log()[1], BrokenAssertion);
}

}  // namespace
}  // namespace raft::assert_test
