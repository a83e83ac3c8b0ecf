#include "autograder/failures.h"

#include <algorithm>
#include <ranges>

#include "autograder/cases/cases.h"
#include "autograder/diagnosis.h"
#include "autograder/judge/senders.h"
#include "autograder/shrink.h"

namespace raft::autograder {
namespace {

struct Rank {  // the lowest comes first
  Stage stage = Stage::Challenge;
  bool isSymptom = false;
  auto operator<=>(const Rank&) const = default;
};

bool mayCauseAllOthers(const Finding& finding) {
  return finding.falseMessage && finding.advice != succeedOnlyWithEntries;
}

Rank rankOf(const std::string& testName, const Finding& finding) {
  if (mayCauseAllOthers(finding)) return {};
  const TestCase* test = testNamed(testName);
  const Stage testedStage = test ? test->stage : Stage::Challenge;
  const Rule& broken = *std::ranges::find(rule::all, finding.rule, &Rule::name);
  if (broken.name == rule::protocol.name) return {testedStage, true};
  if (test && test->isOfService()) return {testedStage, broken.name == rule::answers.name};
  if (broken.isSymptom) return {std::max(testedStage, broken.stage), true};
  // After a crash, a server that has stored too little may break any rule.
  if (testedStage == Stage::Storage && broken.stage < testedStage) return {testedStage, true};
  return {broken.stage, false};
}

Rank rankOf(const TrialResult& played) { return rankOf(played.script.test, findingIn(played)); }

// Whether what a server did with a message leads to the finding.
bool leadsTo(const Finding& finding, const Seen& seen, bool isLastStep) {
  const ReportedState& before = seen.before();
  const ReportedState& after = seen.after();
  if (finding.rule == rule::aLeader.name || finding.rule == rule::progress.name) {
    return before.role == RoleName::Leader && after.role != before.role &&
           after.term == before.term;
  }
  const bool isAboutLogs =
      0 != std::ranges::count(std::array{rule::success.name, rule::matching.name, rule::keeps.name,
                                         rule::commit.name, rule::majority.name,
                                         rule::complete.name, rule::agreement.name},
                              finding.rule);
  return isAboutLogs && (isLastStep || before.log != after.log);
}

}  // namespace

void Failures::add(TrialResult played) {
  endlessRuns_ += findingIn(played).isEndless ? 1 : 0;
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
  if (endlessRuns_ >= maxEndlessRuns) return true;
  return std::ranges::any_of(groups_, [](const Group& group) {
    return group.played.script.challenge || group.played.hasHung() ||
           mayCauseAllOthers(findingIn(group.played));
  });
}

void addStrayHeartbeats(Failure& failure) {
  std::optional<Finding>& finding = failure.record.finding;
  if (!finding || finding->rule == rule::protocol.name || finding->advice == onlyLeadersSend)
    return;
  const Steps strays = strayHeartbeatsIn(failure.record);
  if (strays.empty()) return;
  const Steps steps = stepsOf(failure.record, ServerSet::firstServers(failure.record.servers));
  for (const Seen& each : std::views::reverse(steps)) {
    const auto stray = std::ranges::find(strays, each.sending, &Seen::step);
    if (stray == strays.end() || !leadsTo(*finding, each, &each == &steps.back())) continue;
    finding->sentence += " " + strayHeartbeatText(failure.record, *stray);
    finding->advice = onlyLeadersSend;
    return;
  }
}

}  // namespace raft::autograder
