// All checkers of a run in one observer, for scenarios, tests, hunts and benchmarks.
//
// Pass it to a run from the start, call finish() at the end, then read violation(). Like its parts,
// it is a value.
#pragma once
#include <algorithm>
#include <optional>
#include <vector>

#include "properties/conformance.h"
#include "properties/progress.h"
#include "properties/properties.h"
#include "properties/safety.h"

namespace raft::properties {

class Checkers final : public trace::Observers<Checkers> {
 public:
  explicit Checkers(const ProgressSettings& settings = {}) : progress(settings) {}

  // Cheap enough for each event.
  bool isViolated() const {
    return safety.violation() || membership.violation() || progress.violation() ||
           machines.violation() || reads.violation() || invariants.violation() ||
           (conformance && conformance->violation());
  }
  // The first violation, or null.
  const Violation* violation() const {
    const Violation* first = nullptr;
    each(*this, [&](const Checker& checker) {
      const Violation* found = checker.violation();
      if (found && (!first || found->time < first->time)) first = found;
    });
    return first;
  }
  // The first violation of each property, in order of time.
  std::vector<Violation> violations() const {
    std::vector<Violation> all;
    each(*this, [&](const Checker& checker) {
      all.insert(all.end(), checker.violations().begin(), checker.violations().end());
    });
    std::ranges::stable_sort(all, {}, &Violation::time);
    return all;
  }
  // Call this when the run ends, at `now`.
  void finish(Time now) {
    if (judges.properties) progress.finish(now);
  }

  // Visits the judges that this run has.
  static void each(auto& checkers, auto visit) {
    if (checkers.judges.properties) {
      visit(checkers.safety);
      visit(checkers.membership);
      visit(checkers.progress);
      visit(checkers.machines);
      visit(checkers.reads);
    }
    if (checkers.judges.invariants) visit(checkers.invariants);
    if (checkers.conformance) visit(*checkers.conformance);
  }

  bool operator==(const Checkers& other) const {
    return safety == other.safety && membership == other.membership && progress == other.progress &&
           machines == other.machines && reads == other.reads && invariants == other.invariants &&
           conformance == other.conformance && judges == other.judges;
  }

  Safety safety;
  Membership membership;
  Progress progress;
  Machines machines;
  FreshReads reads;
  Invariants invariants;
  std::optional<Conformance> conformance = {};  // optional, because it takes the most time
  // Set these before the run, because a judge needs all of it. `specification` also needs
  // `conformance`.
  Judges judges = {};
};

}  // namespace raft::properties
