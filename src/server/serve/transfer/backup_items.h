// The keys of a backup, one at a time, as a cluster would have them after a restore. All failures
// are thrown (failure.h).
#pragma once
#include <bitset>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "redis/keyspace/dataset.h"
#include "wal/backup_file.h"

namespace raft::serve::transfer {

class BackupItems {
 public:
  using Databases = std::bitset<redis::databaseCount>;
  using Visitor = std::function<void(redis::DatabaseIndex, redis::ItemPointer)>;
  // What a visit has met besides the keys.
  struct Tally {
    std::uint64_t expired = 0;              // keys, since the backup
    std::uint64_t undonePops = 0;           // parked ones, whose elements are in their keys again
    std::vector<std::string> retyped = {};  // describes each key that cannot take its pop back
  };

  // Verifies the file.
  explicit BackupItems(wal::BackupFile file);

  const wal::BackupHeader& header() const { return file_.header; }
  // The cluster's time in the backup.
  redis::Millis time() const { return time_; }
  const redis::acl::Users& users() const { return users_; }

  // Leaves out the keys and fields that have expired by `now`, which is not before time(). Equal
  // arguments give equal items in the same order.
  Tally visit(Databases databases, redis::Millis now, const Visitor& visitor) const;

 private:
  void load(const std::function<bool(SnapshotSource&)>& read) const;

  wal::BackupFile file_;
  redis::Millis time_ = 0;
  redis::acl::Users users_ = {};
};

}  // namespace raft::serve::transfer
