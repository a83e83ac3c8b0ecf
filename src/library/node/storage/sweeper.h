// Has one worker remove the obsolete files, whenever fewer are needed.
#pragma once
#include <memory>
#include <string>

#include "node/directory/obsolete_files.h"
#include "node/host.h"
#include "node/limits.h"
#include "node/settings.h"
#include "raft/assert.h"

namespace raft::node {

class Sweeper {
 public:
  // That worker must be the one that reads these files, so that no removal overtakes a read.
  Sweeper(
      Host& host, wal::Folder& folder, const Settings& settings, Worker worker,
      std::function<void(const wal::Error&)> onFirstFailure = [](const wal::Error&) {})
      : host_(host),
        folder_(folder),
        settings_(settings),
        worker_(worker),
        onFirstFailure_(std::move(onFirstFailure)) {}

  // Call it regularly. It repeats a failed removal after a while.
  void keepOnly(const NeededFiles& needed) {
    RAFT_ASSERT(needed.firstSnapshot >= needed_.firstSnapshot,
                "no removed snapshot is needed again");
    if (isBusy_ || (needed == needed_ && host_.now() < retryAt_)) return;
    needed_ = needed;
    retryAt_ = Time::max();
    isBusy_ = true;
    const auto result = std::make_shared<wal::Result<>>();
    const auto work = [this, result, needed] { *result = removeObsolete(folder_, needed); };
    host_.run(worker_, work, [this, result] {
      isBusy_ = false;
      if (*result) return problem_.clear();
      retryAt_ = host_.now() + timeoutsUntilSaveRetry * settings_.electionTimeout;
      if (std::exchange(problem_, result->error().message).empty())
        onFirstFailure_(result->error());
    });
  }
  bool isBusy() const { return isBusy_; }
  // Why the last removal failed. Empty if it did not.
  const std::string& problem() const { return problem_; }

 private:
  Host& host_;
  wal::Folder& folder_;
  const Settings& settings_;
  Worker worker_;
  std::function<void(const wal::Error&)> onFirstFailure_;
  NeededFiles needed_ = {};
  bool isBusy_ = false;
  Time retryAt_ = Time::max();
  std::string problem_ = {};
};

}  // namespace raft::node
