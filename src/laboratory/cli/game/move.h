// Translates an action of `raftlab play` into the scenario language.
#pragma once
#include <string>
#include <vector>

#include "cli/game/line.h"
#include "scenario/language/parse.h"
#include "scenario/run/run.h"

namespace raft::cli::game {

// Each is a line of YAML: "crash: [A]".
using Steps = std::vector<std::string>;

// The steps for the cluster as it is. The run says later whether they are possible. Requires a verb
// before Verb::EndFault. `commands` are those of the game so far.
scenario::Parsed<Steps> stepsOf(const Clause& clause, const scenario::Run& run,
                                const scenario::Commands& commands);
// The steps that end the crashes, pauses, cuts and partition that `before` did not have.
Steps stepsBackTo(const sim::World& before, const scenario::Run& run);

// The time after `wait`: "500ms", "for 2 seconds", or nothing.
scenario::Parsed<Duration> parseWait(const std::string& typed);

}  // namespace raft::cli::game
