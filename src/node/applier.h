// Applies committed entries, saves snapshots and loads them.
//
// While a lane saves a machine without freeze(), or loads one, it has the machine to itself.
// Entries and reads then wait, but the member still votes, stores and answers its leader.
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
  struct Events {
    std::function<void(Index, const machine::Replicated::Applied&, std::vector<std::string>&)>
        applied;  // with the replies
    std::function<void()> loaded;
    std::function<void(const Error&)> broken;
  };

  // `state` has the snapshot up to `index`, which has `snapshotBytes`.
  Applier(Host& host, wal::Folder& folder, const Settings& settings, machine::Replicated state,
          Index index, std::uint64_t snapshotBytes, std::uint64_t seed, Events events);

  void add(const Apply& entries) { queue_.push_back(entries); }
  // Replaces the state, and all entries that wait, by the snapshot file of that index.
  void restore(Index index);

  // Applies entries for a short while, and begins a snapshot if one is due.
  void turn();
  bool canTurn() const { return isFree() && !queue_.empty(); }

  // Whether state() may be read.
  bool isFree() const { return !isLent_ && restore_ == Index{0}; }
  const machine::Replicated& state() const { return state_; }
  Index lastApplied() const { return lastApplied_; }
  // The newest snapshot that it has saved; 0: none.
  Index lastSaved() const { return lastSaved_; }

 private:
  void applyNext();
  void save();
  void load();
  void planSnapshot(std::uint64_t lastSize);

  Host& host_;
  wal::Folder& folder_;
  const Settings& settings_;
  machine::Replicated state_;
  Events events_;
  Random random_;
  std::deque<Apply> queue_ = {};
  std::vector<std::string> replies_ = {};
  Index lastApplied_;
  Index lastSaved_ = 0;
  Index restore_ = 0;  // the snapshot to load next
  bool isLent_ = false;
  bool isSaving_ = false;
  bool hasFailedToSave_ = false;  // at the last attempt
  std::uint64_t bytesSinceSnapshot_ = 0;
  std::uint64_t snapshotAfter_ = 0;
  Time saveNotBefore_ = {};
};

}  // namespace raft::node
