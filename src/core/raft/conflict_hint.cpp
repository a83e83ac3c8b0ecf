// Beyond Figure 2: finding the last common entry of two logs in few round trips (§5.3).
//
// "If desired, the protocol can be optimized to reduce the number of rejected AppendEntries RPCs.
// For example, when rejecting an AppendEntries request, the follower can include the term of the
// conflicting entry and the first index it stores for that term."
#include <algorithm>

#include "raft/beyond_figure2.h"

namespace raft {

namespace {

// The last index up to `limit` whose term is at most `term`, or the base, which is committed and so
// matches. Terms never fall along a log, so the entries between the result and `limit` have later
// terms.
Index lastNotAbove(const Log& log, Index limit, Term term) {
  if (limit <= log.baseIndex() || log.term(limit) <= term) return limit;
  Index low = log.baseIndex();
  Index high = limit - 1;
  while (low < high) {
    const Index middle = high - (high.value - low.value) / 2;
    if (log.term(middle) <= term) {
      low = middle;
    } else {
      high = middle - 1;
    }
  }
  return low;
}

}  // namespace

// The follower's part: completes the refusal that was just added to `out`. Up to prevLogIndex, the
// leader has no entry of a term above prevLogTerm. So the follower skips its entries of later
// terms.
void BeyondFigure2::addHint(const AppendEntries::Request& m, Effects& out) const {
  if (!settings.beyond.conflictHints) return;
  ConflictHint hint;
  hint.last = lastNotAbove(log, std::min(m.prevLogIndex, log.lastIndex()), m.prevLogTerm);
  hint.term = log.term(hint.last);
  hint.first =
      hint.last > log.baseIndex() ? lastNotAbove(log, hint.last, hint.term - 1) + 1 : hint.last + 1;
  std::get<AppendEntries::Response>(out.send.back().envelope.message).hint = hint;
}

// "With this information, the leader can decrement nextIndex to bypass all of the conflicting
// entries in that term; one AppendEntries RPC will be required for each term with conflicting
// entries, rather than one RPC per entry." (§5.3)
//
// The leader skips its own entries of terms above the hint's. If it then finds the hint's term,
// both logs have the run of that term from its first entry (Log Matching), and match up to the end
// of the shorter run. Otherwise, no entry of the run matches.
Index BeyondFigure2::nextIndexByHint(const Progress& progress, const ConflictHint& hint) const {
  const Index refused = progress.nextIndex - 1;  // prevLogIndex, where the logs differ
  Index match = lastNotAbove(log, std::min(hint.last, refused - 1), hint.term);
  if (match >= hint.first && match >= log.baseIndex() && log.term(match) != hint.term) {
    match = std::max(hint.first - 1, log.baseIndex());
  }
  return std::max(match, progress.matchIndex) + 1;
}

}  // namespace raft
