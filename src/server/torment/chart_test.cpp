#include "torment/chart.h"

#include <gmock/gmock.h>

namespace raft::torment::chart_test {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

TEST(TormentChart, DrawsRatesAndPercentilesWithAGapWhereNothingIsAnswered) {
  Chart chart = {.hasPassed = true, .verdict = "All is well.", .length = 1s};
  for (int i = 1; i <= 100; ++i) {
    chart.operations.push_back({50ms, i == 100 ? 9000ms : i > 50 ? 100ms : 1ms});
  }
  chart.operations.push_back({1s, 10ms});
  chart.faults = {{100ms, 800ms, "kill", "Member 1 is killed."}};
  chart.outages = {{100ms, 900ms}};
  const std::string html = htmlOf(chart);
  EXPECT_THAT(html, HasSubstr("highest throughput is 1000 operations a second"));
  EXPECT_THAT(html, HasSubstr("99th percentile of the latency is 100 ms"));
  // The axis has 1 ms at the bottom, 10 ms in the middle and 100 ms at the top.
  EXPECT_THAT(html, HasSubstr(R"(class="median" d="M150.0 528.0H232.6M893.4 443.0H976.0")"));
  EXPECT_THAT(html, HasSubstr(R"(class="high" d="M150.0 358.0H232.6M893.4 443.0H976.0")"));
  EXPECT_THAT(html, HasSubstr("<td>0:00.1</td><td>700 ms</td><td>kill</td><td>Member 1 is killed"));
  EXPECT_THAT(html, HasSubstr("<td>0:00.1</td><td>800 ms</td><td>kill</td></tr>"));
  EXPECT_THAT(html, HasSubstr("<h2>✓ Passed</h2>\n<p>All is well.</p>"));
}

TEST(TormentChart, TextStaysText) {
  const std::string evil = "<script>&\"\x1b";
  const std::string html = htmlOf({.command = evil,
                                   .verdict = evil,
                                   .notes = {evil},
                                   .faults = {{0s, 1s, evil, evil}},
                                   .outages = {{0s, 1s}}});
  EXPECT_THAT(html, AllOf(Not(HasSubstr("<script")), Not(HasSubstr("\x1b"))));
  EXPECT_THAT(html, HasSubstr("<p>&#60;script&#62;&#38;&#34;\\x1b</p>"));
}

TEST(TormentChart, ARunWithoutAnythingHasAPage) {
  EXPECT_THAT(htmlOf({}), AllOf(HasSubstr("✗ Failed"), HasSubstr("No operation got an answer."),
                                Not(HasSubstr("nan")), Not(HasSubstr("inf"))));
}

TEST(TormentChart, AnInterruptedRunHasNotFailed) {
  EXPECT_THAT(htmlOf({.isConclusive = false}),
              AllOf(HasSubstr("<h2>No verdict</h2>"), Not(HasSubstr("Failed"))));
}

TEST(TormentChart, AnHourMakesASmallPage) {
  Chart chart = {.length = 1h};
  for (Chart::Time end = {}; end < 1h; end += 100ms) chart.operations.push_back({end, end / 1000});
  const std::string html = htmlOf(chart);
  EXPECT_LT(html.size(), 50'000U);
  EXPECT_THAT(html, AllOf(HasSubstr("within 10 s"), HasSubstr(">60:00<")));
}

}  // namespace
}  // namespace raft::torment::chart_test
