// A server as JSON for the page: the state of Figure 2, and that of the simulated world.
//
// The log and the state machine are separate, because they are long and change only in few places.
#pragma once
#include <optional>
#include <vector>

#include <nlohmann/json.hpp>

#include "sim/world.h"
#include "trace/notation.h"

namespace raft::page {

using Json = nlohmann::ordered_json;

// All but log and state machine. `ui/data/run.ts` names the fields.
Json stateOf(const sim::World& world, ServerId id, const trace::Names& names);

// The parts of that state which change all the time. Comparing them needs no JSON.
struct Counters {
  static Counters of(const sim::World& world, ServerId id);
  // The patch for stateOf() since `before`. Nothing if more than the counters may have changed.
  std::optional<Json> patchSince(const Counters& before, const trace::Names& names) const;

  struct Peer {
    ServerId id = 0;
    Index nextIndex = 0;
    Index matchIndex = 0;
    bool operator==(const Peer&) const = default;
  };
  // The rest is the same as long as these are.
  struct Standing {
    bool isUp = false;
    bool isPaused = false;
    Term term = 0;
    std::optional<ServerId> votedFor = {};
    std::optional<ServerId> leader = {};
    Index snapshot = 0;
    Configuration configuration = {};
    bool operator==(const Standing&) const = default;
  };

  std::optional<Standing> standing = {};  // none while it collects votes
  Index commitIndex = 0;
  Index lastApplied = 0;
  Index durableIndex = 0;
  std::optional<Time> deadline = {};
  std::vector<Peer> peers = {};
};

Json entryOf(const Entry& entry, const trace::Names& names);

// The JSON merge patch (RFC 7396) from `before` to `after`. Both are objects.
Json patchOf(const Json& before, const Json& after);

}  // namespace raft::page
