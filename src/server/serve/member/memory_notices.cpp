#include "serve/member/memory_notices.h"

#include <format>
#include <utility>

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
  host_.log(
      {"other", "memoryNearlyFull",
       std::format(
           "Data that is never evicted takes {} % of the limit of {} bytes. At the limit, writes "
           "fail and job queues can lose jobs. Delete keys, or raise it with CONFIG SET maxmemory.",
           percent, limit)});
}

void MemoryNotices::logOverride() const {
  const std::string flag = std::format("--max-memory of {} bytes", settings_.limits.memoryBytes);
  if (!override_) {
    return host_.log({"other", "memoryLimitChanged", "This member's " + flag + " applies again."});
  }
  host_.log({"other", "memoryLimitChanged",
             std::format("The cluster's maxmemory of {} bytes overrides this member's {}. To undo "
                         "that: CONFIG SET maxmemory default.",
                         *override_, flag)});
  ServerSettings overridden = settings_;
  overridden.limits.memoryBytes = *override_;
  if (const auto low = checkCgroupMemory(overridden)) host_.log({"other", "cgroupMemoryLow", *low});
}

}  // namespace raft::serve
