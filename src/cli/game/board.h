// The state of a game's cluster as text: the answers to `status` and `get`.
#pragma once
#include <cstdint>
#include <string>

#include "scenario/run/run.h"

namespace raft::cli::game {

// The network, a row for each server, and the ends of the logs, aligned by index. It fits `width`
// columns from 50 on.
std::string statusOf(const scenario::Run& run, Time now, std::uint32_t width);
// One or two sentences: the value of the key at each server.
std::string valuesOf(const std::string& key, const scenario::Run& run);

}  // namespace raft::cli::game
