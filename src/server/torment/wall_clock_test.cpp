#include "torment/wall_clock.h"

#include <cstdio>

#include <gtest/gtest.h>

#include "runtime/loopback_test_support.h"

namespace raft::torment::wall_clock_test {
namespace {

// Whenever its wall clock has jumped, it prints by how many days both clocks have moved.
constexpr std::string_view watcher = R"( python3 -u -c '
import glob, os, select, time
for name in glob.glob(f"/dev/shm/*faketime_s??_{os.getpid()}"):  # as leaveNothingBehind() does
    os.remove(name)
wall, steady, shown = time.time(), time.monotonic(), None
while shown != -2 and abs(time.monotonic() - steady) < 60:
    days = round((time.time() - wall) / 86400)
    if days != shown:
        print(days, round((time.monotonic() - steady) / 86400))
    shown = days
    select.select([], [], [], 0.01)
')";

TEST(TormentClock, TheWallClockOfARunningProcessJumpsAndItsMonotonicOneDoesNot) {
  if (const Result<> can = WallClock::check(); !can) GTEST_SKIP() << can.error().message;
  const runtime::Scratch scratch;
  const WallClock clock = WallClock::make(scratch / "clock").value();
  std::string command = "exec env";
  for (const std::string& variable : clock.environment()) command += " '" + variable + "'";
  // NOLINTNEXTLINE(bugprone-command-processor): the watcher is a shell script
  FILE* const output = ::popen(command.append(watcher).c_str(), "r");
  ASSERT_NE(output, nullptr);
  const auto line = [&] {
    std::array<char, 64> text = {};
    return std::string(std::fgets(text.data(), text.size(), output) ? text.data() : "");
  };
  EXPECT_EQ(line(), "0 0\n");
  EXPECT_TRUE(clock.setOffset(std::chrono::days(400)));
  EXPECT_EQ(line(), "400 0\n");
  EXPECT_TRUE(clock.setOffset(std::chrono::days(-2)));
  EXPECT_EQ(line(), "-2 0\n");
  EXPECT_EQ(::pclose(output), 0);
}

}  // namespace
}  // namespace raft::torment::wall_clock_test
