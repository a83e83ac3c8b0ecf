// All entries that any log of a run ever had, by index and term. Nothing is ever removed.
//
// A log is identified by the chain at its end: a hash of the previous chain and of the last entry.
// Two logs with equal chains are equal up to there, except with probability 2^-64.
#pragma once
#include <cstdint>
#include <vector>

#include "properties/violation.h"
#include "raft/log.h"
#include "raft/types.h"

namespace raft::properties {

using Chain = std::uint64_t;  // 0 for the empty log

// The chain of a log whose chain was `before` when `entry` is appended to it.
Chain chainWith(Chain before, const Entry& entry);

class EntryTable {
 public:
  struct Known {
    Term term;
    Term termBefore;  // of the entry before it
    Chain chain;
    Time since;              // when it was first seen …
    ServerId server;         // … in whose log
    std::uint32_t next = 0;  // another term at this index: 1 + its place in others_; 0: none
  };

  // Returns the record at (index, entry.term), after adding `entry` if there was none. Requires
  // that there is a record at index - 1, or that index is 1.
  const Known& note(Index index, const Known& entry);
  // Null if no log ever had such an entry.
  const Known* find(Index index, Term term) const;
  Index lastIndex() const { return first_.size(); }
  // The entry at `index` whose chain is `chain`; term 0 if there is none.
  Term termOf(Index index, Chain chain) const;
  // The chain at `index` of the log that ends with `last`. Requires index <= last.index, and that
  // `last` was noted. Takes time linear in the difference.
  Chain chainAt(Index index, Position last) const;
  // Changes `log`, the chains of a log from index 0 on, to those of the log that ends with `last`.
  // Requires that `last` was noted. Takes time linear in the difference.
  void follow(std::vector<Chain>& log, Position last) const;

  bool operator==(const EntryTable&) const = default;

 private:
  const Known* findIf(Index index, auto is) const;

  std::vector<Known> first_ = {};   // by index; the first that was seen there
  std::vector<Known> others_ = {};  // of other terms
};

}  // namespace raft::properties
