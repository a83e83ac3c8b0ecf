// Reads the servers that a move names: "A", "Node A", "2", "the old leader", "two followers".
#pragma once
#include <string>

#include "scenario/language/words.h"
#include "scenario/run/run.h"

namespace raft::cli::game {

// Roles and "all" choose among `able`. A name or "the leader" may be outside of it. The result is
// not empty. Each word must add a server, or be true of one. `isList`: "leader A" may be two
// servers, as after `cut`.
scenario::Parsed<ServerSet> parseServers(const std::string& typed, const ServerSet& able,
                                         const scenario::Run& run, bool isList = false);
// As a scenario has them: "[A, B]".
std::string listOf(const ServerSet& servers, const scenario::Run& run);

// Whether it has only words such as "the server" or "it again", or none.
bool namesNoServer(const std::string& typed);

ServerSet allServers(const sim::World& world);
// Neither stopped nor paused.
ServerSet runningServers(const sim::World& world);

}  // namespace raft::cli::game
