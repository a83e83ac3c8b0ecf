// One export: it asks the target, writes the keys of a backup, and reads them back. After a failure
// it removes them.
#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "serve/transfer/backup_items.h"
#include "serve/transfer/database_choice.h"
#include "serve/transfer/failure.h"
#include "serve/transfer/item_writer.h"
#include "serve/transfer/pipeline.h"
#include "serve/transfer/room.h"
#include "serve/transfer/server_clock.h"

namespace raft::serve::transfer {

class ExportJob {
 public:
  // The arguments must outlive it. Throws a Failure.
  ExportJob(const BackupItems& backup, const DatabaseChoice& choice, Remote& remote,
            const Clocks& clocks, Progress& progress);

  // Throws a Failure, after which the caller must call undo().
  Outcome run();
  // Removes what run() has written. Returns a sentence that says what is left.
  std::string undo();

 private:
  using Counts = std::map<redis::DatabaseIndex, std::uint64_t>;  // by the target's database

  // Visits the items with the target's numbers and times.
  BackupItems::Tally visit(const BackupItems::Visitor& visitor) const;
  ItemWriter::Options writerOptions() const;
  std::uint64_t countKeys(redis::DatabaseIndex database);

  void requireEmptyTarget();
  void requireLogin() const;
  void plan();
  void planCommands(redis::DatabaseIndex database, const redis::Item& item);
  void requireLiveKeys();
  void noteClocks();
  void write();
  void check();
  void checkCounts(const RemoteInfo& beforeCheck);
  std::string summary() const;

  std::uint64_t removeWritten();
  std::uint64_t countLeftovers();
  std::string describeLeftovers(const std::string& problem) const;

  const BackupItems& backup_;
  const DatabaseChoice& choice_;
  Remote& remote_;
  Progress& progress_;
  ServerClock clock_;
  const RemoteInfo info_;
  const CommandLimits limits_;
  const std::string scratchKey_;
  Pipeline pipeline_;
  Room room_;
  const redis::Millis present_;  // the start of the export, in the backup's time

  BackupItems::Tally tally_ = {};
  Counts planned_ = {};
  std::uint64_t keys_ = 0;
  std::uint64_t stagedBytes_ = 0;  // of the largest command that goes through a scratch key
  bool hasDeadlines_ = false;
  bool hasFieldDeadlines_ = false;

  std::uint64_t begunKeys_ = 0;
  std::set<redis::DatabaseIndex> begunDatabases_ = {};
  Words createdUsers_ = {};
  bool hasForeignWrites_ = false;  // a deletion by name could take another client's data
};

}  // namespace raft::serve::transfer
