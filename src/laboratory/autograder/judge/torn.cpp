// Explains a violation by a crash between two `store` lines. Such a program does store its state,
// so the advice of the rule would not be true of it.
#include <algorithm>
#include <format>

#include "autograder/judge/judge.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

void addStores(std::span<const Line> lines, Store& disk) {
  for (const Line& line : lines) {
    const auto* store = std::get_if<StoreLine>(&line);
    if (!store) continue;
    for (const auto& [key, value] : store->set) disk[key] = value;
  }
}

// The stored values that the step had replaced at its crash. Empty unless its remaining lines
// would have changed the disk further.
std::vector<std::string> replacedByHalfOf(const Record& record, const Step& crashed) {
  Store before;
  for (const Event& event : record.events) {
    const auto* step = std::get_if<Step>(&event.what);
    if (step == &crashed) break;
    if (step && step->server == crashed.server) addStores(step->effectiveLines(), before);
  }
  Store half = before;
  addStores(crashed.effectiveLines(), half);
  Store whole = before;
  addStores(crashed.answer.lines, whole);
  if (half == whole) return {};
  std::vector<std::string> replaced;
  for (const auto& [key, value] : before) {
    if (half[key] != value) replaced.push_back(value);
  }
  return replaced;
}

// Whether the server has restarted with its old term, but not with the vote of that term.
bool hasTornVote(const Step& crashed, const ReportedState& restarted) {
  return restarted.term == crashed.before.term && restarted.term != crashed.after.term &&
         restarted.votedFor != crashed.before.votedFor;
}

// Whether the server has restarted with a log that it had neither before the step nor after it.
bool hasTornLog(const Step& crashed, const ReportedState& restarted,
                const std::vector<std::string>& replaced) {
  const ReportedState& before = crashed.before;
  const ReportedState& after = crashed.after;
  if (!before.log || !after.log || !restarted.log) return false;
  if (*restarted.log == *before.log || *restarted.log == *after.log) return false;
  // The lines of a step that changes the term or the vote may have nothing to do with the log.
  const auto hasCommand = [](const std::string& value) { return value.contains('='); };
  return (before.term == after.term && before.votedFor == after.votedFor) ||
         std::ranges::any_of(replaced, hasCommand);
}

}  // namespace

void Judge::blameTornStore(Finding& finding) const {
  const auto breaks = [&](const auto&... rules) { return ((finding.rule == rules.name) || ...); };
  for (const ServerId id : finding.servers) {
    const ServerHistory& history = historyOf(id);
    // Only a commit can show the loss later than the restart does.
    if (history.crashStep == 0 || (history.restartStep != judged() && !breaks(rule::durable)))
      continue;
    const Step& crashed = stepAt(history.crashStep);
    const ReportedState& restarted = stepAt(history.restartStep).after;
    const std::vector<std::string> replaced = replacedByHalfOf(record_, crashed);
    if (replaced.empty()) continue;
    const auto advise = [&](const Advice& advice) {
      finding.sentence += std::format(" {} had crashed between two `store` lines.", id);
      finding.advice = advice.text;
      finding.cause = causeOf(advice);
    };
    if (breaks(rule::stored, rule::oneVote) && hasTornVote(crashed, restarted)) {
      return advise(
          "Store `currentTerm` and `votedFor` together, in one call: a crash between two calls "
          "leaves the old term without its vote.");
    }
    if (breaks(rule::storedFirst, rule::durable, rule::matching) &&
        hasTornLog(crashed, restarted, replaced)) {
      return advise(
          "Store all changes of the log together, in one call: a crash between two calls leaves "
          "the log half changed, even if the request only repeats entries.");
    }
  }
}

}  // namespace raft::autograder
