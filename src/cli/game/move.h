// Translates an action of `raftlab play` into the scenario language.
#pragma once
#include <string>
#include <vector>

#include "cli/game/line.h"
#include "scenario/run/run.h"

namespace raft::cli::game {

// The steps for the cluster as it is, each as a line of YAML: "crash: [A]". The run says later
// whether they are possible. Requires a verb before Verb::Wait.
scenario::Parsed<std::vector<std::string>> stepsOf(const Clause& clause, const scenario::Run& run);

// The time after `wait`: "500ms", "for 2 seconds", or nothing.
scenario::Parsed<Duration> parseWait(const std::string& typed);

}  // namespace raft::cli::game
