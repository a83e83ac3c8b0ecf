// Translates a line of `raftlab play` into the scenario language.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenario/language/words.h"

namespace raft::cli::game {

struct Move {
  std::vector<std::string> actions = {};  // at one moment, as YAML: "crash: [A]"
  std::optional<Duration> wait = {};      // after them; absent: until the cluster settles
};

// The first word in lower case, and the rest as it is.
std::pair<std::string, std::string> splitVerb(std::string_view line);

// Reads actions that `;` separates. `servers` are the cluster's names. Does not check whether the
// actions are possible.
scenario::Parsed<Move> parseMove(std::string_view line, const std::vector<std::string>& servers);

}  // namespace raft::cli::game
