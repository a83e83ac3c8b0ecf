#include "redis/keyspace/dataset.h"

#include <algorithm>

namespace raft::redis {

Millis Dataset::nextDeadline() const {
  Millis next = never;
  for (const Keyspace& keys : databasesInUse()) next = std::min(next, keys.nextDeadline());
  return next;
}

std::uint64_t Dataset::keyCount() const {
  std::uint64_t count = 0;
  for (const Keyspace& keys : databasesInUse()) count += keys.size();
  return count;
}

std::uint64_t Dataset::digest() const {
  std::uint64_t digest = databases_[0].digest();
  for (const Keyspace& keys : databasesInUse().subspan(1)) digest = hashWith(digest, keys.digest());
  return digest ^ scripts.digest();
}

std::uint64_t Dataset::bytes() const {
  std::uint64_t bytes = scripts.bytes();
  for (const Keyspace& keys : databasesInUse()) bytes += keys.bytes();
  return bytes;
}

Dataset::Frozen Dataset::freeze() const {
  Frozen frozen = {.scripts = scripts};
  for (const Keyspace& keys : databasesInUse()) frozen.databases.push_back(keys.freeze());
  return frozen;
}

void Dataset::Frozen::save(SnapshotSink& sink) const {
  databases[0].save(sink);
  scripts.save(sink);
  for (const Keyspace::Frozen& keys : std::span(databases).subspan(1)) keys.save(sink);
}

bool Dataset::load(SnapshotSource& source) {
  if (!databases_[0].load(source) || !scripts.load(source)) return false;
  for (; source.left() > 0; ++inUse_) {
    if (inUse_ == databaseCount) return false;
    if (!databases_[inUse_].load(source) || databases_[inUse_].now() != now()) return false;
  }
  return true;
}

}  // namespace raft::redis
