// What a step has changed in the state that its server reports, as actions of a story.
#pragma once
#include <format>
#include <string>
#include <vector>

#include "autograder/story/passages.h"

namespace raft::autograder::story {

// An Action::pattern from the values that distinguish an action from others of its kind.
std::string patternOf(const auto&... values) { return (std::format("{}\n", values) + ...); }

// `sender` is that of the step's message, or 0.
void addChanges(const Step& step, ServerId sender, std::vector<Action>& actions);

}  // namespace raft::autograder::story
