// The rule that a server restarts with each entry for which its copy was counted.
//
// The grader cannot see whose copies a leader has counted. But a correct leader has counted a
// majority of copies that it could know of, and these survive every later crash.
#include <algorithm>
#include <format>

#include "autograder/judge/judge.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

bool isFirstWithLog(const Step& step) { return step.after.log && !step.before.log; }

}  // namespace

void Judge::trackLostEntries(const Step& step) {
  if (!isFirstWithLog(step)) return;
  for (auto& [place, entry] : entries_) {
    if (!hasEntry(*step.after.log, place.first, place.second)) entry.keptSince[step.server] = 0;
  }
}

// The state of a crashed step does not count, but a command that it has confirmed is committed.
// A command that is offered twice may be confirmed for another entry.
void Judge::trackConfirmedInCrash(const Step& step) {
  if (!step.after.log) return;
  for (const Line& line : step.effectiveLines()) {
    const auto entry = std::ranges::find(appended_, record_.confirmedBy(line), &Appended::command);
    if (entry == appended_.end() || proposals_[entry->command].steps.size() != 1) continue;
    if (step.after.committed < entry->index ||
        !hasEntry(*step.after.log, entry->index, entry->term))
      continue;
    while (committed_.size() < entry->index) {
      committed_.push_back({(*step.after.log)[committed_.size()], step.after.term, judged()});
    }
  }
}

void Judge::checkLostEntries(const Step& step) {
  if (!isFirstWithLog(step)) return;
  for (std::size_t index = 1; index <= committed_.size() && !finding_; ++index) {
    checkCopiesKept(index);
  }
}

void Judge::checkCopiesKept(std::size_t index) {
  const Committed& committed = committed_[index - 1];
  const EntryFacts& entry = entries_[{index, committed.term}];
  const auto knownBy = [&](const StepByServer& since) {
    return those(allServers(), [&](ServerId id) {
      return since[id] != 0 && since[id] <= clocks_[committed.step - 1][id];
    });
  };
  const ServerSet holders = knownBy(entry.heldSince);
  const ServerSet kept = knownBy(entry.keptSince);
  if (!isMajority(holders) || isMajority(kept)) return;
  const ServerSet lost = holders - kept;
  const ServerId committer = stepAt(committed.step).server;
  const auto isStore = [](const Line& line) { return std::holds_alternative<StoreLine>(line); };
  const bool hasStored =
      std::ranges::any_of(stepAt(entry.heldSince[lost.last()]).effectiveLines(), isStore);
  reportViolation(
      rule::durable, lost | ServerSet{committer},
      std::format("{} committed entry {} of term {} when {} had it, but {} restarted without it.",
                  committer, index, committed.term, namesOf(holders), namesOf(lost)),
      lost == ServerSet{terms_[committed.term].leader} && !hasStored
          ? Advice("A leader stores its own entries, too, before it counts its copy.")
          : Advice("Store each change of the log before you acknowledge or count it, and read the "
                   "log at a start."));
}

}  // namespace raft::autograder
