#include "scenario/run/lesson.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "scenario/language/words.h"

namespace raft::scenario {
namespace {

// These limits are far above what clicks produce, and keep one file from holding up the others.
constexpr RunLimits attemptLimits = {.events = 1'000'000, .memory = 200'000'000};

// The time at which the lab's faulty Raft meets the `after` of lesson 19.
constexpr Time mutantCommits = Time() + std::chrono::milliseconds(16);

struct AddedStep {
  Step step;
  bool precedesOwn = false;  // it stands before the lesson's step of the same time
};

struct StepChanges {
  std::vector<AddedStep> added = {};
  std::vector<Step> lacking = {};
};

bool hasSettingsOf(const Scenario& lesson, const Scenario& version) {
  return version.names == lesson.names && version.world == lesson.world &&
         version.clients == lesson.clients && version.sessions == lesson.sessions &&
         version.links == lesson.links;
}

// Takes the lesson's step out of the learner's. A file of release 0.17.0 may have single actions as
// comments, which a click had made impossible.
void removeOwnStep(const Step& own, StepChanges& changes) {
  std::vector<AddedStep>& steps = changes.added;
  if (const auto whole = std::ranges::find(steps, own, &AddedStep::step); whole != steps.end()) {
    for (auto at = steps.begin(); at != whole; ++at) at->precedesOwn |= at->step.time == own.time;
    return void(steps.erase(whole));
  }
  for (const Action& action : own.actions) {
    const auto kept = std::ranges::find_if(steps, [&](const AddedStep& each) {
      return each.step.time == own.time && std::ranges::contains(each.step.actions, action);
    });
    if (kept == steps.end()) {
      changes.lacking.push_back(own);
    } else {
      std::erase(kept->step.actions, action);
    }
  }
}

StepChanges compareSteps(const Scenario& lesson, const Scenario& version) {
  StepChanges changes;
  for (const Step& step : version.steps) changes.added.push_back({step});
  for (const Step& own : lesson.steps) removeOwnStep(own, changes);
  std::erase_if(changes.added, [](const AddedStep& each) { return each.step.actions.empty(); });
  return changes;
}

// A click proposes a command that the lesson's text has nowhere, not even in an initial log.
bool repeatsCommand(std::string_view lesson, const Action& action) {
  const auto* proposal = action.what.as<Propose>();
  return proposal != nullptr &&
         std::ranges::any_of(proposal->commands, [&](const std::string& command) {
           return std::ranges::any_of(std::string_view(",]}\n"),
                                      [&](char end) { return lesson.contains(command + end); });
         });
}

// A first added step without a time follows the lesson's last step.
Time earliestStart(const Scenario& lesson, const std::vector<AddedStep>& added) {
  const Time last = lesson.steps.empty() ? Time() : lesson.steps.back().time.value_or(Time());
  const Step& first = added.front().step;
  Time start = first.time.value_or(last + first.after.value_or(Duration(0)));
  for (const AddedStep& each : added) start = std::min(start, each.step.time.value_or(start));
  return start;
}

// A step without a fixed time goes last, so that it cannot delay the lesson's own steps.
void addToLesson(Scenario& lesson, const std::vector<Step>& own, const AddedStep& added) {
  const Step& step = added.step;
  const bool isFixed = step.time && step.spread == Duration(0);
  const auto isLater = [&](const Step& each) {
    const bool yields =
        added.precedesOwn && each.time == step.time && std::ranges::contains(own, each);
    return isFixed && (each.time > step.time || yields);
  };
  lesson.steps.insert(std::ranges::find_if(lesson.steps, isLater), step);
  // A late click extends the run in the lab, too.
  if (step.time && lesson.until) {
    lesson.until = std::max(*lesson.until, *step.time + untilAfterLastStep);
  }
}

}  // namespace

std::expected<Attempt, std::string> Attempt::of(const Scenario& lesson, std::string_view text,
                                                const Scenario& version) {
  if (!hasSettingsOf(lesson, version)) {
    return std::unexpected("the seed or a setting is not the lesson's");
  }
  Attempt out;
  out.merged_ = lesson;
  out.merged_.skipsImpossible = true;
  auto [added, lacking] = compareSteps(lesson, version);
  out.lacking_ = std::move(lacking);
  if (!added.empty()) out.start_ = earliestStart(lesson, added);
  for (const AddedStep& each : added) {
    for (const Action& action : each.step.actions) {
      if (!repeatsCommand(text, action)) continue;
      return std::unexpected(
          filled("line {}: proposes a command of the lesson: expected a new one", action.at.line));
    }
    addToLesson(out.merged_, lesson.steps, each);
  }
  // Only the lab has the faulty Raft that meets this lesson's `after`. From then on, the rest
  // of the task is the same on a correct Raft.
  if (text.contains("\n# Mutant: ") && out.start_ && out.merged_.task) {
    if (*out.start_ < mutantCommits) {
      return std::unexpected(filled("a step precedes the faulty commit at {}", mutantCommits));
    }
    out.merged_.task->after.clear();
  }
  return out;
}

Run Attempt::run() const { return Run(merged_, {.limits = attemptLimits}); }

Verdict Attempt::verdictOf(const Run& run) const {
  const Result result = run.result();
  if (result.forbidden) {
    return {.objection = filled("line {}: the lesson does not allow '{}'",
                                result.forbidden->at.line, result.forbidden->key)};
  }
  if (!run.done() || !result.tooLarge.empty()) return {.objection = "the run is too long"};
  std::vector<Step> lacking = lacking_;
  for (const std::size_t place : run.skipped()) {
    const auto impossible = std::ranges::find(lacking, merged_.steps[place]);
    if (impossible != lacking.end()) lacking.erase(impossible);
  }
  if (lacking.empty()) return {.solved = result.solved};
  return {.objection = filled("the lesson's step at {} was changed or removed: restore it",
                              lacking.front().time.value_or(Time()))};
}

}  // namespace raft::scenario
