// Finds files that are deleted or damaged under a running member, while its memory has the data.
//
// A sync fails only if its own file is gone, so only a look at the folder shows every loss. Each
// look also scrubs: it reads the member file, a block of the snapshot and as much of the log from
// the disk itself. The member writes again what is missing or damaged.
#pragma once
#include <cstdint>
#include <functional>
#include <utility>

#include "node/alarms.h"
#include "node/settings.h"
#include "node/storage/log_queue.h"
#include "node/storage/snapshot_scrub.h"
#include "wal/log_scrub.h"

namespace raft::node {

class FileWatch {
 public:
  // The member's memory can replace these files.
  struct Callbacks {
    std::function<void(Index, const wal::Error&)> snapshotUnreadable;
    std::function<void()> memberFileDamaged;
    std::function<void()> filesDeleted;  // the member file, and so perhaps all
    std::function<void(std::uint64_t segment)> retiredDamaged;
    std::function<void(Index)> oldSnapshotDamaged;
  };

  FileWatch(Host& host, const Settings& settings, wal::Folder& folder, LogQueue& log,
            Alarms& alarms, Callbacks callbacks)
      : host_(host),
        settings_(settings),
        folder_(folder),
        log_(log),
        alarms_(alarms),
        callbacks_(std::move(callbacks)) {}

  // `identity` is this member's. `saved` is its last snapshot, which the log may not name yet.
  void tick(std::uint64_t identity, Index saved);
  // Whether a start would miss a segment, which the member may not write again.
  bool isLogLost() const { return isLogLost_; }

 private:
  void setAlarm(std::string sentence);
  void judgeLog(const wal::Result<>& checked, std::optional<std::uint64_t> lastOwn);
  void onFlaw(const wal::RetiredScrub::Flaw& flaw);
  void onFlaw(const OldSnapshotScrub::Flaw& flaw);
  bool reportIfDamaged(const wal::Result<>& scrubbed);

  Host& host_;
  const Settings& settings_;
  wal::Folder& folder_;
  LogQueue& log_;
  Alarms& alarms_;
  Callbacks callbacks_;
  wal::LogScrub logScrub_ = {};  // only the worker touches these three
  wal::RetiredScrub retiredScrub_ = {};
  OldSnapshotScrub snapshotScrub_ = {};
  Time lookAt_ = {};  // Time::max() while it looks
  std::uint64_t looks_ = 0;
  bool hasLogFailed_ = false;
  std::string found_ = {};  // by the last look, for the alarm
  bool isSuspect_ = false;
  bool isLogLost_ = false;
};

}  // namespace raft::node
