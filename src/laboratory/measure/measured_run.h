// The samples of one run. This part needs neither threads nor exceptions, so the lab has it, too.
#pragma once
#include <cstdint>
#include <vector>

#include "measure/sample.h"
#include "scenario/run/run.h"

namespace raft::measure {

struct MeasuredRun {
  std::uint64_t seed = 0;
  bool passed = false;
  std::vector<std::vector<Sample>> samples = {};  // by measure
  std::vector<bool> endsCameFirst = {};           // likewise
};

// Continues the run until all its measurements are complete. Returns whether it passed so far.
// Stops early if `interrupted` returns true.
bool finishMeasuring(scenario::Run& run, bool (*interrupted)() = [] { return false; });
MeasuredRun resultOf(const scenario::Run& run, std::uint64_t seed, bool passed);

// The curves of the scenario's measures, still without a run.
Samples noSamples(const scenario::Scenario& scenario);
void add(Samples& to, const MeasuredRun& run);

}  // namespace raft::measure
