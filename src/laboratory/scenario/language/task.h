// The task of a lesson: which actions it allows, and comments that were meant as a task.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/language/scenario.h"

namespace raft::scenario {

// Whether the task allows this kind of action, by itself or as a part of another kind.
bool allows(const Task& task, std::string_view kind);
// All kinds that it allows.
std::vector<std::string> allowedKinds(const Task& task);
// The first action of the steps that the task does not allow. Only the run can tell whether two
// cuts of one direction meet on a link.
std::optional<ForbiddenAction> firstForbidden(const Scenario& scenario);

// The page also takes a task from a comment, `# Task: …` above a condition. Returns a warning for
// each comment that only looks like one. `root` and `scenario` are what `text` says.
std::vector<Mistake> ignoredTasks(std::string_view text, const Value& root,
                                  const Scenario& scenario);

}  // namespace raft::scenario
