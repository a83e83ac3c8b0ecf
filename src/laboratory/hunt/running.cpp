#include "hunt/running.h"

#include <algorithm>

#include "scenario/run/assertions.h"
#include "trace/narrator.h"

namespace raft::hunt {

namespace {

struct FactCounter : trace::FactSink {
  Coverage coverage = {};
  void told(const trace::Fact& fact) override {
    ++coverage.told[fact.what.place()];
    coverage.runs[fact.what.place()] = 1;
  }
  bool readsReasons() const override { return false; }
};

scenario::Run begun(const Scenario& scenario) {
  // Without limits: a run that stopped at one would count as one without a finding.
  return scenario::Run(scenario, {.skipsImpossible = true,
                                  .rules = scenario.rules,
                                  .judges = scenario.judges,
                                  .limits = {.events = UINT64_MAX, .memory = UINT64_MAX}});
}

bool goesOn(const scenario::Run& run) {
  return !run.done() && (!run.isViolated() || run.result().violations.empty());
}

RunOutcome finished(scenario::Run run, trace::Narrator* narrator = nullptr) {
  const std::optional<properties::Violation> broken = scenario::brokenBy(run, [&] {
    while (goesOn(run)) run.advanceByStep(narrator);
  });
  std::vector<properties::Violation> violations = run.result().violations;
  if (broken) violations.push_back(*broken);
  RunOutcome out{
      .skipped = run.skipped(), .events = run.world().events(), .end = run.world().now()};
  if (violations.empty()) return out;
  const properties::Violation& first = violations.front();
  out.finding = {properties::nameOf(first), properties::tell(first, run.names()), first.time};
  return out;
}

}  // namespace

RunOutcome run(const Scenario& scenario, bool covers) {
  if (!covers) return finished(begun(scenario));
  FactCounter counter;
  trace::Narrator narrator(counter);
  RunOutcome out = finished(begun(scenario), &narrator);
  out.coverage = counter.coverage;
  return out;
}

Scenario without(const Scenario& scenario, const std::vector<std::size_t>& steps) {
  Scenario out = scenario;
  std::size_t place = 0;  // not in the predicate, which erase_if may copy
  std::erase_if(out.steps,
                [&](const scenario::Step&) { return std::ranges::count(steps, place++) != 0; });
  return out;
}

Rerun::Rerun(const Scenario& scenario) : scenario_(scenario) {
  constexpr std::size_t mostSnapshots = 24;  // each is a whole world
  const std::size_t every = scenario.steps.size() / mostSnapshots + 1;
  scenario::Run run = begun(scenario_);
  scenario::brokenBy(run, [&] {
    for (std::size_t next = 0; goesOn(run); run.advanceByStep()) {
      if (run.stepsDone() < next) continue;
      snapshots_.push_back(run);
      next = run.stepsDone() + every;
    }
  });
}

RunOutcome Rerun::run(const Scenario& candidate) const {
  Scenario withItsSteps = scenario_;
  withItsSteps.steps = candidate.steps;
  if (withItsSteps != candidate) return hunt::run(candidate);
  const auto differs = std::ranges::mismatch(scenario_.steps, candidate.steps).in1;
  const std::ptrdiff_t equal = differs - scenario_.steps.begin();
  const auto later = std::ranges::upper_bound(snapshots_, static_cast<std::size_t>(equal), {},
                                              &scenario::Run::stepsDone);
  scenario::Run run = *std::prev(later);
  run.goOnWith(candidate);
  return finished(std::move(run));
}

}  // namespace raft::hunt
