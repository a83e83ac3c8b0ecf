#include "redis/eviction.h"

#include <string>

namespace raft::redis {
namespace {

// Revisions order the writes of one database only. So each database loses keys in proportion to
// its candidates, which gives the keys of all about the same lifetime. Requires a candidate.
DatabaseIndex drawDatabase(const Dataset& data, Random& random) {
  const MemorySettings& memory = data.settings.memory;
  DatabaseIndex drawn = 0;
  std::uint64_t seen = 0;
  for (DatabaseIndex index = 0; index < databaseCount; ++index) {
    const std::uint64_t count = data.database(index).items(memory.policy().isVolatile).size();
    if (!memory.lists(index) || count == 0) continue;
    seen += count;
    if (random.below(seen) < count) drawn = index;
  }
  return drawn;
}

}  // namespace

std::uint64_t memoryLimitOf(const Dataset& data, const Limits& limits) {
  if (limits.memoryBytes == exemptMemoryBytes) return exemptMemoryBytes;
  return data.settings.memory.limit.value_or(limits.memoryBytes);
}

std::uint64_t evictableBytes(const Dataset& data) {
  const MemorySettings& memory = data.settings.memory;
  if (!memory.evicts()) return 0;
  std::uint64_t bytes = 0;
  for (DatabaseIndex index = 0; index < databaseCount; ++index) {
    const Keyspace& keys = data.database(index);
    if (!memory.lists(index)) continue;
    bytes += memory.policy().isVolatile ? keys.bytesWithDeadline() : keys.bytes();
  }
  return bytes;
}

bool needsEviction(const Dataset& data, const Limits& limits) {
  if (!data.settings.memory.evicts()) return false;
  const std::uint64_t limit = memoryLimitOf(data, limits);
  return limit != 0 && data.countedBytes(firstEvictingVersion) > limit && evictableBytes(data) != 0;
}

void Evictor::admit() {
  std::uint64_t& limit = request_.limits.memoryBytes;
  limit = memoryLimitOf(data_, ownLimits_);
  bytesBefore_ = UINT64_MAX;
  if (!data_.settings.memory.evicts()) return;
  bytesBefore_ = data_.countedBytes(request_.version);
  if (needsEviction(data_, ownLimits_) && bytesBefore_ - evictableBytes(data_) <= limit) {
    limit = bytesBefore_;
  }
}

void Evictor::evict(std::uint64_t extraKeys) {
  for (std::uint64_t count = 0; needsEviction(data_, ownLimits_); ++count) {
    const std::uint64_t bytes = data_.countedBytes(request_.version);
    if (bytes <= bytesBefore_ && extraKeys-- == 0) return;
    const std::uint64_t excess = bytes - memoryLimitOf(data_, ownLimits_);
    const bool mayWait = excess <= memoryOverdraftFactor * ownLimits_.requestBytes;
    if (mayWait && count >= maxEvictionsPerCommand) return;
    freeOneKey();
    request_.work += workPerEviction;
  }
}

// An expired key of any database goes before a live one.
void Evictor::freeOneKey() {
  for (Keyspace& keys : data_.databasesInUse()) {
    if (keys.nextDeadline() < keys.now()) return keys.expireFirst();
  }
  Keyspace& keys = data_.open(drawDatabase(data_, request_.random));
  const std::string key(chooseVictim(keys.items(data_.settings.memory.policy().isVolatile)).key());
  keys.erase(key);
  keys.notify(EventClass::Evicted, "evicted", key);
  if (request_.observer != nullptr) request_.observer->onEvicted();
}

const Item& Evictor::chooseVictim(const ItemTree& candidates) {
  using Victim = EvictionPolicy::Victim;
  const Victim wanted = data_.settings.memory.policy().victim;
  if (wanted == Victim::NearestDeadline) return candidates.at(0);
  const auto draw = [&] { return &candidates.at(request_.random.below(candidates.size())); };
  const Item* victim = draw();
  for (int i = 1; wanted == Victim::OldestWrite && i < evictionSamples; ++i) {
    if (const Item* other = draw(); other->revision() < victim->revision()) victim = other;
  }
  return *victim;
}

}  // namespace raft::redis
