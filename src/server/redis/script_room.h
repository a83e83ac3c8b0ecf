// Loaded scripts use the memory that the data leaves free, and give it back when the data grows.
#pragma once
#include <cstdint>

#include "redis/commands/command.h"
#include "redis/request.h"

namespace raft::redis {

// Drops the loaded scripts that have no room. Call it after the commands of a request.
void fitLoadedScripts(const RequestPart& part, std::uint64_t requestBytes, Dataset& data,
                      RequestState& request);

}  // namespace raft::redis
