#include "serve/admin/timestamp.h"

#include <gtest/gtest.h>

namespace raft::serve::timestamp_test {

TEST(Timestamp, HasAnyZoneAndMayLackSeconds) {
  const Duration time = std::chrono::seconds(1'896'098'700);
  for (const char* text : {"2030-01-31T14:05:00Z", "2030-01-31T14:05Z", "2030-01-31 14:05:00 UTC",
                           "2030-01-31T15:05+01:00", "2030-01-31 08:35:00 -0530"})
    EXPECT_EQ(parseTimestamp(text), time) << text;
  EXPECT_EQ(parseTimestamp("2030-01-31T14:05:00.25Z"), time + Duration(250'000));
  EXPECT_EQ(parseTimestamp("2030-01-31T14:05:00,000001999+00:00"), time + Duration(1));
}

TEST(Timestamp, NeedsARealDayAndAZone) {
  for (const char* text : {"", "14:05Z", "2030-01-31", "2030-01-31T14:05:00", "2030-02-30T14:05Z",
                           "2030-01-31T24:05Z", "2030-01-31T14:05Zx", "2030-01-31 14:05 CET",
                           "2030-01-31T14:05:00 1", "2030-01-31T14:05:99Z"})
    EXPECT_EQ(parseTimestamp(text), std::nullopt) << text;
}

}  // namespace raft::serve::timestamp_test
