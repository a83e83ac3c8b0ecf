#include "grade/failures.h"

#include <algorithm>

#include <fmt/format.h>

#include "grade/cases/cases.h"
#include "grade/repeat.h"

namespace raft::grade {
namespace {

struct Rank {  // the lowest comes first
  Stage stage = Stage::Challenge;
  bool isSymptom = false;
  auto operator<=>(const Rank&) const = default;
};

const Test* testNamed(const std::string& name) {
  const auto test = std::ranges::find(allTests(), name, &Test::name);
  return test == allTests().end() ? nullptr : &*test;
}

Rank rankOf(const std::string& testName, const Finding& finding) {
  const Test* test = testNamed(testName);
  const Stage aim = test ? test->stage : Stage::Challenge;
  const Rule& broken = *std::ranges::find(rule::all, finding.rule, &Rule::name);
  if (broken.name == rule::protocol.name) return {aim, true};
  if (broken.isSymptom) return {std::max(aim, broken.stage), true};
  // After a crash, a server that has stored too little may break any rule.
  if (aim == Stage::Storage && broken.stage < aim) return {aim, true};
  return {broken.stage, false};
}

Rank rankOf(const Played& played) { return rankOf(played.script.test, findingIn(played)); }

}  // namespace

void Failures::add(Played played) {
  for (Kind& kind : kinds_) {
    const bool isAlike = findingIn(kind.played).rule == findingIn(played).rule &&
                         rankOf(kind.played) == rankOf(played);
    if (!isAlike) continue;
    ++kind.count;
    return;
  }
  kinds_.push_back({std::move(played)});
}

// Of equal ranks, the rule that is broken most often.
const Played* Failures::first() const {
  const auto first = std::ranges::min_element(
      kinds_, {}, [](const Kind& kind) { return std::pair(rankOf(kind.played), ~kind.count); });
  return first == kinds_.end() ? nullptr : &first->played;
}

bool Failures::areFinal() const {
  return std::ranges::any_of(kinds_, [](const Kind& kind) {
    return kind.played.script.challenge || kind.played.hasHung();
  });
}

void addUsualCause(Failure& failure) {
  const Test* test = testNamed(failure.test);
  std::optional<Finding>& finding = failure.record.finding;
  if (!test || test->cause.empty() || !finding || !rankOf(failure.test, *finding).isSymptom) return;
  if (finding->rule == rule::protocol.name) return;
  if (finding->rule == rule::progress.name && test->stage != Stage::Storage) return;
  finding->advice += fmt::format(" Often the cause is {}.", test->cause);
}

}  // namespace raft::grade
