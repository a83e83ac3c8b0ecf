#include "redis/script_room.h"

#include <algorithm>

#include "redis/eviction.h"
#include "redis/pubsub/census.h"
#include "redis/waiting/parking.h"

namespace raft::redis {

void fitLoadedScripts(const RequestPart& part, std::uint64_t requestBytes, Dataset& data,
                      RequestState& request) {
  const MachineVersion version = request.version;
  if (!keepsScriptsWhileRoom(version) || data.scripts.bytes() <= maxScriptPoolBytes) return;
  // A member's own requests do not carry its memory limit.
  if (part.size() == 0 || pubsub::isCensusCommand(part.command(0), version) ||
      parking::isOwnCommand(part.command(0), version)) {
    return;
  }
  const std::uint64_t limit = memoryLimitOf(data, part.header().limits);
  const std::uint64_t room =
      limit == 0 ? scriptRoomWithoutLimit : limit - std::min(limit, data.countedBytes(version));
  // The work is bounded, but frees more than the request can have loaded.
  const std::uint64_t most = maxScriptsPerPool + part.size() + (requestBytes / scriptOverheadBytes);
  request.sharedWork +=
      workPerEviction *
      data.scripts.shrink(ScriptCache::Pool::Loaded, std::max(room, maxScriptPoolBytes), most);
}

}  // namespace raft::redis
