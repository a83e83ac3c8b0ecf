#include "raft/types.h"

#include <concepts>
#include <type_traits>

#include <gtest/gtest.h>

namespace raft::types_test {
namespace {

using std::chrono::milliseconds;

template <class A, class B>
concept HaveASum = requires(A a, B b) { a + b; };

TEST(Time, AMomentIsNoDuration) {
  static_assert(!std::is_constructible_v<Duration, Time>);
  static_assert(!HaveASum<Time, Time>);
  static_assert(HaveASum<Time, Duration>);
  static_assert(HaveASum<Duration, Duration>);
  static_assert(std::same_as<decltype(Time() - Time()), Duration>);
  static_assert(std::same_as<decltype(Time() - milliseconds(1)), Time>);
}

TEST(Time, CountsMicroseconds) {
  constexpr Time noon = milliseconds(12);
  EXPECT_EQ(noon.count(), 12'000);
  EXPECT_EQ(noon + milliseconds(1), Time(13'000));
  EXPECT_EQ(noon - milliseconds(1), Time(11'000));
  EXPECT_EQ(noon - Time(2'000), milliseconds(10));
  EXPECT_LT(noon, Time::max());
}

}  // namespace
}  // namespace raft::types_test
