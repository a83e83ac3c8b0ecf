// The replicated state of the store: Redis's numbered databases, the scripts, the cluster's
// settings, the parked pops, the users, and the counts of subscribers.
#pragma once
#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "redis/acl/users.h"
#include "redis/keyspace/cluster_settings.h"
#include "redis/keyspace/keyspace.h"
#include "redis/keyspace/parked_pops.h"
#include "redis/keyspace/script_cache.h"
#include "redis/pubsub/subscriber_counts.h"

namespace raft::redis {

// Below databaseCount.
using DatabaseIndex = std::uint8_t;

// Revisions from this one on compare across databases. Lower ones come from an import, or from a
// version before 5, where each database counted for itself. This is stored data.
constexpr std::uint64_t firstSharedRevision = std::uint64_t{1} << 48;

class Dataset {
 public:
  const Keyspace& database(DatabaseIndex index) const { return databases_[index]; }
  // Returns a database for a change. It is in use from then on, as are those before it.
  Keyspace& open(DatabaseIndex index) {
    while (index >= inUse_) {
      Keyspace& keys = databases_[inUse_++];
      keys.advance(now(), databases_[0].salt() + index);
      keys.setRevisionFloor(databases_[0].revisionFloor());
    }
    return databases_[index];
  }
  // The others are empty. Under version 1 of the store, only database 0 is in use.
  std::span<const Keyspace> databasesInUse() const { return {databases_.data(), inUse_}; }
  std::span<Keyspace> databasesInUse() { return {databases_.data(), inUse_}; }

  void setObserver(const Observer* observer) {
    for (Keyspace& keys : databases_) keys.setObserver(observer);
  }

  // Call it before each request. A new cluster gets redelivery, and any other keeps its setting.
  void setDefaults(MachineVersion version);
  // The setting, as the next request will find it.
  bool redelivers(MachineVersion version) const { return settings.redelivery || isNew(version); }

  // Call it when `settings.keyspaceEvents` has changed.
  void updateEventSources() {
    for (DatabaseIndex index = 0; index < databaseCount; ++index) {
      databases_[index].setEventSource({settings.keyspaceEvents, index});
    }
  }

  // What undo() needs besides the logs of the databases.
  struct Undo {
    DatabaseIndex inUse = 0;
    ScriptCache scripts = {};
    ClusterSettings settings = {};
    ParkedPops parked = {};
    acl::Users users = {};
  };
  // Begins the undo log of each database in use, as Keyspace::beginUndoLog().
  Undo beginUndo(bool patchesStrings);
  // Takes back all changes since then. The caller then ends the logs, and sets the observer again.
  void undo(const Undo& before);

  Millis now() const { return databases_[0].now(); }
  // These three are as those of a Keyspace, over all databases.
  Millis nextDeadline() const;
  std::uint64_t keyCount() const;
  std::uint64_t digest() const;
  // The memory usage, and the part of it that counts against Limits::memoryBytes.
  std::uint64_t bytes() const;
  std::uint64_t countedBytes(MachineVersion version) const;

  // Call it after each request, so that the writes to one database free the garbage of the others.
  void settleMemory();
  // As that of a Keyspace, over all databases.
  std::uint64_t freeGarbage(std::uint64_t bytes) const;
  // The most bytes() since the last call. Like the garbage, it is not replicated.
  std::uint64_t takePeakBytes() const;

  // A point-in-time copy, which another thread may save. The stored format is database 0, the
  // scripts, and then the other databases in use, to the end. With extras, these come first:
  // a byte with 1 for `redelivery`, 2 for memory settings, 4 for users and 8 for subscribers,
  // `keyspaceEvents` in four bytes, any of those three, and the parked pops. The memory settings
  // are the limit plus 1, or 0, in eight bytes, the policy in one, and the databases in two.
  // Numbers are little-endian.
  struct Frozen {
    bool hasExtras() const {
      return settings != ClusterSettings() || parked.size() != 0 || !users.isUnused() ||
             !subscribers.empty();
    }
    void save(SnapshotSink& sink) const;
    // Writes only what comes before database 0. Requires hasExtras().
    void saveExtras(SnapshotSink& sink) const;

    std::vector<Keyspace::Frozen> databases = {};
    ScriptCache scripts = {};
    ClusterSettings settings = {};
    ParkedPops parked = {};
    acl::Users users = {};
    pubsub::SubscriberCounts subscribers = {};
  };
  Frozen freeze() const;
  // Reads what save() wrote. Requires a new dataset. Returns false if the bytes are invalid.
  bool load(SnapshotSource& source, bool hasExtras = false);
  // Reads only the extras, with which those bytes begin.
  bool loadExtras(SnapshotSource& source);

  ScriptCache scripts = {};
  ClusterSettings settings = {};
  ParkedPops parked = {};
  acl::Users users = {};
  pubsub::SubscriberCounts subscribers = {};  // no script or transaction changes them

 private:
  bool isNew(MachineVersion version) const;

  std::array<Keyspace, databaseCount> databases_ = {};
  DatabaseIndex inUse_ = 1;
  mutable std::uint64_t peakBytes_ = 0;
};

}  // namespace raft::redis
