#include "redis/eviction.h"

#include <algorithm>
#include <string>

namespace raft::redis {
namespace {

const ItemTree& candidatesIn(const Dataset& data, DatabaseIndex index) {
  return data.database(index).items(data.settings.memory.policy().isVolatile);
}

bool hasCandidates(const Dataset& data, DatabaseIndex index) {
  return data.settings.memory.lists(index) && candidatesIn(data, index).size() != 0;
}

// Draws in proportion to the number of candidates. Requires a candidate.
DatabaseIndex drawDatabase(const Dataset& data, Random& random) {
  DatabaseIndex drawn = 0;
  std::uint64_t seen = 0;
  for (DatabaseIndex index = 0; index < databaseCount; ++index) {
    if (!hasCandidates(data, index)) continue;
    const std::uint64_t count = candidatesIn(data, index).size();
    seen += count;
    if (random.below(seen) < count) drawn = index;
  }
  return drawn;
}

std::uint64_t listedBytes(const Dataset& data, bool withDeadline) {
  std::uint64_t bytes = 0;
  std::size_t index = 0;
  for (const Keyspace& keys : data.databasesInUse()) {
    if (!data.settings.memory.lists(index++)) continue;
    bytes += withDeadline ? keys.bytesWithDeadline() : keys.bytes();
  }
  return bytes;
}

}  // namespace

std::uint64_t memoryLimitOf(const Dataset& data, const Limits& limits) {
  if (limits.memoryBytes == exemptMemoryBytes) return exemptMemoryBytes;
  return data.settings.memory.limit.value_or(limits.memoryBytes);
}

std::uint64_t evictableBytes(const Dataset& data) {
  const MemorySettings& memory = data.settings.memory;
  return memory.evicts() ? listedBytes(data, memory.policy().isVolatile) : 0;
}

bool needsEviction(const Dataset& data, const Limits& limits) {
  if (!data.settings.memory.evicts()) return false;
  const std::uint64_t limit = memoryLimitOf(data, limits);
  return limit != 0 && data.countedBytes(firstEvictingVersion) > limit && evictableBytes(data) != 0;
}

std::uint64_t chargedBytes(const Dataset& data, const RequestState& request) {
  const bool isInCache = data.settings.memory.lists(request.database);
  const std::uint64_t bytes = data.countedBytes(request.version);
  return bytes - std::min(bytes, request.evictableBytes + (isInCache ? 0 : request.pinnedBytes));
}

void Evictor::admit() {
  request_.evictableBytes = request_.pinnedBytes = 0;
  std::uint64_t& limit = request_.limits.memoryBytes;
  limit = memoryLimitOf(data_, ownLimits_);
  bytesBefore_ = UINT64_MAX;
  if (!data_.settings.memory.evicts()) return;
  bytesBefore_ = data_.countedBytes(request_.version);
  if (discountsCache(request_.version)) return discountCache();
  if (needsEviction(data_, ownLimits_) && bytesBefore_ - evictableBytes(data_) <= limit) {
    limit = bytesBefore_;
  }
}

// Other databases can pass ever more keys to the cache, as by MOVE. So the discount for pinned keys
// ends at what the cache's own writes can reach, also under the member's limit before an override.
void Evictor::discountCache() {
  const std::uint64_t most = std::max(request_.limits.memoryBytes, ownLimits_.memoryBytes) +
                             ((memoryOverdraftFactor + 1) * ownLimits_.requestBytes);
  request_.evictableBytes = evictableBytes(data_);
  request_.pinnedBytes = std::min(most, listedBytes(data_, false) - request_.evictableBytes);
}

void Evictor::evict(std::uint64_t extraKeys) {
  for (std::uint64_t count = 0; needsEviction(data_, ownLimits_);) {
    const std::uint64_t bytes = data_.countedBytes(request_.version);
    const bool isExtra = bytes <= bytesBefore_;
    if (isExtra && extraKeys == 0) return;
    const std::uint64_t excess = bytes - memoryLimitOf(data_, ownLimits_);
    const bool mayWait = excess <= memoryOverdraftFactor * ownLimits_.requestBytes;
    if (mayWait && count >= maxEvictionsPerCommand) return;
    const std::uint64_t freed = freeNext();
    count += freed;
    if (isExtra) extraKeys -= std::min(extraKeys, freed);
    request_.work += freed * workPerEviction;
  }
}

// An expired key of any database goes before a live one.
std::uint64_t Evictor::freeNext() {
  for (Keyspace& keys : data_.databasesInUse()) {
    if (keys.nextDeadline() < keys.now()) return keys.expireFirst();
  }
  const Candidate victim = chooseVictim();
  Keyspace& keys = data_.open(victim.database);
  const std::string key(victim.item->key());
  keys.erase(key, Change::Cause::Store);
  keys.notify(EventClass::Evicted, "evicted", key);
  if (request_.observer != nullptr) request_.observer->onEvicted();
  return 1;
}

Evictor::Candidate Evictor::chooseVictim() {
  using Victim = EvictionPolicy::Victim;
  const Victim wanted = data_.settings.memory.policy().victim;
  if (evictsAcrossDatabases(request_.version)) {
    if (wanted == Victim::OldestWrite) return sampleOldest();
    if (wanted == Victim::NearestDeadline) return sampleNearestDeadline();
  }
  const DatabaseIndex database = drawDatabase(data_, request_.random);
  if (wanted == Victim::NearestDeadline) return {database, &candidatesIn(data_, database).at(0)};
  return wanted == Victim::OldestWrite ? sampleOldestIn(database) : drawFrom(database);
}

// Each database is sampled, so one that has only fresh keys loses none beside one with older keys.
// Among keys whose ages do not compare, each database loses in proportion to its candidates.
Evictor::Candidate Evictor::sampleOldest() {
  Candidate best;
  std::uint64_t seen = 0;
  for (DatabaseIndex index = 0; index < databaseCount; ++index) {
    if (!hasCandidates(data_, index)) continue;
    if (best.item != nullptr) request_.work += workPerEviction;
    const Candidate other = sampleOldestIn(index);
    if (other.item->revision() < firstSharedRevision) {
      const std::uint64_t count = candidatesIn(data_, index).size();
      seen += count;
      if (request_.random.below(seen) < count) best = other;
    } else if (best.item == nullptr || other.item->revision() < best.item->revision()) {
      best = other;
    }
  }
  return best;
}

Evictor::Candidate Evictor::sampleOldestIn(DatabaseIndex database) {
  Candidate best = drawFrom(database);
  for (int i = 1; i < evictionSamples; ++i) {
    const Candidate other = drawFrom(database);
    if (other.item->revision() < best.item->revision()) best = other;
  }
  return best;
}

// Each key is equally likely to be sampled. So a short-lived key, such as a rate limit's counter,
// usually lasts, even if it is alone in its database.
Evictor::Candidate Evictor::sampleNearestDeadline() {
  Candidate best = drawFrom(drawDatabase(data_, request_.random));
  for (int i = 1; i < evictionSamples; ++i) {
    const Candidate other = drawFrom(drawDatabase(data_, request_.random));
    if (other.item->deadline() < best.item->deadline()) best = other;
  }
  return best;
}

Evictor::Candidate Evictor::drawFrom(DatabaseIndex database) {
  const ItemTree& candidates = candidatesIn(data_, database);
  return {database, &candidates.at(request_.random.below(candidates.size()))};
}

}  // namespace raft::redis
