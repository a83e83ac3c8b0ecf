#include "explore/figure3.h"

#include <algorithm>

namespace raft::explore {
namespace {

// Election Safety: at most one leader can be elected in a given term (§5.2).
bool addElection(History& history, const Server& leader) {
  auto& all = history.elections;
  const auto place =
      std::ranges::lower_bound(all, leader.currentTerm, {}, &History::Election::term);
  if (place != all.end() && place->term == leader.currentTerm) return false;
  all.insert(place, {leader.currentTerm, leader.log});
  return true;
}

// State Machine Safety: no two servers apply different entries at the same index (§5.4.3).
bool addCommits(History& history, const Apply& apply, Term term) {
  auto& all = history.commits;
  std::uint64_t place = apply.first.value - 1;
  if (place > all.size()) return true;  // a gap violates an invariant, not Figure 3
  for (const Entry& entry : apply.entries) {
    if (place == all.size()) all.push_back({entry, term});
    History::Commit& commit = all[place++];
    if (commit.entry != entry) return false;
    commit.term = std::min(commit.term, term);
  }
  return true;
}

// Leader Completeness: the leaders of all later terms have a committed entry (§5.4).
bool leadersAreComplete(const History& history) {
  for (const auto& [term, log] : history.elections) {
    for (Index i = 1; i <= Index{history.commits.size()}; ++i) {
      const History::Commit& commit = history.commits[i.value - 1];
      if (commit.term < term && (i > log.lastIndex() || log[i] != commit.entry)) return false;
    }
  }
  return true;
}

}  // namespace

std::optional<Property> History::add(const Server& before, const Server& after,
                                     const std::vector<Apply>& applied) {
  if (after.isLeader() && before.isLeader() && before.currentTerm == after.currentTerm) {
    // Leader Append-Only: a leader never overwrites or deletes entries in its log (§5.3).
    const bool isKept = firstDifference(before.log, after.log) > before.log.lastIndex();
    if (!isKept) return Property::LeaderAppendOnly;
  } else if (after.isLeader() && !addElection(*this, after)) {
    return Property::ElectionSafety;
  }
  for (const Apply& apply : applied) {
    if (!addCommits(*this, apply, after.currentTerm)) return Property::StateMachineSafety;
  }
  if (!leadersAreComplete(*this)) return Property::LeaderCompleteness;
  return std::nullopt;
}

// If two logs have an entry with the same index and term, they are identical up to it (§5.3).
bool logsMatch(const Log& one, const Log& other) {
  const Index last = std::min(one.lastIndex(), other.lastIndex());
  for (Index i = firstDifference(one, other); i <= last; ++i) {
    if (one.term(i) == other.term(i)) return false;
  }
  return true;
}

}  // namespace raft::explore
