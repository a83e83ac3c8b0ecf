#include "redis/keyspace/dataset.h"

#include <algorithm>
#include <string>
#include <utility>

#include "raft/little_endian.h"

namespace raft::redis {

Dataset::Undo Dataset::beginUndo() {
  for (Keyspace& keys : databasesInUse()) keys.beginUndoLog();
  return {inUse_, scripts, settings, parked};
}

void Dataset::undo(const Undo& before) {
  while (inUse_ > before.inUse) databases_[--inUse_] = {};
  for (Keyspace& keys : databasesInUse()) keys.undo();
  scripts = before.scripts;
  settings = before.settings;
  parked = before.parked;
  updateEventSources();
}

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
  if (settings != ClusterSettings()) {
    digest = hashWith(hashWith(digest, settings.redelivery ? 1 : 0), settings.keyspaceEvents);
  }
  return digest ^ scripts.digest() ^ parked.digest();
}

std::uint64_t Dataset::bytes() const {
  std::uint64_t bytes = scripts.bytes() + parked.bytes();
  for (const Keyspace& keys : databasesInUse()) bytes += keys.bytes();
  return bytes;
}

void Dataset::settleMemory() {
  std::uint64_t debt = 0;
  for (Keyspace& keys : databasesInUse()) debt += keys.takeDebt();
  freeGarbage(debt);
  peakBytes_ = std::max(peakBytes_, bytes());
}

std::uint64_t Dataset::freeGarbage(std::uint64_t bytes) const {
  for (const Keyspace& keys : databasesInUse()) bytes = keys.freeGarbage(bytes);
  return bytes;
}

std::uint64_t Dataset::takePeakBytes() const {
  return std::max(std::exchange(peakBytes_, 0), bytes());
}

Dataset::Frozen Dataset::freeze() const {
  Frozen frozen = {.scripts = scripts, .settings = settings, .parked = parked};
  for (const Keyspace& keys : databasesInUse()) frozen.databases.push_back(keys.freeze());
  return frozen;
}

void Dataset::Frozen::save(SnapshotSink& sink) const {
  if (hasExtras()) {
    std::string head(1, settings.redelivery ? 1 : 0);
    appendLittleEndian<4>(head, settings.keyspaceEvents);
    sink.write(head);
    parked.save(sink);
  }
  databases[0].save(sink);
  scripts.save(sink);
  for (const Keyspace::Frozen& keys : std::span(databases).subspan(1)) keys.save(sink);
}

bool Dataset::loadExtras(SnapshotSource& source) {
  const std::string_view head = source.read(1 + 4);
  if (head.size() != 1 + 4 || (head[0] != 0 && head[0] != 1)) return false;
  settings = {head[0] == 1, static_cast<std::uint32_t>(loadLittleEndian<4>(head.substr(1)))};
  updateEventSources();
  return parked.load(source) && freeze().hasExtras();
}

bool Dataset::load(SnapshotSource& source, bool hasExtras) {
  if (hasExtras && !loadExtras(source)) return false;
  if (!databases_[0].load(source) || !scripts.load(source)) return false;
  for (; source.left() > 0; ++inUse_) {
    if (inUse_ == databaseCount) return false;
    if (!databases_[inUse_].load(source) || databases_[inUse_].now() != now()) return false;
  }
  peakBytes_ = bytes();
  return true;
}

}  // namespace raft::redis
