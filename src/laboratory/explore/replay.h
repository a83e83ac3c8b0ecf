// Turns the path of a search into a scenario, and lets the simulator confirm it.
#pragma once
#include <string>
#include <vector>

#include "explore/search.h"
#include "scenario/language/scenario.h"

namespace raft::explore {

// A scenario's file without a title, whose run takes these steps and ends with the last.
std::string scenarioOf(const std::vector<Move>& path, const Bounds& bounds);

// Whether the run of the scenario shows what the search has found: the same property violated, or
// the goal at its end.
bool confirms(const scenario::Scenario& scenario, const SearchOptions& options,
              const Result& result);

}  // namespace raft::explore
