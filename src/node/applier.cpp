#include "node/applier.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "node/limits.h"
#include "node/snapshot_stream.h"

namespace raft::node {

namespace {

using Size = wal::Result<std::uint64_t>;

}  // namespace

Applier::Applier(Host& host, wal::Folder& folder, const Settings& settings,
                 machine::ReplicatedState state, Index index, std::uint64_t snapshotBytes,
                 std::uint64_t seed, Callbacks callbacks)
    : host_(host),
      folder_(folder),
      settings_(settings),
      state_(std::move(state)),
      callbacks_(std::move(callbacks)),
      random_{.seed = seed},
      lastApplied_(index) {
  scheduleSnapshot(snapshotBytes);
}

// The threshold grows with the snapshot, so that saving takes a bounded share of the time (thesis
// §5.1.2). Jitter keeps the members from all saving at once.
void Applier::scheduleSnapshot(std::uint64_t lastSize) {
  const std::uint64_t threshold = std::max(settings_.snapshotAfterBytes, lastSize / 4);
  snapshotThreshold_ = threshold + random_.below(threshold / 4 + 1);
}

void Applier::restore(Index index) {
  queue_.clear();
  pendingRestore_ = index;
  if (!isMachineOnWorker_) load();
}

void Applier::turn() {
  const Time end = host_.now() + applyTimeBudget;
  while (isMachineAvailable() && !queue_.empty()) {
    applyNext();
    if (host_.now() >= end) break;
  }
  const bool isDue = bytesSinceSnapshot_ > snapshotThreshold_ && host_.now() >= saveNotBefore_;
  if (isDue && isMachineAvailable() && !isSaving_) save();
}

void Applier::applyNext() {
  const Apply& range = queue_.front();
  const Index index = ++lastApplied_;
  const Entry entry = range.entries[index.value - range.first.value];
  if (index + 1 == range.first + range.entries.size()) queue_.pop_front();
  bytesSinceSnapshot_ += sizeof(Entry) + entry.command.bytes().size();
  if (entry.type != EntryType::Command) return;
  const machine::ReplicatedState::Applied applied =
      state_.apply(index, entry.command.bytes(), replies_);
  callbacks_.applied(index, applied, replies_);
}

void Applier::save() {
  machine::Machine::Frozen frozen = state_.freeze();
  const bool needsMachine = !frozen;
  if (needsMachine) frozen = [this](SnapshotSink& sink) { state_.save(sink); };
  isSaving_ = true;
  isMachineOnWorker_ = needsMachine;
  const auto size = std::make_shared<Size>();
  // The worker also destroys the frozen state, which may take long.
  const auto source = std::make_shared<machine::Machine::Frozen>(std::move(frozen));
  const auto work = [this, size, source, index = lastApplied_] {
    *size = saveSnapshot(folder_, index, settings_.blockBytes, std::exchange(*source, nullptr));
  };
  const auto then = [this, size, needsMachine, index = lastApplied_, bytes = bytesSinceSnapshot_] {
    isSaving_ = false;
    if (*size) {
      lastSaved_ = index;
      bytesSinceSnapshot_ -= std::min(bytes, bytesSinceSnapshot_);
      scheduleSnapshot(**size);
      host_.report(event::SnapshotSaved{index, **size});
    } else {
      saveNotBefore_ = host_.now() + timeoutsUntilSaveRetry * settings_.electionTimeout;
      if (!hasFailedToSave_) {
        reportDiskFailure(host_, event::DiskFailed::Operation::SaveSnapshot, size->error());
      }
    }
    hasFailedToSave_ = !*size;
    if (!needsMachine) return;
    isMachineOnWorker_ = false;
    if (pendingRestore_ != Index{0}) load();
  };
  host_.run(Worker::Machine, work, then);
}

void Applier::load() {
  isMachineOnWorker_ = true;
  const Index index = std::exchange(pendingRestore_, 0);
  const auto size = std::make_shared<Result<std::uint64_t>>();
  const auto work = [this, size, index] { *size = loadSnapshot(folder_, index, state_); };
  const auto then = [this, size, index] {
    if (!*size) return callbacks_.loadFailed(size->error());  // and the machine stays out of use
    isMachineOnWorker_ = false;
    lastApplied_ = index;
    bytesSinceSnapshot_ = 0;
    scheduleSnapshot(**size);
    host_.report(event::SnapshotLoaded{index});
    pendingRestore_ == Index{0} ? callbacks_.loaded() : load();
  };
  host_.run(Worker::Machine, work, then);
}

}  // namespace raft::node
