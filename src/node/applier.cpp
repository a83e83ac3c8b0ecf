#include "node/applier.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "node/snapshot_stream.h"

namespace raft::node {

namespace {

using Size = wal::Result<std::uint64_t>;

constexpr Duration slice = std::chrono::milliseconds(2);  // between two looks at the network
constexpr int timeoutsAfterFailure = 10;

}  // namespace

Applier::Applier(Host& host, wal::Folder& folder, const Settings& settings,
                 machine::Replicated state, Index index, std::uint64_t snapshotBytes,
                 std::uint64_t seed, Events events)
    : host_(host),
      folder_(folder),
      settings_(settings),
      state_(std::move(state)),
      events_(std::move(events)),
      random_{.seed = seed},
      lastApplied_(index) {
  planSnapshot(snapshotBytes);
}

// By bytes, so that the time spent on snapshots stays in proportion (thesis §5.1.2). With some
// chance, so that members do not all save at once.
void Applier::planSnapshot(std::uint64_t lastSize) {
  const std::uint64_t least = std::max(settings_.snapshotAfterBytes, lastSize / 4);
  snapshotAfter_ = least + random_.below(least / 4 + 1);
}

void Applier::restore(Index index) {
  queue_.clear();
  restore_ = index;
  if (!isLent_) load();
}

void Applier::turn() {
  const Time end = host_.now() + slice;
  while (isFree() && !queue_.empty()) {
    applyNext();
    if (host_.now() >= end) break;
  }
  const bool isDue = bytesSinceSnapshot_ > snapshotAfter_ && host_.now() >= saveNotBefore_;
  if (isDue && isFree() && !isSaving_) save();
}

void Applier::applyNext() {
  const Apply& run = queue_.front();
  const Index index = ++lastApplied_;
  const Entry entry = run.entries[index.value - run.first.value];
  if (index + 1 == run.first + run.entries.size()) queue_.pop_front();
  bytesSinceSnapshot_ += sizeof(Entry) + entry.command.bytes().size();
  if (entry.type != EntryType::Command) return;
  const machine::Replicated::Applied applied = state_.apply(index, entry.command.bytes(), replies_);
  events_.applied(index, applied, replies_);
}

void Applier::save() {
  machine::Machine::Frozen frozen = state_.freeze();
  const bool lends = !frozen;
  if (lends) frozen = [this](SnapshotSink& sink) { state_.save(sink); };
  isSaving_ = true;
  isLent_ = lends;
  const auto size = std::make_shared<Size>();
  // The lane also destroys the frozen state, which may take long.
  const auto source = std::make_shared<machine::Machine::Frozen>(std::move(frozen));
  const auto work = [this, size, source, index = lastApplied_] {
    *size = saveSnapshot(folder_, index, settings_.blockBytes, std::exchange(*source, nullptr));
  };
  const auto then = [this, size, lends, index = lastApplied_, bytes = bytesSinceSnapshot_] {
    isSaving_ = false;
    if (*size) {
      lastSaved_ = index;
      bytesSinceSnapshot_ -= std::min(bytes, bytesSinceSnapshot_);
      planSnapshot(**size);
      host_.report(event::SnapshotSaved{index, **size});
    } else {
      saveNotBefore_ = host_.now() + timeoutsAfterFailure * settings_.electionTimeout;
      if (!hasFailedToSave_) {
        reportDiskFailure(host_, event::DiskFailed::Operation::SaveSnapshot, size->error().message);
      }
    }
    hasFailedToSave_ = !*size;
    if (!lends) return;
    isLent_ = false;
    if (restore_ != Index{0}) load();
  };
  host_.run(Lane::Machine, work, then);
}

void Applier::load() {
  isLent_ = true;
  const Index index = std::exchange(restore_, 0);
  const auto size = std::make_shared<Result<std::uint64_t>>();
  const auto work = [this, size, index] { *size = loadSnapshot(folder_, index, state_); };
  const auto then = [this, size, index] {
    if (!*size) return events_.broken(size->error());  // and the machine stays out of use
    isLent_ = false;
    lastApplied_ = index;
    bytesSinceSnapshot_ = 0;
    planSnapshot(**size);
    host_.report(event::SnapshotLoaded{index});
    restore_ == Index{0} ? events_.loaded() : load();
  };
  host_.run(Lane::Machine, work, then);
}

}  // namespace raft::node
