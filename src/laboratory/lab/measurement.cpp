#include "lab/measurement.h"

#include <algorithm>

#include "measure/measured_run.h"

namespace raft::lab {
namespace {

using measure::Curve;
using measure::Sample;

scenario::Run begun(const scenario::Scenario& scenario, std::uint64_t seed) {
  return scenario::Run(scenario, {.seed = seed, .judges = {}, .endsWithMeasures = true});
}

Json told(const Curve& curve) {
  const measure::Distribution all(curve);
  Json percentiles = Json::array();  // as far as they have ended
  for (std::uint32_t percent = 1; percent <= 100 && all.count() > 0; ++percent) {
    if (const auto value = all.quantile(10 * percent)) percentiles.push_back(*value);
  }
  return {{"name", curve.name},
          {"unit", curve.unit},
          {"count", all.count()},
          {"neverEnded", all.neverEnded()},
          {"most", all.values().empty() ? 0 : all.values().back()},
          {"percentiles", percentiles}};
}

}  // namespace

Measurement::Measurement(scenario::Scenario scenario)
    : scenario_(std::move(scenario)), samples_(measure::noSamples(scenario_)) {}

void Measurement::goOn(std::uint32_t runs) {
  for (std::uint32_t i = 0; i < runs; ++i) {
    const std::uint64_t seed = samples_.runs + 1;
    scenario::Run run = begun(scenario_, seed);
    const bool passed = measure::finishMeasuring(run);
    measure::add(samples_, measure::resultOf(run, seed, passed));
  }
}

Json Measurement::told() const {
  Json curves = Json::array();
  for (const Curve& each : samples_.curves) curves.push_back(lab::told(each));
  return {{"runs", samples_.runs}, {"failed", samples_.failed}, {"curves", curves}};
}

Json Measurement::runWith(std::size_t measure, std::optional<std::int64_t> value) {
  const std::vector<Sample>& samples = samples_.curves[measure].samples;
  const auto isIt = [&](const Sample& each) {
    return value ? each.result == Sample::Result::Ended && each.value == *value
                 : each.result == Sample::Result::NeverEnded;
  };
  auto found = std::ranges::find_if(samples, isIt);
  // The page knows the value from samples that may be gone by now. They come again.
  while (found == samples.end()) {
    goOn(1);
    found = std::ranges::find_if(samples, isIt);
  }
  Time time = found->at + Duration(value.value_or(0));
  if (value && samples_.curves[measure].unit != "ms") {  // a sample has the count, not the end
    scenario::Run run = begun(scenario_, found->seed);
    measure::finishMeasuring(run);
    time = *run.measured()[measure].ended;
  }
  return {{"seed", std::to_string(found->seed)}, {"time", time.count()}};
}

}  // namespace raft::lab
