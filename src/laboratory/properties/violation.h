// A violation of a property: the time, the servers, and the events that led to it.
//
// It is a value with the times of its events, so that a front end can show their facts. tell()
// turns it into a sentence with the servers' names.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "raft/types.h"
#include "trace/notation.h"
#include "trace/observer.h"

namespace raft::properties {

using trace::operator==;  // the parts of checkers are equal if all their fields are

// The first five are Figure 3's. See meaningOf().
enum class Property : std::uint8_t {
  ElectionSafety,
  LeaderAppendOnly,
  LogMatching,
  LeaderCompleteness,
  StateMachineSafety,
  Durability,
  Progress,
  OverlappingMajorities,
  Invariant,
  SameState,
  ExactlyOnce,
  Linearizability,
  FreshReads,
  Conformance,
  Own,  // the user's own property (sim/rules.h)
};

// The judges of a run. A hunt can leave some out, because a changed rule may violate an invariant
// or the specification, and still keep all properties.
struct Judges {
  bool properties = true;      // of the cluster and its clients: all but the next two
  bool invariants = true;      // Property::Invariant
  bool specification = false;  // Property::Conformance, which takes the most time
};

// The name in Figure 3 without spaces: "ElectionSafety". Never null.
const char* nameOf(Property property);
// The property as a sentence: "At most one leader can be elected in a given term (§5.2)."
const char* meaningOf(Property property);

// An entry's index and term, written as index^term.
struct Position {
  Index index;
  Term term;
};

struct Violation {
  Property property;
  Time time = {};                        // of the event that violates the property
  std::vector<ServerId> servers = {};    // of this event, then of the earlier one
  std::vector<Position> entries = {};    // the entries concerned
  Term term = 0;                         // the term concerned; 0: none
  std::optional<Time> earlier = {};      // of the earlier event that this one contradicts
  std::optional<Term> earlierTerm = {};  // its term, if that differs
  // A sentence with places: {s1} and {s2}, or {i} and {j} as in the specification, for servers[0]
  // and [1]; {all} for all of them; {e1}, {e2} and {e3} for entries; {term}; {then} and {termThen}
  // for time and term of the earlier event.
  std::string sentence = {};
  std::string own = {};  // for Property::Own, the property's name
};

std::string nameOf(const Violation& violation);
// The sentence with its places filled, without the property and the time.
std::string tell(const Violation& violation, const trace::Names& names = {});

// Looks for violations. It is a value: a copy continues with a copy of its world.
class Checker : public trace::Observer {
 public:
  // The first violation, or null.
  const Violation* violation() const { return found_.empty() ? nullptr : &found_.front(); }
  // The first violation of each property, in the order in which they were found.
  const std::vector<Violation>& violations() const { return found_; }

  bool operator==(const Checker& other) const { return found_ == other.found_; }

 protected:
  // Keeps only the first violation of each property.
  void report(Violation violation);
  // The same for a violation by `server` at `now`. Adds the time, the server and its term.
  void report(Time now, const Server& server, Violation violation);

 private:
  std::vector<Violation> found_ = {};
};

}  // namespace raft::properties
