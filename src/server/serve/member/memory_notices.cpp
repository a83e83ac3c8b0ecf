#include "serve/member/memory_notices.h"

#include <utility>

#include "node/words.h"
#include "redis/eviction.h"
#include "serve/limits.h"
#include "serve/member/memory_bound.h"

namespace raft::serve {

void MemoryNotices::update(const redis::Dataset& data, MachineVersion version) {
  if (override_ != data.settings.memory.limit) {
    override_ = data.settings.memory.limit;
    logOverride();
  }
  const std::uint64_t limit = redis::memoryLimitOf(data, settings_.limits);
  const std::uint64_t kept = data.countedBytes(version) - redis::evictableBytes(data);
  const std::uint64_t percent = limit == 0 ? 0 : 100 * kept / limit;
  if (percent < memoryRelievedPercent) isNearlyFull_ = false;
  if (percent < memoryNearlyFullPercent || std::exchange(isNearlyFull_, true)) return;
  host_.log({"other", "memoryNearlyFull",
             node::words("Data that is never evicted takes ", percent, " % of the limit of ", limit,
                         " bytes. At the limit, writes fail and job queues can lose jobs. Delete "
                         "keys, or raise it with CONFIG SET maxmemory.")});
}

void MemoryNotices::logOverride() const {
  const std::string flag = node::words("--max-memory of ", settings_.limits.memoryBytes, " bytes");
  if (!override_) {
    return host_.log({"other", "memoryLimitChanged", "This member's " + flag + " applies again."});
  }
  host_.log(
      {"other", "memoryLimitChanged",
       node::words("The cluster's maxmemory of ", *override_, " bytes overrides this member's ",
                   flag, ". To undo that: CONFIG SET maxmemory default.")});
  ServerSettings overridden = settings_;
  overridden.limits.memoryBytes = *override_;
  if (const auto low = checkCgroupMemory(overridden)) host_.log({"other", "cgroupMemoryLow", *low});
}

}  // namespace raft::serve
