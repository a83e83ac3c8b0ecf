#include "torment/chart_picture.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <format>
#include <utility>

#include "text/text.h"

namespace raft::torment {
namespace {

class ChartPicture {
 public:
  explicit ChartPicture(const Chart& chart)
      : chart_(chart),
        length_(std::max<Time>(chart.length, std::chrono::seconds(1))),
        step_(roundTime(length_ / maxSteps)) {
    measure();
  }

  std::string figure() {
    drawFaults();
    drawThroughput();
    drawLatency();
    drawText("", (left + right) / 2, y_ + 8, "middle", "time of the run, in minutes and seconds");
    return std::format(
        "<figure>\n<div class=\"wide\" tabindex=\"0\" role=\"group\" aria-label=\"The picture\">\n"
        "<svg viewBox=\"0 0 {} {}\" role=\"img\" aria-label=\"Faults, throughput and latency over "
        "time\" aria-describedby=\"caption\">\n{}</svg>\n</div>\n"
        "<figcaption id=\"caption\">{}</figcaption>\n</figure>\n",
        width, y_ + 20, out_, caption());
  }

 private:
  using Time = Chart::Time;
  static constexpr double width = 1000, left = 150, right = 976;
  static constexpr double rowHeight = 20, panelHeight = 170;
  static constexpr int maxSteps = 400;

  // The operations that ended in one step of time.
  struct Step {
    double perSecond = 0;
    Time median = {};  // zero without operations
    Time high = {};    // the 99th percentile
  };

  // The next time that suits a clock.
  static Time roundTime(Time minimum) {
    for (const int tenths : {1, 2, 5, 10, 20, 50, 100, 150, 300, 600, 1200, 3000, 6000, 18000}) {
      const Time time = std::chrono::milliseconds(100) * tenths;
      if (time >= minimum) return time;
    }
    return std::chrono::ceil<std::chrono::hours>(minimum);
  }

  // The next of 1, 2, 5, 10, 20…
  static double roundNumber(double minimum) {
    const double power = std::pow(10, std::floor(std::log10(std::max(minimum, 1.0))));
    for (const double factor : {1, 2, 5}) {
      if (factor * power >= minimum) return factor * power;
    }
    return 10 * power;
  }

  // The last step takes the rest of the time, so that no short one makes its rate jump.
  void measure() {
    const std::int64_t count = length_ / step_;
    std::vector<std::vector<Time>> latencies(count);
    for (const Chart::Operation& operation : chart_.operations) {
      if (operation.end < Time() || operation.end > length_) continue;
      const std::int64_t step = std::min<std::int64_t>(operation.end / step_, count - 1);
      latencies[step].push_back(std::max(operation.latency, Time(1)));
    }
    for (std::vector<Time>& each : latencies) {
      const std::chrono::duration<double> span = endOf(steps_.size()) - beginOf(steps_.size());
      Step& step = steps_.emplace_back(Step{static_cast<double>(each.size()) / span.count()});
      if (each.empty()) continue;
      std::ranges::sort(each);
      const auto percentile = [&](int share) { return each[(each.size() * share + 99) / 100 - 1]; };
      step.median = percentile(50);
      step.high = percentile(99);
    }
  }

  Time beginOf(std::size_t step) const { return step_ * static_cast<std::int64_t>(step); }
  Time endOf(std::size_t step) const {
    return beginOf(step + 2) > length_ ? length_ : beginOf(step + 1);
  }
  double xOf(Time time) const {
    const std::chrono::duration<double> within = std::clamp(time, Time(), length_);
    return left + (right - left) * (within / length_);
  }

  void drawText(std::string_view style, double x, double y, std::string_view anchor,
                std::string_view text) {
    out_ +=
        std::format("<text class=\"{}\" x=\"{:.1f}\" y=\"{:.1f}\" text-anchor=\"{}\">{}</text>\n",
                    style, x, y, anchor, chartText(text));
  }
  void drawPath(std::string_view style, std::string_view points) {
    out_ += std::format("<path class=\"{}\" d=\"{}\"/>\n", style, points);
  }
  // At least `least` wide. A pointer above it shows `title`.
  void drawBar(std::string_view style, Time begin, Time end, double top, double height,
               double minimum, const std::string& title) {
    out_ += std::format(
        "<rect class=\"{}\" x=\"{:.2f}\" y=\"{}\" width=\"{:.2f}\" height=\"{}\">"
        "<title>{}: {}</title></rect>\n",
        style, xOf(begin), top, std::max(xOf(end) - xOf(begin), minimum), height,
        chartMoment(begin), chartText(title));
  }
  void drawOutages(std::string_view style, double top, double height, double minimum) {
    for (const Chart::Outage& outage : chart_.outages) {
      drawBar(style, outage.begin, outage.end, top, height, minimum,
              "no service for " + chartDuration(outage.end - outage.begin));
    }
  }
  void drawLevel(double y, std::string_view label, std::string_view style = "grid") {
    drawPath(style, std::format("M{} {:.1f}H{}", left, y, right));
    drawText("", left - 8, y + 4, "end", label);
  }

  // Begins a panel of this height, and returns its top.
  double beginPanel(std::string_view title, double height) {
    drawText("title", left, y_ + 16, "start", title);
    const double top = y_ + 28;
    const Time every = std::max<Time>(roundTime(length_ / 12), std::chrono::seconds(1));
    for (Time time = {}; time <= length_; time += every) {
      drawPath("grid", std::format("M{:.1f} {}v{}", xOf(time), top, height + 4));
      const std::string moment = chartMoment(time);
      drawText("", xOf(time), top + height + 18, "middle", moment.substr(0, moment.find('.')));
    }
    y_ = top + height + 32;
    return top;
  }

  void drawFaults() {
    std::vector<std::string> kinds;
    for (const Chart::Fault& fault : chart_.faults) {
      if (std::ranges::count(kinds, fault.kind) == 0) kinds.push_back(fault.kind);
    }
    std::ranges::sort(kinds);
    double top = beginPanel("Faults", rowHeight * static_cast<double>(kinds.size() + 1));
    const double minimum = chart_.faults.size() > 100 ? 1 : 3;
    for (const std::string& kind : kinds) {
      drawLevel(top + rowHeight / 2, text::shortened(kind, 20));
      for (const Chart::Fault& fault : chart_.faults) {
        if (fault.kind != kind) continue;
        drawBar("fault", fault.begin, fault.end, top + 4, rowHeight - 8, minimum, fault.what);
      }
      top += rowHeight;
    }
    drawLevel(top + rowHeight / 2, "no service");
    drawOutages("outage", top + 4, rowHeight - 8, minimum);
  }

  // Stairs. `yOf` gives NaN for a step without a value, which leaves a gap.
  template <class Height>
  void drawCurve(std::string_view style, Height yOf) {
    std::string points;
    bool isDrawing = false;
    for (std::size_t i = 0; i < steps_.size(); ++i) {
      const double y = yOf(steps_[i]);
      const bool continues = std::exchange(isDrawing, !std::isnan(y));
      if (!isDrawing) continue;
      points += continues ? "V" : std::format("M{:.1f} ", xOf(beginOf(i)));
      points += std::format("{:.1f}H{:.1f}", y, xOf(endOf(i)));
    }
    drawPath(style, points);
  }

  void drawThroughput() {
    const double top = beginPanel("Throughput, in operations a second", panelHeight);
    const double highest = std::ranges::max(steps_, {}, &Step::perSecond).perSecond;
    const double every = roundNumber(highest / 5);
    const int levels = std::max(1, static_cast<int>(std::ceil(highest / every)));
    const auto yOf = [&](double value) { return top + panelHeight * (1 - value / every / levels); };
    drawOutages("shade", top, panelHeight, 0);
    for (int i = 0; i <= levels; ++i) {
      drawLevel(yOf(i * every), std::format("{:.0f}", i * every), i == 0 ? "frame" : "grid");
    }
    drawCurve("rate", [&](const Step& step) { return yOf(step.perSecond); });
  }

  // A fault makes it a thousand times as long, so each level is ten times the one below.
  void drawLatency() {
    drawLegend("median", "median", right - 250);
    drawLegend("high", "99th percentile", right - 140);
    const double top = beginPanel("Latency", panelHeight);
    const auto powerOf = [](Time time) { return std::log10(static_cast<double>(time.count())); };
    int lowest = 3;  // a power of ten, in microseconds
    int highest = 4;
    for (const Step& step : steps_) {
      if (step.median == Time()) continue;
      lowest = std::min(lowest, static_cast<int>(std::floor(powerOf(step.median))));
      highest = std::max(highest, static_cast<int>(std::ceil(powerOf(step.high))));
    }
    const auto yOf = [&](Time time) {
      if (time == Time()) return std::nan("");
      return top + panelHeight * (highest - powerOf(time)) / (highest - lowest);
    };
    drawOutages("shade", top, panelHeight, 0);
    for (int power = lowest; power <= highest; ++power) {
      const Time time(std::llround(std::pow(10, power)));
      drawLevel(yOf(time), chartDuration(time), power == lowest ? "frame" : "grid");
    }
    drawCurve("high", [&](const Step& step) { return yOf(step.high); });
    drawCurve("median", [&](const Step& step) { return yOf(step.median); });
  }

  void drawLegend(std::string_view style, std::string_view name, double x) {
    drawPath(style, std::format("M{} {}h32", x, y_ + 12));
    drawText("", x + 40, y_ + 16, "start", name);
  }

  std::string caption() const {
    std::string text = "Each step of a curve has the operations that got their answer within " +
                       chartDuration(step_) + ". Times without service are shaded.";
    const Time slowest = std::ranges::max(steps_, {}, &Step::high).high;
    if (slowest == Time()) return text + " No operation got an answer.";
    return text + std::format(
                      " The highest throughput is {:.0f} operations a second, and the highest 99th "
                      "percentile of the latency is {}.",
                      std::ranges::max(steps_, {}, &Step::perSecond).perSecond,
                      chartDuration(slowest));
  }

  const Chart& chart_;
  const Time length_;
  const Time step_;
  std::vector<Step> steps_;
  std::string out_;
  double y_ = 0;  // where the next panel begins
};

}  // namespace

std::string figureOf(const Chart& chart) { return ChartPicture(chart).figure(); }

std::string chartText(std::string_view text) {
  std::string out;
  for (const char c : text::printable(text)) {
    const bool isMarkup = std::string_view("&<>\"'").contains(c);
    out += isMarkup ? std::format("&#{};", static_cast<int>(c)) : std::string(1, c);
  }
  return out;
}

std::string chartMoment(Chart::Time time) {
  const std::int64_t tenths = (std::max(time, Chart::Time()).count() + 50'000) / 100'000;
  return std::format("{}:{:02}.{}", tenths / 600, tenths / 10 % 60, tenths % 10);
}

std::string chartDuration(Chart::Time time) {
  const auto micros = static_cast<double>(time.count());
  if (micros < 1e3) return std::format("{:.0f} µs", micros);
  if (micros < 999.5e3) return std::format("{:.3g} ms", micros / 1e3);
  return micros < 100e6 ? std::format("{:.3g} s", micros / 1e6)
                        : std::format("{:.0f} s", micros / 1e6);
}

}  // namespace raft::torment
