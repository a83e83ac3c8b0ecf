// Finds files that are deleted or damaged under a running member, while its memory has the data.
//
// A write to a deleted file succeeds, so only a look at the folder shows the loss. Each look also
// reads one block of the snapshot.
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
  using SnapshotUnreadable = std::function<void(Index, const wal::Error&)>;

  FileWatch(Host& host, const Settings& settings, wal::Folder& folder, const LogQueue& log,
            Alarms& alarms, SnapshotUnreadable unreadable)
      : host_(host),
        settings_(settings),
        folder_(folder),
        log_(log),
        alarms_(alarms),
        unreadable_(std::move(unreadable)) {}

  // `identity` is this member's.
  void tick(std::uint64_t identity);

 private:
  void judgeLog(wal::Result<std::uint64_t> last);

  Host& host_;
  const Settings& settings_;
  wal::Folder& folder_;
  const LogQueue& log_;
  Alarms& alarms_;
  SnapshotUnreadable unreadable_;
  Time lookAt_ = {};  // Time::max() while it looks
  std::uint64_t looks_ = 0;
  std::uint64_t lastSegment_ = 0;
  bool isSuspect_ = false;
};

}  // namespace raft::node
