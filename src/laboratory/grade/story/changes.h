// What a step has changed in the state that its server reports, as actions of a story.
#pragma once
#include <string>
#include <vector>

#include <fmt/format.h>

#include "grade/story/passages.h"

namespace raft::grade::story {

// An Action::pattern from the values that distinguish an action from others of its kind.
std::string patternOf(const auto&... values) { return (fmt::format("{}\n", values) + ...); }

// `sender` is that of the step's message, or 0.
void addChanges(const Step& step, ServerId sender, std::vector<Action>& actions);

}  // namespace raft::grade::story
