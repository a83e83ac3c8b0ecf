// A condition of the scenario language as the goal of a search.
#pragma once
#include <string_view>

#include "explore/search.h"
#include "scenario/language/condition.h"
#include "scenario/language/words.h"

namespace raft::explore {

// Refuses a condition about anything but the servers' roles, terms, votes and logs.
scenario::Parsed<scenario::Condition> parseGoal(std::string_view text, const Bounds& bounds);
// Requires a condition from parseGoal().
bool holds(const scenario::Condition& goal, const Servers& servers);

}  // namespace raft::explore
