// Follows the task of a lesson. It only looks: the run is the same with and without a task.
#include "scenario/language/task.h"
#include "scenario/run/run.h"

namespace raft::scenario {

bool Run::followsTask() const { return scenario_->task && !result_.solved && !result_.forbidden; }

void Run::lookAtTask() {
  if (!scenario_->task) return;
  const Task& task = *scenario_->task;
  if (!goalCounts_ && allHold(task.after, taskSince_)) {
    goalCounts_ = true;
    taskSince_ = baselineOf(world_, happenings_);
  }
  if (goalCounts_ && allHold(task.goal, taskSince_)) result_.solved = world_.now();
}

// Two cuts of one direction are a whole cut if they meet on a link.
void Run::lookAtCut(Position at) {
  if (!scenario_->task || result_.forbidden || allows(*scenario_->task, "cut")) return;
  const ServerSet all = ServerSet::firstServers(world_.size());
  const auto isCut = [&](ServerId from, ServerId to) {
    return from != to && !world_.network().link(from, to).up;
  };
  for (const ServerId one : all) {
    for (const ServerId other : all) {
      if (!isCut(one, other) || !isCut(other, one)) continue;
      result_.forbidden = {.at = at, .key = "cut"};
      result_.solved.reset();
      return;
    }
  }
}

}  // namespace raft::scenario
