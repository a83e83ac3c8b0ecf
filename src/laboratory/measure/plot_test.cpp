// Curves as charts: in the terminal and as SVG.
#include "measure/plot.h"

#include <gtest/gtest.h>

#include "measure/svg.h"
#include "text/text.h"

namespace raft::measure::plot_test {
namespace {

// Ends after 1 ms, 2 ms … `last` ms. The measurement that takes n ms begins at n ms.
Curve evenly(const std::string& name, std::uint64_t last) {
  Curve out{.name = name};
  for (std::uint64_t i = 1; i <= last; ++i) {
    const auto value = static_cast<std::int64_t>(i * 1000);
    out.samples.push_back({.seed = i, .at = Time(value), .value = value});
  }
  return out;
}

TEST(Plot, RisesFromNoneToAll) {
  EXPECT_EQ(plotOf(sharesOf({evenly("even", 100)})[0], 60, true),
            R"(share that has ended
100 % +                                                  **
      |                                               ***
      |                                            ***
      |                                         ***
 75 % +                                     ****
      |                                  ***
      |                               ***
      |                            ***
 50 % +                        ****
      |                     ***
      |                  ***
      |               ***
 25 % +            ***
      |         ***
      |      ***
      |   ***
  0 % +***
      ++----------+---------+---------+---------+---------+
       0         20        40        60        80     100 ms
       * even
)");
}

TEST(Plot, FitsItsWidth) {
  const std::vector<Curve> curves = {evenly("one", 7), evenly("other", 3000)};
  for (const std::uint32_t width : {60u, 80u, 133u}) {
    for (const Chart& chart : {sharesOf(curves)[0], courseOf(curves, 500)[0]}) {
      const std::string plot = plotOf(chart, width, false);
      for (std::size_t at = 0; at < plot.size(); at = plot.find('\n', at) + 1) {
        EXPECT_LE(text::columns(plot.substr(at, plot.find('\n', at) - at)), width);
      }
    }
  }
}

TEST(Chart, IsNotThereIfNothingBegan) {
  const std::vector<Curve> none = {
      {.name = "x", .samples = {{.seed = 1, .result = Sample::Result::NeverBegan}}}};
  EXPECT_TRUE(sharesOf(none).empty());
  EXPECT_TRUE(courseOf(none, 500).empty());
}

TEST(Chart, IsOneForEachUnit) {
  Curve messages = evenly("traffic", 20);
  messages.unit = "messages";
  const std::vector<Chart> charts = sharesOf({evenly("a", 10), messages, evenly("b", 30)});
  ASSERT_EQ(charts.size(), 2u);
  EXPECT_EQ(charts[0].lines.size(), 2u);
  EXPECT_EQ(charts[1].across.unit, "messages");
}

TEST(Chart, EndsAtARoundNumberBeyondThe99thPercentile) {
  Curve slow = evenly("slow", 1000);
  slow.samples.push_back({.seed = 1001, .value = 60'000'000});
  const Axis axis = sharesOf({slow})[0].across;
  EXPECT_EQ(axis.most, 1'000'000);
  EXPECT_EQ(axis.step, 200'000);
}

TEST(Chart, ShowsAPercentileOverTheTimeOfTheRun) {
  const Chart chart = courseOf({evenly("x", 60)}, 500)[0];
  EXPECT_EQ(chart.across.most, 60'000);
  EXPECT_EQ(chart.up.most, 60'000);
  EXPECT_EQ(chart.lines[0].height(0, 60), std::nullopt);  // nothing began in the first ms
  EXPECT_EQ(chart.lines[0].height(30, 60), 0.5);
}

TEST(Svg, NamesItsCurvesAndEscapesWhatXmlWouldMisread) {
  const std::string svg = svgOf(sharesOf({evenly("a < b", 10), evenly("c", 20)}), "R & D");
  for (const char* part : {"<title>R &amp; D</title>", ">a &lt; b</text>", ">duration in ms</text>",
                           "prefers-color-scheme: dark", "<path class=\"c1\""}) {
    EXPECT_NE(svg.find(part), svg.npos) << part;
  }
}

}  // namespace
}  // namespace raft::measure::plot_test
