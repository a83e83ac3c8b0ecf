// One import: it reads a running server, sorts its keys on disk, and writes a backup. All failures
// are thrown (failure.h), and leave the folder as it was.
#pragma once
#include <cstdint>
#include <functional>
#include <string>

#include "redis/keyspace/dataset.h"
#include "runtime/backup_path.h"
#include "serve/transfer/backup_items.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/server_clock.h"
#include "serve/transfer/sorted_items.h"
#include "serve/transfer/source_watch.h"

namespace raft::serve::transfer {

class ImportJob {
 public:
  struct Options {
    std::string path = {};  // for messages
    bool replacesBackup = false;
    bool copiesUsers = true;
  };

  // The references must outlive it.
  ImportJob(Remote& remote, const runtime::BackupPath& place, Options options, const Clocks& clocks,
            Progress& progress);

  Outcome run();

 private:
  void readSettings(const SourceState& source);
  void readSnapshot(const BackupItems& snapshot);
  void readKeys(const RemoteInfo& info);
  void readOne(redis::DatabaseIndex number, const RemoteInfo::Database& database);
  void add(redis::DatabaseIndex number, redis::ItemPointer item);
  void leaveOut(const std::string& what, std::string_view reason, std::uint64_t keys);
  void noteHiddenKeys(const RemoteInfo& info);
  void requireStillSource(const SourceState& before);
  void checkCopy();

  wal::BackupHeader save();
  void saveStore(SnapshotSink& sink, const std::function<void(std::uint64_t)>& saveItems) const;
  std::string describeNeeds() const;
  // Such as "2 keys and 1 user". It is empty if the backup lacks nothing.
  std::string describeGaps() const;

  Remote& remote_;
  const runtime::BackupPath& place_;
  const Options options_;
  Progress& progress_;
  ServerClock clock_;
  redis::Keyspace::Frozen head_;  // every database begins with it
  SortedItems items_;
  SortedItems::Totals totals_ = {};
  redis::Dataset::Frozen extras_ = {};  // has only the users and the settings
  std::uint32_t version_ = 1;  // the lowest of the store that has the data (redis/versions.h)
  std::uint64_t largestPart_ = 0;
  std::uint64_t keysLeftOut_ = 0;
  std::string usersLeftOut_ = {};
  std::uint64_t named_ = 0;
};

}  // namespace raft::serve::transfer
