// Other futures of a run: its past up to a moment, and fresh chance from there on.
//
// A future leaves out the steps that the scenario still has. Instead, the network heals, all
// servers run again, and soon one of them crashes. The share of futures that violate a property
// shows the moment from which the violation was hard to avoid.
#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

#include "scenario/run/run.h"

namespace raft::lab {

class Futures {
 public:
  // `scenario` must outlive it.
  explicit Futures(const scenario::Scenario& scenario) : scenario_(scenario) {}

  // Both name a moment by the number of calls of Run::advance() before it, and a future by the seed
  // of its chance.
  bool violates(std::string_view property, std::size_t moment, std::uint64_t future);
  // The scenario whose run is this future.
  scenario::Scenario scenarioOf(std::size_t moment, std::uint64_t future);

 private:
  const scenario::Run& past(std::size_t moment);

  const scenario::Scenario& scenario_;
  std::map<std::size_t, scenario::Run> pasts_ = {};  // by moment
};

}  // namespace raft::lab
