// A server as JSON for the page: the state of Figure 2, and that of the simulated world.
//
// The log and the state machine are separate, because they are long and change only in few places.
#pragma once
#include <nlohmann/json.hpp>

#include "sim/world.h"
#include "trace/notation.h"

namespace raft::page {

using Json = nlohmann::ordered_json;

// All but log and state machine. `ui/data/run.ts` names the fields.
Json stateOf(const sim::World& world, ServerId id, const trace::Names& names);

Json entryOf(const Entry& entry, const trace::Names& names);

// The JSON merge patch (RFC 7396) from `before` to `after`. Both are objects.
Json patchOf(const Json& before, const Json& after);

}  // namespace raft::page
