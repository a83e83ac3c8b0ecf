// Runs random scenarios for many seeds, on all cores, and keeps a record of the results.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "hunt/running.h"

namespace raft::hunt {

struct HuntOptions {
  std::uint64_t first = 1;  // seeds, both included
  std::uint64_t last = 1;
  std::uint32_t threads = 1;
  bool untilFirstFinding = false;
  const sim::Rules* rules = nullptr;  // your own, or null
  properties::Judges judges = {};
  // Called before each run. If it returns true, no more runs begin.
  std::function<bool()> stop = {};
  // Called after each run, with the number of runs, and of those with a finding. No two calls of
  // these functions overlap.
  std::function<void(std::uint64_t runs, std::uint64_t findings)> progress = {};
};

// The finding of a kind with the lowest seed, and the number of findings.
struct FindingClass {
  Finding finding;
  std::uint64_t seed;
  std::uint64_t count = 1;
  bool operator==(const FindingClass&) const = default;
};

// Adds a finding, or counts it with the others of its kind.
void add(std::vector<FindingClass>& findings, const FindingClass& more);

// The result. `raftlab report` adds those of many machines.
struct Tally {
  // Of the runs: ranges with both ends included.
  std::vector<std::pair<std::uint64_t, std::uint64_t>> seeds = {};
  std::uint64_t runs = 0;
  std::uint64_t events = 0;
  Duration simulated = {};
  Coverage coverage = {};
  std::vector<FindingClass> findings = {};  // by seed

  void add(std::uint64_t seed, const RunOutcome& outcome);
  // Adds another result. If a seed is in both, returns a sentence and changes nothing.
  std::string add(const Tally& other);
  std::uint64_t findingCount() const;
  bool operator==(const Tally&) const = default;
};

// Runs a scenario for each seed. Unless `stop` ends it, the result does not depend on the number of
// threads.
Tally hunt(const HuntOptions& options);

std::string textOf(const Tally& tally);  // a record, as JSON
// Fills `out` from a record, or returns a mistake in its text.
std::string read(std::string_view text, Tally& out);

}  // namespace raft::hunt
