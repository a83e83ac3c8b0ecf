// Decides, from the log, the transfers, the history and the free space, when the log is compacted,
// which files stay, and how a damaged one is replaced.
#pragma once
#include <functional>

#include "node/state/snapshot_transfer.h"
#include "node/storage/compactor.h"
#include "node/storage/disk_space.h"
#include "node/storage/file_watch.h"
#include "node/storage/log_window.h"
#include "node/storage/parts.h"
#include "node/storage/retention.h"
#include "node/storage/stall_watch.h"
#include "node/storage/sweeper.h"

namespace raft::node {

class Storage {
 public:
  struct Callbacks {
    std::function<void(const Envelope&)> send;       // as a message of the server
    std::function<void(const Envelope&)> sendWhole;  // it has no evicted entry
    std::function<void(Index)> willLoad;             // that snapshot
    std::function<void(Index)> handOver;             // to a member that has that entry
    std::function<void()> memberFileDamaged;
  };

  // The log and the snapshots are written through those two views of the folder.
  Storage(const NodeParts& parts, wal::ReservedFolder& logFolder, wal::Folder& snapshotFolder,
          Callbacks callbacks);

  // Call it after each step of the server.
  void onStep() { compactor_.lendTail(); }
  // Looks at the files and the disk. It may close the node.
  void watchDisk();
  // The times are those of Retention::tick().
  void compact(Duration now, Duration entriesTime);
  // In a clean stop. Returns true once the folder has only what the next start should find.
  bool finishSaving();
  void onSaveFailed(const wal::Error& error);

  // Whether the server must not get this offer before its file is here.
  bool mustFetch(const InstallSnapshot::Request& install) const;
  // Returns false if it refuses.
  bool serveBlock(LinkId link, const BlockRequest& request, bool hasDiverged);
  // A follower cannot read that entry. Requires a leader.
  void onSnapshotRequest(ServerId from, Index index);

  // Whether the state machine still needs an unreadable entry.
  bool lacksEntry() const;
  bool hasLostFiles() const { return lacksEntry() || files_.isLogLost(); }
  bool isLogStalled() const { return stalls_.isLogStalled(); }
  // As Node::budgetInUse().
  const char* budgetInUse() const;

  // These also exchange packets with the peers.
  SnapshotTransfers transfers;
  LogWindow window;
  DiskSpace space;

 private:
  // storage.cpp
  SnapshotTransfers::Callbacks transferCallbacks();
  FileWatch::Callbacks fileCallbacks();
  void forgetTransfersOf(Index index);
  void closeIfCorrupt();
  void onSnapshotUnreadable(Index index, const wal::Error& error);
  void onRetiredDamaged(std::uint64_t segment);
  ServerSet awaitedFollowers() const;
  void placeBacklog();
  bool hasFilesToStart() const;
  bool isSavedUseless() const;
  bool mayCompact() const;
  void compactToSaved();
  std::uint64_t firstSegmentFor(Index entry) const;
  std::vector<Index> uselessSnapshots() const;
  void removeOldFiles(Index neededEntry);
  bool isRemoving() const { return oldSegments_.isBusy() || oldSnapshots_.isBusy(); }

  // log_repair.cpp
  void watchUnreadable();
  bool askForSnapshot(Index entry);
  bool wantsSnapshot(Index index) const { return lacksEntry() && index > applier_.lastAdded(); }
  void onFetched(const Envelope& install);

  const NodeParts& node_;
  Host& host_ = node_.host;
  const Settings& settings_ = node_.settings;
  Server& server_ = node_.server;
  Links& links_ = node_.links;
  Applier& applier_ = node_.applier;
  LogQueue& log_ = node_.log;
  Alarms& alarms_ = node_.alarms;
  Callbacks callbacks_;
  Compactor compactor_{host_, settings_, server_};
  Retention retention_{host_, node_.folder, log_, node_.roster.self.identity};
  StallWatch stalls_{host_, settings_, node_.folder, log_, alarms_};
  FileWatch files_{host_, settings_, node_.folder, log_, alarms_, fileCallbacks()};
  Sweeper oldSegments_{host_, node_.folder, settings_, Worker::Transfer};
  Sweeper oldSnapshots_{
      host_, node_.folder, settings_, Worker::Machine, [this](const wal::Error& error) {
        reportDiskFailure(host_, event::DiskFailed::Operation::RemoveSnapshot, error);
      }};
  bool lacksRoomForBacklog_ = false;
  std::int64_t ticksWithoutHelp_ = 0;  // for an unreadable entry
};

}  // namespace raft::node
