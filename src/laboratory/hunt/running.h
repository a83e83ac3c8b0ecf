// One run of a scenario, with every checker on, and runs of its variants from the first step that
// differs.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "scenario/run/run.h"
#include "trace/fact.h"

namespace raft::hunt {

using scenario::Scenario;

// How often each kind of fact occurred, in one run of sixteen. It shows which parts of the protocol
// a hunt has exercised. The places are those of trace::kindName().
struct Coverage {
  static constexpr std::uint64_t sampled = 16;  // counts runs whose seed is a multiple of it
  static constexpr std::size_t kinds = trace::What::count;
  std::array<std::uint64_t, kinds> told = {};  // by kind of fact
  std::array<std::uint64_t, kinds> runs = {};  // the number of runs with this kind
  bool operator==(const Coverage&) const = default;
};

// The violation or failed assertion of a run.
struct Finding {
  // The same for findings of one mistake: the property, or "Assertion" with its place.
  std::string kind;
  std::string sentence = {};  // about this run
  Time time;                  // when
  bool operator==(const Finding&) const = default;
};

struct RunOutcome {
  std::optional<Finding> finding = {};    // the first
  std::vector<std::size_t> skipped = {};  // impossible steps
  std::uint64_t events = 0;
  Time end = {};  // simulated
  Coverage coverage = {};
};

// Runs the scenario up to the first finding. Skips impossible steps. With `covers`, counts facts in
// RunOutcome::coverage, which doubles the time.
RunOutcome run(const Scenario& scenario, bool covers = false);

// The scenario without these steps.
Scenario without(const Scenario& scenario, const std::vector<std::size_t>& steps);

// A scenario, with copies of its run before some of its steps. Several threads may use it at once.
// Requires steps without conditions (generate.h).
class Rerun {
 public:
  explicit Rerun(const Scenario& scenario);
  Rerun(const Rerun&) = delete;

  // The same as hunt::run(candidate). It is faster if only steps differ, and the first do not.
  RunOutcome run(const Scenario& candidate) const;

 private:
  const Scenario scenario_;
  std::vector<scenario::Run> snapshots_ = {};  // by the number of completed steps
};

}  // namespace raft::hunt
