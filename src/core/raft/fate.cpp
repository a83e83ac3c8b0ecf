// Beyond Figure 2: the outcome of the commands that this server accepted as leader.
//
// A former leader does not know whether its entries will be committed: the next leader may have
// them, and even an entry that was overwritten here may return and commit (Figure 8). Only
// committed entries decide. Their terms never fall. If they include an entry of a term, they
// include all entries that its leader had before it (Log Matching).
#include <algorithm>

#include "raft/beyond_figure2.h"

namespace raft {

// Called before the commands are appended, the first one at `first`.
void BeyondFigure2::rememberProposal(Index first, std::uint64_t commands) {
  if (commands == 0) return;
  const Index last = first + (commands - 1);
  if (!pending.empty() && pending.back().term == currentTerm && pending.back().last + 1 == first) {
    pending.back().last = last;
  } else {
    pending.push_back({.term = currentTerm, .first = first, .last = last});
  }
}

void BeyondFigure2::tellFates(Effects& out) {
  std::erase_if(pending, [&](Pending& p) { return tellFate(p, out); });
}

// Reports new outcomes. Returns true when nothing is left to report.
bool BeyondFigure2::tellFate(Pending& p, Effects& out) const {
  using enum Fate::Outcome;
  const auto tell = [&](Index first, Index last, Fate::Outcome outcome) {
    out.beyond().fates.push_back(
        {.term = p.term, .first = first, .last = last, .outcome = outcome});
  };
  if (p.first <= log.baseIndex() && log.baseTerm() != p.term) {  // a snapshot replaced it
    const Index included = std::min(p.last, log.baseIndex());
    const bool may = log.baseTerm() > p.term;  // … and may include it
    if (may && !p.unknown) tell(p.first, included, Unknown);
    const Index lost = may ? included + 1 : p.first;
    if (lost <= p.last) tell(lost, p.last, Lost);
    return true;
  }
  // The committed entries of log[first … last] have that term up to some index, and later terms
  // after it.
  const Index known = std::min(p.last, commitIndex);
  Index mine = std::max(p.first - 1, std::min(known, log.baseIndex()));
  while (mine < known && log.term(mine + 1) == p.term) ++mine;
  if (mine >= p.first) {
    tell(p.first, mine, Committed);
    p.first = mine + 1;
  }
  if (p.first > p.last) return true;
  // Another entry is committed in place of the first one, or an entry of a later term before it. So
  // the rest can never be committed.
  if (mine < known || log.term(commitIndex) > p.term) {
    tell(p.first, p.last, Lost);
    return true;
  }
  if (!p.unknown && (!is<Leader>() || currentTerm != p.term)) {
    tell(p.first, p.last, Unknown);
    p.unknown = true;
  }
  return false;
}

}  // namespace raft
