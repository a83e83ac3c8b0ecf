#include "measure/measured_run.h"

namespace raft::measure {
namespace {

using Result = Sample::Result;

std::vector<Sample> samplesOf(const scenario::Run& run, const scenario::Measured& measured,
                              std::uint64_t seed) {
  const scenario::Measure::What what = measured.of.what;
  std::vector<Sample> out;
  if (what == scenario::Measure::What::Requests) {
    for (const scenario::Request& each : run.requestsOf(measured)) {
      out.push_back({.seed = seed, .at = each.asked, .result = Result::NeverEnded});
      if (!each.answered) continue;
      out.back().value = (*each.answered - each.asked).count();
      out.back().result = Result::Ended;
    }
  } else if (measured.begun) {
    out.push_back({.seed = seed, .at = *measured.begun, .result = Result::NeverEnded});
    if (!measured.ended) return out;
    const bool isTime = what == scenario::Measure::What::Duration;
    out.back().value = isTime ? (*measured.ended - *measured.begun).count()
                              : static_cast<std::int64_t>(measured.count * 1000);
    out.back().result = Result::Ended;
  }
  if (out.empty()) out.push_back({.seed = seed, .result = Result::NeverBegan});
  return out;
}

}  // namespace

bool finishMeasuring(scenario::Run& run, bool (*interrupted)()) {
  do run.advance();
  while (!run.done() && run.isMeasuring() && !interrupted());
  return run.result().passed();
}

MeasuredRun resultOf(const scenario::Run& run, std::uint64_t seed, bool passed) {
  MeasuredRun out{.seed = seed, .passed = passed};
  for (const scenario::Measured& each : run.measured()) {
    out.samples.push_back(samplesOf(run, each, seed));
    out.endsCameFirst.push_back(each.heldBefore);
  }
  return out;
}

Samples noSamples(const scenario::Scenario& scenario) {
  Samples out;
  for (const scenario::Measure& each : scenario.measures) {
    out.curves.push_back({.name = each.name, .unit = std::string(scenario::unitOf(each.what))});
  }
  out.endsCameFirst.resize(out.curves.size());
  return out;
}

void add(Samples& to, const MeasuredRun& run) {
  ++to.runs;
  if (!run.passed) to.failed.push_back(run.seed);
  for (std::size_t i = 0; i < to.curves.size(); ++i) {
    to.curves[i].samples.insert(to.curves[i].samples.end(), run.samples[i].begin(),
                                run.samples[i].end());
    if (run.endsCameFirst[i]) to.endsCameFirst[i] = true;
  }
}

}  // namespace raft::measure
