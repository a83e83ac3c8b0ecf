#include "grade/failures.h"

#include <algorithm>

#include <fmt/format.h>

#include "grade/cases/cases.h"
#include "grade/shrink.h"

namespace raft::grade {
namespace {

struct Rank {  // the lowest comes first
  Stage stage = Stage::Challenge;
  bool isSymptom = false;
  auto operator<=>(const Rank&) const = default;
};

const TestCase* testNamed(const std::string& name) {
  const auto test = std::ranges::find(allTests(), name, &TestCase::name);
  return test == allTests().end() ? nullptr : &*test;
}

Rank rankOf(const std::string& testName, const Finding& finding) {
  const TestCase* test = testNamed(testName);
  const Stage testedStage = test ? test->stage : Stage::Challenge;
  const Rule& broken = *std::ranges::find(rule::all, finding.rule, &Rule::name);
  if (broken.name == rule::protocol.name) return {testedStage, true};
  if (broken.isSymptom) return {std::max(testedStage, broken.stage), true};
  // After a crash, a server that has stored too little may break any rule.
  if (testedStage == Stage::Storage && broken.stage < testedStage) return {testedStage, true};
  return {broken.stage, false};
}

Rank rankOf(const TrialResult& played) { return rankOf(played.script.test, findingIn(played)); }

}  // namespace

void Failures::add(TrialResult played) {
  for (Group& group : groups_) {
    const bool isAlike = findingIn(group.played).rule == findingIn(played).rule &&
                         rankOf(group.played) == rankOf(played);
    if (!isAlike) continue;
    ++group.count;
    return;
  }
  groups_.push_back({std::move(played)});
}

// Among equal ranks, the rule that is broken most often wins.
const TrialResult* Failures::first() const {
  const auto first = std::ranges::min_element(groups_, {}, [](const Group& group) {
    return std::pair(rankOf(group.played), ~group.count);
  });
  return first == groups_.end() ? nullptr : &first->played;
}

bool Failures::shouldStopGrading() const {
  return std::ranges::any_of(groups_, [](const Group& group) {
    return group.played.script.challenge || group.played.hasHung();
  });
}

void addUsualCause(Failure& failure) {
  const TestCase* test = testNamed(failure.test);
  std::optional<Finding>& finding = failure.record.finding;
  if (!test || test->usualCause.empty() || !finding || !rankOf(failure.test, *finding).isSymptom)
    return;
  if (finding->rule == rule::protocol.name) return;
  if (finding->rule == rule::progress.name && test->stage != Stage::Storage) return;
  finding->advice += fmt::format(" Often the cause is {}.", test->usualCause);
}

}  // namespace raft::grade
