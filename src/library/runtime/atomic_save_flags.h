// Lets a snapshot, a backup and a stop meet on different threads.
#pragma once
#include <atomic>

#include "machine/save_check.h"

namespace raft::runtime {

class AtomicSaveFlags final : public machine::SaveFlags {
 public:
  void cancel() { isCancelled_ = true; }
  bool isCancelled() const override { return isCancelled_; }
  bool hasShownState() const override { return hasShownState_; }
  void noteShownState() override { hasShownState_ = true; }

 private:
  std::atomic<bool> isCancelled_ = false;
  std::atomic<bool> hasShownState_ = false;
};

}  // namespace raft::runtime
