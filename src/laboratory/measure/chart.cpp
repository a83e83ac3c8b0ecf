#include "measure/chart.h"

#include <algorithm>
#include <format>
#include <memory>

#include "text/text.h"

namespace raft::measure {
namespace {

constexpr int stretches = 60;  // of the time of a run

// An axis for values up to `most`; at least 1. The step is the least of 1, 2, 5, 10, 20, 50 … that
// makes at most 8 marks. Only times have fractions.
Axis axisUpTo(std::int64_t most, const std::string& unit) {
  most = std::max<std::int64_t>(most, 1000);
  std::int64_t step = unit == "ms" ? 100 : 1000;
  for (int i = 0; step * 8 < most; ++i) step = i % 3 == 1 ? step * 5 / 2 : step * 2;
  return {.most = (most + step - 1) / step * step, .step = step, .unit = unit};
}

// The curves with samples that began, by unit, in their order.
std::vector<std::vector<const Curve*>> byUnit(const std::vector<Curve>& curves) {
  std::vector<std::vector<const Curve*>> out;
  for (const Curve& each : curves) {
    if (Distribution(each).count() == 0) continue;
    const auto same = std::ranges::find_if(
        out, [&](const std::vector<const Curve*>& some) { return some[0]->unit == each.unit; });
    if (same == out.end()) {
      out.push_back({&each});
    } else {
      same->push_back(&each);
    }
  }
  return out;
}

Line shareLine(const Curve& curve, std::int64_t most) {
  const auto values = std::make_shared<const Distribution>(curve);
  const auto height = [=](int i, int all) -> std::optional<double> {
    const std::int64_t limit = most * i / (all - 1);
    const auto within = std::ranges::upper_bound(values->values(), limit);
    return static_cast<double>(within - values->values().begin()) /
           static_cast<double>(values->count());
  };
  return {.name = text::printable(curve.name), .height = height};
}

// By stretch of the run, the samples that began in it.
std::vector<Distribution> byTime(const Curve& curve, std::int64_t end) {
  std::vector<Curve> parts(stretches);
  for (const Sample& each : curve.samples) {
    if (each.result == Sample::Result::NeverBegan) continue;
    const std::int64_t part = each.at.count() * stretches / end;
    parts[static_cast<std::size_t>(std::min<std::int64_t>(part, stretches - 1))].samples.push_back(
        each);
  }
  return {parts.begin(), parts.end()};
}

Line courseLine(const std::string& name, const std::vector<Distribution>& parts,
                std::uint32_t perMille, std::int64_t most) {
  std::vector<std::optional<double>> heights(stretches);
  for (std::size_t i = 0; i < heights.size(); ++i) {
    if (parts[i].count() == 0) continue;
    const std::optional<std::int64_t> value = parts[i].quantile(perMille);
    heights[i] =
        static_cast<double>(std::min(value.value_or(most), most)) / static_cast<double>(most);
  }
  const auto height = [=](int i, int all) {
    return heights[static_cast<std::size_t>(std::min(i * stretches / all, stretches - 1))];
  };
  return {.name = text::printable(name), .height = height};
}

}  // namespace

std::vector<Chart> sharesOf(const std::vector<Curve>& curves) {
  std::vector<Chart> out;
  for (const std::vector<const Curve*>& some : byUnit(curves)) {
    std::int64_t most = 0;
    for (const Curve* each : some) {
      const Distribution values(*each);
      if (values.values().empty()) continue;
      most = std::max(most, values.quantile(990).value_or(values.values().back()));
    }
    const std::string& unit = some[0]->unit;
    if (unit != "ms") most += 1000;  // so that the last step can be seen
    Chart chart{
        .about = unit == "ms" ? "share that has ended" : "share with at most so many " + unit,
        .across = axisUpTo(most, unit),
        .up = {.most = 100'000, .step = 20'000, .unit = "%"}};
    for (const Curve* each : some) chart.lines.push_back(shareLine(*each, chart.across.most));
    out.push_back(std::move(chart));
  }
  return out;
}

std::vector<Chart> courseOf(const std::vector<Curve>& curves, std::uint32_t perMille) {
  std::vector<Chart> out;
  for (const std::vector<const Curve*>& some : byUnit(curves)) {
    Time last(0);
    for (const Curve* each : some) {
      for (const Sample& sample : each->samples) last = std::max(last, sample.at);
    }
    const std::string& unit = some[0]->unit;
    Chart chart{.about = std::format("p{} of the {}, by the time of the run when it began",
                                     numberText(perMille * 100), unit == "ms" ? "duration" : unit),
                .across = axisUpTo(last.count(), "ms")};
    std::vector<std::vector<Distribution>> all;
    std::int64_t most = 0;
    bool hasNever = false;
    for (const Curve* each : some) {
      all.push_back(byTime(*each, chart.across.most));
      for (const Distribution& part : all.back()) {
        if (part.count() == 0) continue;
        const std::optional<std::int64_t> value = part.quantile(perMille);
        hasNever = hasNever || !value;
        most = std::max(most, value.value_or(0));
      }
    }
    if (hasNever) {
      chart.about += "; the top means never";
      most += most / 8 + 1;
    }
    chart.up = axisUpTo(most, unit);
    for (std::size_t i = 0; i < all.size(); ++i) {
      chart.lines.push_back(courseLine(some[i]->name, all[i], perMille, chart.up.most));
    }
    out.push_back(std::move(chart));
  }
  return out;
}

std::string numberText(std::int64_t thousandths) {
  std::string out = std::format("{}.{:03}", thousandths / 1000, thousandths % 1000);
  out.erase(out.find_last_not_of('0') + 1);
  if (out.ends_with('.')) out.pop_back();
  return out;
}

}  // namespace raft::measure
