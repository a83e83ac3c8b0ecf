// The terms of the entries that a member knows as committed, also of those in its snapshot.
#pragma once
#include <algorithm>
#include <iterator>
#include <span>
#include <vector>

#include "raft/types.h"
#include "wal/limits.h"

namespace raft::wal {

// A stored format, and a part of the members' protocol.
struct EntryId {
  Index index = 0;
  Term term = 0;
  bool operator==(const EntryId&) const = default;
};

// Terms never fall along a log, so the first and the last entry of each term stand for all.
class CommitHistory {
 public:
  // Ignores an entry that does not follow last(). Beyond its limit, it forgets the oldest.
  void add(EntryId entry) {
    if (entry.index <= last().index || entry.term < last().term) return;
    if (entries_.size() >= 2 && entries_.end()[-2].term == entry.term) entries_.pop_back();
    if (entries_.size() == maxCommitHistory) entries_.erase(entries_.begin());
    entries_.push_back(entry);
  }
  void addAll(std::span<const EntryId> entries) {
    for (const EntryId& entry : entries) add(entry);
  }

  // Whether no log can have both that entry and these.
  bool contradicts(EntryId entry) const {
    const auto next = std::ranges::lower_bound(entries_, entry.index, {}, &EntryId::index);
    if (next != entries_.end() && next->index == entry.index) return next->term != entry.term;
    return (next != entries_.end() && next->term < entry.term) ||
           (next != entries_.begin() && std::prev(next)->term > entry.term);
  }
  EntryId last() const { return entries_.empty() ? EntryId() : entries_.back(); }
  const std::vector<EntryId>& entries() const { return entries_; }

 private:
  std::vector<EntryId> entries_ = {};
};

}  // namespace raft::wal
