// The measures of a scenario over many seeds, for the curves of the page. They are those of
// `raftlab measure`, of which this uses the code.
#pragma once
#include <cstdint>
#include <optional>
#include <utility>

#include <nlohmann/json.hpp>

#include "measure/sample.h"

namespace raft::lab {

using Json = nlohmann::ordered_json;

class Measurement {
 public:
  explicit Measurement(scenario::Scenario scenario);

  // Runs the next seeds. The first seed is 1.
  void goOn(std::uint32_t runs);
  // All results so far; page/ui/data/core.ts names the fields.
  Json told() const;
  // The first seed with this value of a measure, and the time of its run at which the measurement
  // ended. No value: a measurement that never ended, and the time at which it began. Requires that
  // some run has it.
  Json runWith(std::size_t measure, std::optional<std::int64_t> value);

 private:
  scenario::Scenario scenario_;
  measure::Samples samples_;
};

}  // namespace raft::lab
