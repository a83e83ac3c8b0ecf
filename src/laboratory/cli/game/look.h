// Reads what `status`, `get` and `show` ask to see.
#pragma once
#include <string>
#include <vector>

#include "cli/game/line.h"
#include "scenario/run/run.h"

namespace raft::cli::game {

struct Look {
  std::vector<std::string> keys;  // none for the status
  ServerSet servers;
};

// "get X, Y", "get the value of X from B", "show the log of A". Requires Verb::Status, Get or Show.
scenario::Parsed<Look> parseLook(const Clause& clause, const scenario::Run& run);

}  // namespace raft::cli::game
