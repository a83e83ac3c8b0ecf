// Translates the actions of `raftlab play` on the network into the scenario language.
#pragma once
#include <string>

#include "cli/game/move.h"

namespace raft::cli::game {

// What follows Verb::Partition, Verb::Isolate or Verb::Cut.
scenario::Parsed<Steps> separate(Verb verb, const std::string& typed, const scenario::Run& run);
// What follows Verb::Mend. Faults between other servers stay.
scenario::Parsed<Steps> mend(const std::string& typed, const scenario::Run& run);
// A whole clause, such as "drop 50% of messages from A to B".
scenario::Parsed<Steps> loseMessages(const std::string& typed, const scenario::Run& run);
// The steps to the partition and the cuts of `wanted`. It has no cut that the run lacks.
Steps repairTo(const sim::Network& wanted, const scenario::Run& run);

}  // namespace raft::cli::game
