#include "autograder/story/changes.h"

#include <algorithm>
#include <format>

#include "autograder/words.h"

namespace raft::autograder::story {
namespace {

// Distinguishes one entry from several, and one term from several.
std::string entriesPattern(const Terms& log, std::size_t skipped) {
  return patternOf(log.size() - skipped == 1, log[skipped] == log.back());
}

// A key that is reported for the first time is a change only if a new server would differ in it.
void addRoleAndVote(const Step& step, ServerId sender, std::vector<Action>& actions) {
  const ReportedState& before = step.before;
  const ReportedState& after = step.after;
  const bool newTerm = after.term && *after.term != before.term.value_or(0);
  const std::string inTerm = after.term ? std::format(" in term {}", *after.term) : "";
  const bool newRole = after.role && *after.role != before.role.value_or(RoleName::Follower);
  const bool startsElection = after.role == RoleName::Candidate && (newRole || newTerm);
  if (startsElection) {
    actions.push_back({ActionKind::BecameCandidate, "becomes a candidate" + inTerm});
  } else if (after.role == RoleName::Leader && (newRole || newTerm)) {
    actions.push_back({ActionKind::BecameLeader,
                       (newRole ? "becomes leader" : "stays leader") + inTerm,
                       {},
                       patternOf(newRole)});
  } else if (newRole) {
    actions.push_back({ActionKind::BecameFollower, "becomes a follower" + inTerm});
  } else if (newTerm) {
    const bool back = *after.term < before.term.value_or(0);
    actions.push_back({ActionKind::TermChanged,
                       std::format("moves {}to term {}", back ? "back " : "", *after.term),
                       {},
                       patternOf(back)});
  }
  if (!after.votedFor) return;
  const ServerId vote = *after.votedFor;
  const bool newVote = vote != before.votedFor.value_or(0);
  if (vote == 0) {
    if (newVote && !newTerm) actions.push_back({ActionKind::Voted, "clears its vote"});
  } else if (vote == step.server && startsElection) {
    return;  // every candidate votes for itself
  } else if (newVote || newTerm) {
    // An unchanged vote in a new term is an old one only if another server has brought the term.
    const bool isKept = !newVote && sender != 0 && sender != vote;
    actions.push_back({ActionKind::Voted,
                       (isKept ? "still has a vote for " : "votes for ") +
                           (vote == step.server ? "itself" : nameOf(vote)) +
                           (newTerm || newRole ? "" : inTerm),
                       {},
                       patternOf(isKept, vote, newTerm || newRole)});
  }
}

void addLogAndCommit(const Step& step, std::vector<Action>& actions) {
  const ReportedState& before = step.before;
  const ReportedState& after = step.after;
  const std::size_t common = commonEntries(before, after);
  if (before.log && after.log && common < before.log->size()) {
    actions.push_back({ActionKind::Truncated,
                       "deletes " + entriesAfter(*before.log, common),
                       {},
                       entriesPattern(*before.log, common)});
  }
  const std::size_t covered = std::max<std::size_t>(common, after.snapshotIndex.value_or(0));
  if (after.log && covered < after.log->size()) {
    actions.push_back({ActionKind::Appended,
                       "appends " + entriesAfter(*after.log, covered),
                       {},
                       entriesPattern(*after.log, covered)});
  }
  const std::uint64_t was = before.committed.value_or(0);
  const std::uint64_t now = after.committed.value_or(was);
  if (now == was) return;
  actions.push_back({ActionKind::Committed,
                     now < was       ? std::format("lowers its commit from {} to {}", was, now)
                     : now - was > 1 ? std::format("commits entries {} to {}", was + 1, now)
                                     : std::format("commits entry {}", now),
                     {},
                     patternOf(now < was, now == was + 1)});
}

}  // namespace

void addChanges(const Step& step, ServerId sender, std::vector<Action>& actions) {
  addRoleAndVote(step, sender, actions);
  addLogAndCommit(step, actions);
  const std::uint64_t covered = step.after.snapshotIndex.value_or(0);
  if (covered == step.before.snapshotIndex.value_or(0)) return;
  actions.push_back(
      {ActionKind::Snapshot, std::format("now has a snapshot up to entry {}", covered)});
}

}  // namespace raft::autograder::story
