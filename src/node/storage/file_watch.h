// Finds files that are deleted or damaged under a running member, while its memory has the data.
//
// A write to a deleted or replaced file succeeds, so only a look at the folder shows the loss. Each
// look also reads the member file, and one block of the snapshot.
#pragma once
#include <cstdint>
#include <functional>
#include <utility>

#include "node/alarms.h"
#include "node/settings.h"
#include "node/storage/log_queue.h"

namespace raft::node {

class FileWatch {
 public:
  // The member's memory can replace these two files.
  struct Callbacks {
    std::function<void(Index, const wal::Error&)> snapshotUnreadable;
    std::function<void()> memberFileDamaged;
  };

  FileWatch(Host& host, const Settings& settings, wal::Folder& folder, const LogQueue& log,
            Alarms& alarms, Callbacks callbacks)
      : host_(host),
        settings_(settings),
        folder_(folder),
        log_(log),
        alarms_(alarms),
        callbacks_(std::move(callbacks)) {}

  // `identity` is this member's.
  void tick(std::uint64_t identity);

 private:
  void judgeLog(const wal::Result<>& checked);
  void replaceMemberFile(const wal::Error& damage);

  Host& host_;
  const Settings& settings_;
  wal::Folder& folder_;
  const LogQueue& log_;
  Alarms& alarms_;
  Callbacks callbacks_;
  Time lookAt_ = {};  // Time::max() while it looks
  std::uint64_t looks_ = 0;
  bool isSuspect_ = false;
};

}  // namespace raft::node
