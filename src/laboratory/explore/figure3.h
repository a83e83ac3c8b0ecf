// The properties of Figure 3, for a search.
//
// Safety (properties/) remembers who did what and when, so no two runs would reach one state with
// it. This keeps only what the properties need. Safety confirms each finding in its replay.
#pragma once
#include <optional>
#include <vector>

#include "properties/violation.h"
#include "raft/server.h"

namespace raft::explore {

using properties::Property;

// The past of a run. It names no server.
struct History {
  struct Election {
    Term term;
    Log log;  // the leader's log at its election
    bool operator==(const Election&) const = default;
  };
  struct Commit {
    Entry entry;
    Term term;  // the earliest in which a server has applied it
    bool operator==(const Commit&) const = default;
  };
  std::vector<Election> elections = {};  // sorted by term
  std::vector<Commit> commits = {};      // by index, from 1

  // Adds a step of a server. Returns a property that it violates, other than Log Matching.
  std::optional<Property> add(const Server& before, const Server& after,
                              const std::vector<Apply>& applied);
  bool operator==(const History&) const = default;
};

// Whether Log Matching holds for two logs without snapshots.
bool logsMatch(const Log& one, const Log& other);

}  // namespace raft::explore
