// Applies committed entries, saves snapshots and loads them.
//
// A worker has exclusive use of the machine while it loads or syncs it, or saves one without
// freeze(). Entries and reads then wait, but the member still votes, stores entries and answers its
// leader.
//
// A small snapshot of a class in memory replaces the log only after a second object has loaded it.
//
// The snapshot of a class on disk is a bare header. A whole one is saved only when a
// follower asks for it, and soon gives way to a bare header again. After a failed sync, the store
// is saved whole and loaded, so that all of it is written again. Until then, it is not synced.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "machine/replicated.h"
#include "node/host.h"
#include "node/result.h"
#include "node/settings.h"
#include "node/state/reply_file.h"
#include "node/state/resume.h"
#include "wal/folder.h"

namespace raft::node {

class Applier {
 public:
  struct Callbacks {
    std::function<void(Index, const machine::ReplicatedState::Applied&, std::vector<std::string>&)>
        applied;  // with the replies
    std::function<void()> loaded;
    std::function<void(const Error&)> failed;  // the member must stop
    std::function<void(const wal::Error&)> saveFailed;
  };

  // `state` was resumed from the snapshot up to that index.
  Applier(Host& host, wal::Folder& folder, const Settings& settings, machine::ReplicatedState state,
          Index snapshot, const Resumed& resumed, std::uint64_t seed, Callbacks callbacks);

  // Queues the committed entry after lastAdded().
  void add(const Entry& entry);
  Index lastAdded() const { return mark_.index + queue_.size(); }
  std::uint64_t queuedBytes() const { return queuedBytes_; }
  // Drops the queued entries, and loads the snapshot file of that index.
  void restore(Index index, Term term);
  // A machine that keeps its state gets nothing before the log has synced it. So its mark is beyond
  // the log only in a stale data directory.
  void setDurable(Index entries, Index snapshot);
  // Whether a fetched snapshot waits for that.
  bool awaitsLog() const { return keepsState_ && pendingRestore_ > durableSnapshot_; }
  // Whether a fetched snapshot waits for anything, such as the end of a backup.
  bool awaitsLoad() const { return pendingRestore_ != Index{0}; }
  bool keepsState() const { return keepsState_; }
  bool restsOnSeed() const { return restsOnSeed_; }  // as at the start

  // Applies entries for at most applyTimeBudget, and starts a snapshot if one is due. After an
  // Unreadable entry, the caller must add no more.
  void turn();
  bool hasWork() const {
    return isMachineAvailable() && !queue_.empty() && (!limit_ || lastApplied_ < *limit_) &&
           (!keepsState_ || lastApplied_ < durableEntries_);
  }
  // Entries after this one wait. Nothing: none waits.
  void setLimit(std::optional<Index> last) { limit_ = last; }

  // The size of the log from which the disk would rather have an early snapshot.
  void setRoomForLog(std::uint64_t bytes) { roomForLog_ = bytes; }
  // Has a snapshot saved that includes this entry, which is applied. A failure ends the request.
  void requestSnapshot(Index index);
  bool isSnapshotRequested() const {
    return requested_ > newestSnapshot_ || (isNewestLost() && saveProblem_.empty());
  }
  // That snapshot cannot be read. If it is the newest, another is saved, even of the same entry.
  void onSnapshotLost(Index index);
  // Whether that snapshot is lost, and the log names no later one yet.
  bool isLost(Index snapshot) const { return lost_.contains(snapshot); }
  bool hasLostSnapshot() const { return !lost_.empty(); }
  // The store's files may be gone, too, which no sync() would tell. So it saves whole snapshots.
  void onFilesDeleted();
  // A follower has asked for a bare header. It need not be the newest one: a busy member may
  // always have synced again before a request arrives.
  void requestWhole() { isWholeWanted_ |= !isNewestWhole_; }
  // A follower is fetching a snapshot.
  void onBlockRequest();
  // Whether only another entry is missing for a bare header to replace a whole snapshot.
  bool awaitsEntry() const { return hasUnusedCopy() && lastApplied_ == newestSnapshot_; }
  // Starts a snapshot if one is due or requested, and applies nothing.
  void saveIfDue();
  // No turn may follow that could notice a hanging sync.
  void onClosing();
  // The last entry with commands that it has applied since it was given a snapshot, or 0.
  Index lastCommands() const { return lastCommands_; }

  // Whether state() may be read.
  bool isMachineAvailable() const { return !isMachineOnWorker_ && pendingRestore_ == Index{0}; }
  const machine::ReplicatedState& state() const { return state_; }
  Index lastApplied() const { return lastApplied_; }
  bool isSaving() const { return isSaving_; }
  // The index of the newest snapshot that it has saved, or 0.
  Index lastSaved() const { return lastSaved_; }
  Index newestSnapshot() const { return newestSnapshot_; }
  // The size of the last snapshot that it has saved or loaded. For a bare header, a guess at what a
  // whole one would cost.
  std::uint64_t snapshotBytes() const { return snapshotBytes_; }
  // Why the last save failed. Empty if it did not. A failed save is repeated after a while.
  const std::string& saveProblem() const { return saveProblem_; }
  void assertInvariants(const Server& server) const;

 private:
  // What a start would do again.
  struct Backlog {
    std::uint64_t bytes = 0;
    Duration time = {};
  };

  // What a job learns of its save.
  struct Save {
    Index index;
    Backlog covered;
    Time began;
    bool needsMachine;
    bool isWhole;
    wal::Result<std::uint64_t> size = {};
    bool mayBeStub = false;  // that is the error
    std::string copy = {};   // for tryLoad()
  };

  void applyBatch();
  void applyNext();
  void commit();
  void clearQueue();
  bool reliesOnSync() const { return keepsState_ && !mayLackStore_; }
  bool isNewestLost() const { return lost_.contains(newestSnapshot_); }
  bool hasUnusedCopy() const;
  bool isLogLong() const;
  bool isCatchingUp() const;
  bool isSyncDue() const;
  void onSaved(const Save& save);
  void onSaveFailed(const wal::Error& error);
  void save();
  void sync();
  void watchSync();
  void rewriteStore();
  void syncLoad();
  bool hasCurrentCopy() const;
  std::shared_ptr<Save> beginSave(bool needsMachine, bool isWhole);
  void runSave(const std::shared_ptr<Save>& save, std::function<void()> job);
  void tryLoad(const std::shared_ptr<Save>& save);
  void finishSave(const Save& save);
  void onStubSuspected(const wal::Error& error);
  void stopFor(const wal::Error& error) const;
  void loadIfDue();
  void load();
  void postponeLoad(Index index, const wal::Error& error);
  void scheduleSnapshot(std::uint64_t lastSize);

  Host& host_;
  wal::Folder& folder_;
  const Settings& settings_;
  machine::ReplicatedState state_;
  Callbacks callbacks_;
  Random random_;
  std::deque<Entry> queue_ = {};
  std::uint64_t queuedBytes_ = 0;
  std::vector<std::string> replies_ = {};
  const bool keepsState_ = state_.machine().keepsState();
  Mark mark_;  // marks lastApplied_, or pendingRestore_
  Index durableEntries_ = 0;
  Index durableSnapshot_ = 0;
  Index lastApplied_;
  std::optional<Index> limit_ = {};
  Index lastSaved_ = 0;
  Index lastCommands_ = 0;
  Index newestSnapshot_;       // saved or loaded
  std::set<Index> lost_ = {};  // of the snapshots from the one that the log names to the newest
  std::uint64_t snapshotBytes_ = 0;
  Index requested_ = 0;
  Index pendingRestore_ = 0;  // the snapshot to load next
  bool isMachineOnWorker_ = false;
  bool isSaving_ = false;
  bool isNewestWhole_;
  bool isStoreInDoubt_;
  bool isLoadUnsynced_;
  const bool restsOnSeed_;
  bool mayLackStore_ = false;
  bool isWholeWanted_ = false;
  std::string saveProblem_ = {};
  Backlog backlog_ = {};
  Backlog threshold_ = {};        // a snapshot is due when either part is passed
  std::uint64_t earlyBytes_ = 0;  // in the place of threshold_.bytes, if disk or memory are short
  std::uint64_t roomForLog_ = UINT64_MAX;
  std::uint64_t stubSuspicions_ = 0;
  std::uint64_t nextTryBytes_ = 0;  // after a suspicion, the log must grow before the next save
  ReplyFile replyFile_ = {};
  Duration lastSaveTook_ = {};
  Time saveNotBefore_ = {};
  Time syncHangsAt_ = Time::max();
  Time syncNotBefore_ = {};
  Time loadNotBefore_ = {};
  Time copyNeededUntil_ = {};
  Index catchUpTo_ = 0;
  Time catchUpUntil_ = {};
};

}  // namespace raft::node
