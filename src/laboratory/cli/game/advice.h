// Finds the line of `help` that is nearest to a line of `raftlab play`.
#pragma once
#include <string>

#include "cli/game/line.h"

namespace raft::cli::game {

// The line of `help`, as a sentence, for the first word that is a verb or resembles one. Empty if
// there is none.
std::string helpAbout(const std::string& typed);
// The reason, and below it the line of `help` for the clause, or for the text.
std::string withHelp(const std::string& reason, const Clause& clause);
std::string withHelp(const std::string& reason, const std::string& typed);

}  // namespace raft::cli::game
