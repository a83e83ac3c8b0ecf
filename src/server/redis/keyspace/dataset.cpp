#include "redis/keyspace/dataset.h"

#include <algorithm>
#include <string>
#include <utility>

#include "raft/little_endian.h"
#include "redis/versions.h"

namespace raft::redis {
namespace {

// Returns no bytes for the defaults, which are all that versions 1 to 3 have.
std::string encodeMemorySettings(const MemorySettings& memory) {
  std::string bytes;
  if (memory == MemorySettings()) return bytes;
  appendLittleEndian<8>(bytes, memory.limit ? *memory.limit + 1 : 0);
  appendLittleEndian<1>(bytes, memory.policyIndex);
  appendLittleEndian<2>(bytes, memory.databases);
  return bytes;
}

bool loadMemorySettings(SnapshotSource& source, MemorySettings& memory) {
  const std::string_view bytes = source.read(8 + 1 + 2);
  if (bytes.size() != 8 + 1 + 2) return false;
  if (const std::uint64_t limit = loadLittleEndian<8>(bytes); limit != 0) memory.limit = limit - 1;
  memory.policyIndex = static_cast<std::uint8_t>(bytes[8]);
  memory.databases = static_cast<std::uint16_t>(loadLittleEndian<2>(bytes.substr(9)));
  return memory != MemorySettings() && memory.limit.value_or(0) <= maxMemoryBytes &&
         memory.policyIndex < evictionPolicies.size();
}

}  // namespace

// A cluster begins under version 1, and may take writes until its members agree on a later one. An
// import has low revisions, too. Each write under version 5 or 6 has a shared one.
bool Dataset::isNew(MachineVersion version) const {
  const auto isWritten = [](const Keyspace& it) { return it.revision() >= firstSharedRevision; };
  return redeliversByDefault(version) && std::ranges::none_of(databasesInUse(), isWritten);
}

void Dataset::setDefaults(MachineVersion version) {
  if (!isNew(version)) return;
  settings.redelivery = true;
  databases_[0].skipToRevision(firstSharedRevision);
}

Dataset::Undo Dataset::beginUndo(bool patchesStrings) {
  for (Keyspace& keys : databasesInUse()) keys.beginUndoLog(patchesStrings);
  return {inUse_, scripts, settings, parked, users};
}

void Dataset::undo(const Undo& before) {
  while (inUse_ > before.inUse) databases_[--inUse_] = {};
  for (Keyspace& keys : databasesInUse()) keys.undo();
  scripts = before.scripts;
  settings = before.settings;
  parked = before.parked;
  users = before.users;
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
  if (settings.memory != MemorySettings())
    digest = xxh3(encodeMemorySettings(settings.memory), digest);
  return digest ^ scripts.digest() ^ parked.digest() ^ users.digest() ^ subscribers.digest();
}

std::uint64_t Dataset::bytes() const {
  std::uint64_t bytes = scripts.bytes() + parked.bytes();
  for (const Keyspace& keys : databasesInUse()) bytes += keys.bytes();
  return bytes;
}

std::uint64_t Dataset::countedBytes(MachineVersion version) const {
  return bytes() - (budgetsScripts(version) ? scripts.bytes() : 0);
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
  Frozen frozen = {.scripts = scripts,
                   .settings = settings,
                   .parked = parked,
                   .users = users,
                   .subscribers = subscribers};
  for (const Keyspace& keys : databasesInUse()) frozen.databases.push_back(keys.freeze());
  return frozen;
}

void Dataset::Frozen::saveExtras(SnapshotSink& sink) const {
  const std::string memory = encodeMemorySettings(settings.memory);
  std::string head;
  appendLittleEndian<1>(head, (settings.redelivery ? 1U : 0U) | (memory.empty() ? 0U : 2U) |
                                  (users.isUnused() ? 0U : 4U) | (subscribers.empty() ? 0U : 8U));
  appendLittleEndian<4>(head, settings.keyspaceEvents);
  sink.write(head + memory);
  if (!users.isUnused()) users.save(sink);
  if (!subscribers.empty()) subscribers.save(sink);
  parked.save(sink);
}

void Dataset::Frozen::save(SnapshotSink& sink) const {
  if (hasExtras()) saveExtras(sink);
  databases[0].save(sink);
  scripts.save(sink);
  for (const Keyspace::Frozen& keys : std::span(databases).subspan(1)) keys.save(sink);
}

bool Dataset::loadExtras(SnapshotSource& source) {
  const std::string_view head = source.read(1 + 4);
  if (head.size() != 1 + 4 || (head[0] & ~15) != 0) return false;
  const bool hasUsers = (head[0] & 4) != 0;
  const bool hasSubscribers = (head[0] & 8) != 0;
  settings = {(head[0] & 1) != 0, static_cast<std::uint32_t>(loadLittleEndian<4>(head.substr(1)))};
  if ((head[0] & 2) != 0 && !loadMemorySettings(source, settings.memory)) return false;
  if (hasUsers && !users.load(source)) return false;
  if (hasSubscribers && !subscribers.load(source)) return false;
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
