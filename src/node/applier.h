// Applies committed entries, saves snapshots and loads them.
//
// A worker has exclusive use of the machine while it loads it, or saves one without freeze().
// Entries and reads then wait, but the member still votes, stores entries and answers its leader.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "machine/replicated.h"
#include "node/host.h"
#include "node/result.h"
#include "node/settings.h"
#include "wal/folder.h"

namespace raft::node {

class Applier {
 public:
  struct Callbacks {
    std::function<void(Index, const machine::ReplicatedState::Applied&, std::vector<std::string>&)>
        applied;  // with the replies
    std::function<void()> loaded;
    std::function<void(const Error&)> loadFailed;
  };

  // `state` was loaded from the snapshot up to `index`, whose size is `snapshotBytes`.
  Applier(Host& host, wal::Folder& folder, const Settings& settings, machine::ReplicatedState state,
          Index index, std::uint64_t snapshotBytes, std::uint64_t seed, Callbacks callbacks);

  void add(const Apply& entries) { queue_.push_back(entries); }
  // Drops the queued entries, and loads the snapshot file of that index.
  void restore(Index index);

  // Applies entries for at most applyTimeBudget, and starts a snapshot if one is due.
  void turn();
  bool hasWork() const { return isMachineAvailable() && !queue_.empty(); }

  // Whether state() may be read.
  bool isMachineAvailable() const { return !isMachineOnWorker_ && pendingRestore_ == Index{0}; }
  const machine::ReplicatedState& state() const { return state_; }
  Index lastApplied() const { return lastApplied_; }
  // The index of the newest snapshot that it has saved, or 0.
  Index lastSaved() const { return lastSaved_; }

 private:
  void applyNext();
  void save();
  void load();
  void scheduleSnapshot(std::uint64_t lastSize);

  Host& host_;
  wal::Folder& folder_;
  const Settings& settings_;
  machine::ReplicatedState state_;
  Callbacks callbacks_;
  Random random_;
  std::deque<Apply> queue_ = {};
  std::vector<std::string> replies_ = {};
  Index lastApplied_;
  Index lastSaved_ = 0;
  Index pendingRestore_ = 0;  // the snapshot to load next
  bool isMachineOnWorker_ = false;
  bool isSaving_ = false;
  bool hasFailedToSave_ = false;  // at the last attempt
  std::uint64_t bytesSinceSnapshot_ = 0;
  std::uint64_t snapshotThreshold_ = 0;
  Time saveNotBefore_ = {};
};

}  // namespace raft::node
