// Searches in logs that continue where they stopped.
//
// A run checks its conditions after each event. If each check read a whole log, the time of a run
// would grow with the square of its length. So each search keeps the log that it has read, which
// costs a reference count, and next time reads only what differs from it.
//
// A new search still reads the whole log, and each step of a scenario may name another command. So
// after many searches, further ones share an index of the log. It is not built before, because it
// needs more memory than the log.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "raft/log.h"
#include "scenario/language/condition.h"
#include "sim/state_machine.h"

namespace raft::scenario {

// The results depend only on the logs that are passed, not on earlier calls. A reference in a
// result is valid until the next call.
class Searches {
 public:
  // After this many different searches of a kind, further ones use an index.
  static constexpr std::size_t manySearches = 64;

  // Says which earlier search to continue. Server 0 stands for the committed entries.
  struct Owner {
    ServerId server = 0;
    bool onDisk = false;
    bool operator<(const Owner& other) const {
      return std::pair(server.value, onDisk) < std::pair(other.server.value, other.onDisk);
    }
  };

  // `log`, after the entries of `committed` that its snapshot replaced, if they are known.
  // `committed` may only grow from call to call.
  Log whole(Owner, const Log& log, const Log& committed);
  // The first index of `thing`.
  std::optional<Index> first(const EntryPattern& thing, Owner, const Log& log);
  // The indexes at which a state machine like `machine` carries out the command when it applies all
  // of `applied`. Requires a log without a base.
  const std::vector<Index>& carriedOut(const EntryPattern& command, ServerId, const Log& applied,
                                       const sim::AnyStateMachine& machine);
  // Whether the logs of two servers have the same entries.
  bool agree(ServerId one, const Log& a, ServerId other, const Log& b);

 private:
  struct Whole {
    Log read = {};
    Log whole = {};
  };
  struct First {
    Log read = {};
    std::optional<Index> found = {};
  };
  struct Applications {
    Log read = {};
    std::vector<Index> found = {};
    std::optional<sim::AnyStateMachine> machine = {};  // only for commands of sessions
  };
  // The places of each command in `read`, in order, by its text with and without its session.
  struct Places {
    Log read = {};
    std::map<std::string, std::vector<Index>, std::less<>> byCommand = {};
    std::optional<sim::AnyStateMachine> machine = {};  // as in Applications

    void add(Index index, const Entry& entry);
    void removeLast(const Entry& entry);
  };
  struct Comparison {
    Log a = {};
    Log b = {};
    Index firstDifferent = 1;
  };
  using Wanted = std::tuple<Owner, std::optional<Term>, std::optional<std::string>, bool>;

  const std::vector<Index>& placesOf(const std::string& command, Owner, const Log& log);
  const std::vector<Index>& applicationsOf(const std::string& command, ServerId, const Log& applied,
                                           const sim::AnyStateMachine& machine);

  std::map<Owner, Whole> wholes_;
  std::map<Wanted, First> firsts_;
  std::map<Wanted, Applications> applications_;
  std::map<std::pair<ServerId, ServerId>, Comparison> comparisons_;
  std::map<Owner, Places> places_;
  std::map<ServerId, Places> placesCarriedOut_;
};

}  // namespace raft::scenario
