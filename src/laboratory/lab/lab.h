// The core of the page that runs scenarios: it reads a scenario, runs it, and answers why.
//
// Results are JSON; page/ui/data/core.ts names their fields. All of this is in the WebAssembly
// module and does without exceptions. A file with mistakes changes nothing: the last good scenario
// and its run remain.
#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "lab/arguments.h"
#include "lab/measurement.h"
#include "raft/types.h"

namespace raft::lab {

class Lab {
 public:
  Lab();
  ~Lab();
  Lab(const Lab&) = delete;
  Lab& operator=(const Lab&) = delete;

  // Takes a parsed file (file.h) and returns its mistakes. If there are none, begins a run of it.
  std::string load(Arguments file);
  // Continues by at least `facts` facts, or to the end. Returns the new part, as page/recording.h
  // writes it, and whether the run is over.
  std::string run(std::uint32_t facts);
  // Whether a condition of the scenario language holds after the fact at `place`, and why.
  std::string why(std::uint32_t place, std::string_view condition) const;
  // Where a step must stand to act after the fact at `place`, and at `time`, which is no earlier.
  std::string spot(std::uint32_t place, Time time) const;
  // Takes a parsed lesson of the course, and judges the scenario as a version of it.
  std::string judge(Arguments lesson) const;
  // Which of `count` futures (futures.h) violate a property.
  std::string futures(Time from, std::string_view property, std::uint64_t first,
                      std::uint64_t count);
  // The scenario of one of them.
  std::string future(Time from, std::uint64_t future);
  // Measures the next seeds, and returns all results so far (measurement.h).
  std::string measure(std::uint32_t runs);
  // The seed and the end of a measurement with this value.
  std::string measured(std::size_t measure, std::optional<std::int64_t> value);
  // The scenario, as a person would write it.
  std::string print() const;
  // Whether the scenario has the remark `# Mutant: commit-of-earlier-term`. Then a core with this
  // mistake must run it (tests/mutants/commit-of-earlier-term.patch).
  bool hasMutant() const;

 private:
  Measurement& measurement();
  std::string remark() const;  // for a printed scenario, which has no others

  struct Playing;
  std::unique_ptr<Playing> playing_;
  std::map<std::string, Measurement> measurements_;  // by the scenario, without its seed
};

}  // namespace raft::lab
