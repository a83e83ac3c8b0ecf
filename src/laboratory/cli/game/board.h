// The state of a game's cluster as text: the answers to `status` and `get`.
#pragma once
#include <cstdint>
#include <string>

#include "scenario/run/run.h"

namespace raft::cli::game {

// The network, a row for each shown server, and the ends of the logs, aligned by index. It fits
// `width` columns from 50 on.
std::string statusOf(const scenario::Run& run, const ServerSet& shown, Time now,
                     std::uint32_t width);
// The value of the key at each shown server, and the reason if none has its last committed write.
std::string valuesOf(const std::string& key, const ServerSet& shown, const scenario::Run& run);

}  // namespace raft::cli::game
