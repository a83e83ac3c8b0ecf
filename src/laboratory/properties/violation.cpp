#include "properties/violation.h"

#include <algorithm>
#include <string_view>

#include "raft/fields.h"

namespace raft::properties {

namespace {

// In the order of Property.
constexpr struct {
  const char* name;
  const char* meaning;
} words[] = {
    {"ElectionSafety", "At most one leader can be elected in a given term (§5.2)."},
    {"LeaderAppendOnly", "A leader never overwrites or deletes entries in its log (§5.3)."},
    {"LogMatching",
     "If two logs contain an entry with the same index and term, they are identical up to it "
     "(§5.3)."},
    {"LeaderCompleteness",
     "An entry committed in a term is in the logs of all later leaders (§5.4)."},
    {"StateMachineSafety",
     "No two servers ever apply different entries at the same index (§5.4.3)."},
    {"Durability",
     "A server keeps its vote, and restarts with all that was durable on its disk (Figure 2)."},
    {"Progress", "A connected majority without faults elects a leader and commits entries (§5.6)."},
    {"OverlappingMajorities",
     "Each majority shares a server with each majority of the next configuration (thesis §4.1, "
     "§4.3)."},
    {"Invariant", "Each server keeps the invariants that can be checked on it alone."},
    {"SameState", "State machines that have applied the same entries are equal."},
    {"ExactlyOnce", "A request of a session takes effect once (thesis §6.3)."},
    {"Linearizability",
     "Each client request takes effect at one moment between its call and its reply (§8)."},
    {"FreshReads",
     "A read returns everything that was applied when it was sent (§8, thesis §6.4)."},
    {"Conformance", "Each step of a server is one that Ongaro's TLA+ specification allows."},
    {"OwnProperty", "A property of your own."},
};
static_assert(std::size(words) == enumeratorCount<Property>);

}  // namespace

const char* nameOf(Property property) { return words[static_cast<std::size_t>(property)].name; }

const char* meaningOf(Property property) {
  return words[static_cast<std::size_t>(property)].meaning;
}

std::string nameOf(const Violation& violation) {
  return violation.own.empty() ? nameOf(violation.property) : violation.own;
}

std::string tell(const Violation& v, const trace::Names& names) {
  const auto server = [&](std::size_t i) {
    return i < v.servers.size() ? names.of(v.servers[i]) : names.of(std::nullopt);
  };
  const auto entry = [&](std::size_t i) {
    return i < v.entries.size() ? trace::entryText(v.entries[i].index, v.entries[i].term)
                                : "nothing";
  };
  ServerSet all;
  for (ServerId each : v.servers) {
    if (ServerSet::canHold(each)) all.insert(each);
  }
  const std::pair<std::string_view, std::string> places[] = {
      {"{s1}", server(0)},
      {"{i}", server(0)},
      {"{s2}", server(1)},
      {"{j}", server(1)},
      {"{all}", names.of(all)},
      {"{e1}", entry(0)},
      {"{e2}", entry(1)},
      {"{e3}", entry(2)},
      {"{term}", trace::text(v.term.value)},
      {"{then}", v.earlier ? trace::text(*v.earlier) : "before"},
      {"{termThen}", trace::text(v.earlierTerm.value_or(v.term).value)},
  };
  std::string told = v.sentence;
  for (const auto& [place, text] : places) {
    for (auto at = told.find(place); at != told.npos; at = told.find(place, at + text.size())) {
      told.replace(at, place.size(), text);
    }
  }
  return told;
}

void Checker::report(Violation violation) {
  if (std::ranges::count(found_, violation.property, &Violation::property) != 0) return;
  found_.push_back(std::move(violation));
}

void Checker::report(Time now, const Server& server, Violation violation) {
  violation.time = now;
  violation.servers.insert(violation.servers.begin(), server.id);
  if (violation.term == Term{0}) violation.term = server.currentTerm;
  report(std::move(violation));
}

}  // namespace raft::properties
