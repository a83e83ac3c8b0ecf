#include "node/state/applier.h"

#include <algorithm>
#include <format>
#include <memory>
#include <tuple>
#include <utility>

#include "node/limits.h"
#include "node/state/snapshot_stream.h"
#include "node/state/store_copy.h"
#include "node/state/store_files.h"
#include "node/words.h"
#include "raft/assert.h"
#include "raft/evicted.h"

namespace raft::node {

namespace {

using Size = wal::Result<std::uint64_t>;

constexpr Duration maxLoadPause = std::chrono::minutes(1);  // also after a disk has hung for long

}  // namespace

Applier::Applier(Host& host, wal::Folder& folder, const Settings& settings,
                 machine::ReplicatedState state, Index snapshot, const Resumed& resumed,
                 std::uint64_t seed, Callbacks callbacks)
    : host_(host),
      folder_(folder),
      settings_(settings),
      state_(std::move(state)),
      callbacks_(std::move(callbacks)),
      random_{.seed = seed},
      mark_(resumed.applied),
      lastApplied_(resumed.applied.index),
      newestSnapshot_(snapshot),
      isNewestWhole_(resumed.isSnapshotWhole),
      isStoreInDoubt_(resumed.isStoreInDoubt),
      isRewriteUnsynced_(resumed.isRewritten),
      backlog_{resumed.logBytes} {
  scheduleSnapshot(resumed.snapshotBytes);
  noteDoubt();
}

void Applier::noteDoubt() { saveProblem_ = state_.isDoubtful ? doubtfulLoad().message : ""; }

// The thresholds grow with the snapshot, so that saving takes a bounded share of the time (thesis
// §5.1.2). Jitter keeps the members from all saving at once. A state on disk has a short log,
// which a start must read.
void Applier::scheduleSnapshot(std::uint64_t lastSize) {
  const bool isBare = !isNewestWhole_ && newestSnapshot_ != Index{0};
  snapshotBytes_ = isBare ? settings_.snapshotAfterBytes : lastSize;
  const std::uint64_t least = settings_.snapshotAfterBytes;
  const std::uint64_t bytes = std::max(least, keepsState_ ? 0 : lastSize);
  const Duration time = std::max(settings_.snapshotAfterApplying, 4 * lastSaveTook_);
  threshold_ = {bytes + random_.below(bytes / 4 + 1), random_.between(time, time + time / 4)};
  earlyBytes_ = std::max(least, bytes / earlySnapshotDivisor) +
                ((threshold_.bytes - bytes) / earlySnapshotDivisor);
}

bool Applier::isLogLong() const {
  const bool hasManyEntries = lastApplied_ > newestSnapshot_ + manyEntries;
  const std::uint64_t room =
      hasManyEntries || host_.serviceSettings.keepsWholeLog ? 0 : roomForLog_;
  return backlog_.bytes > std::clamp(room, earlyBytes_, threshold_.bytes);
}

// Entries that have waited for one save go before the next, for as long as that save has taken.
// Otherwise a member that is far behind would spend nearly all its time on saves.
bool Applier::isCatchingUp() const {
  return lastApplied_ < catchUpTo_ && host_.now() < catchUpUntil_;
}

void Applier::add(const Entry& entry) {
  queuedBytes_ += sizeof(Entry) + entry.command.bytes().size();
  queue_.push_back(entry);
}

void Applier::clearQueue() {
  queue_.clear();
  queuedBytes_ = 0;
}

void Applier::restore(Index index, Term term) {
  RAFT_ASSERT(index > lastApplied_, "a fetched snapshot takes back no applied entry");
  clearQueue();
  lastCommands_ = 0;
  pendingRestore_ = index;
  mark_ = {index, term, mark_.directory};
  loadIfDue();
}

void Applier::setDurable(Index entries, Index snapshot) {
  durableEntries_ = entries;
  durableSnapshot_ = snapshot;
  lost_.erase(lost_.begin(), lost_.lower_bound(snapshot));
  loadIfDue();
}

// A backup's view keeps the machine's object alive, and two objects may not share one store.
void Applier::loadIfDue() {
  if (pendingRestore_ == Index{0} || isMachineOnWorker_ || awaitsLog()) return;
  if (!state_.machine().hasViews() && host_.now() >= loadNotBefore_) load();
}

void Applier::turn() {
  if (hasWork()) applyBatch();
  saveIfDue();
}

void Applier::applyBatch() {
  const Time began = host_.now();
  Duration took = {};
  for (; hasWork() && took < applyTimeBudget; took = host_.now() - began) applyNext();
  if (keepsState_) commitStore(folder_, state_, mark_);
  if (!keepsState_) backlog_.time += took;
}

void Applier::applyNext() {
  using Effect = machine::ReplicatedState::Effect;
  const Index index = ++lastApplied_;
  const Entry entry = std::move(queue_.front());
  queue_.pop_front();
  RAFT_ASSERT(!isEvicted(entry), "an entry is applied with its command");
  const std::uint64_t bytes = sizeof(Entry) + entry.command.bytes().size();
  queuedBytes_ -= bytes;
  backlog_.bytes += bytes;
  const Mark before = std::exchange(mark_, {index, entry.term, mark_.directory});
  if (entry.type != EntryType::Command) return;
  const machine::ReplicatedState::Applied applied =
      state_.apply(index, entry.command.bytes(), replies_);
  if (applied.effect == Effect::Commands) lastCommands_ = index;
  if (applied.effect == Effect::Unreadable) {  // no read and no snapshot may pass it
    lastApplied_ = index - 1;
    mark_ = before;
    clearQueue();
  }
  if (applied.effect == Effect::Compare && keepsState_)
    commitStore(folder_, state_, mark_);  // for digest()
  callbacks_.applied(index, applied, replies_);
}

void Applier::requestSnapshot(Index index) { requested_ = std::max(requested_, index); }

// A store that was to be rewritten from that snapshot is saved again first.
void Applier::onSnapshotLost(Index index) {
  lost_.insert(index);
  if (index == pendingRestore_) pendingRestore_ = 0;
}

// The log alone cannot rebuild a store that began with data.
void Applier::onFilesDeleted() {
  mayLackStore_ = state_.machine().syncs();
  if (keepsState_ && newestSnapshot_ == Index{0}) requestSnapshot(lastApplied_);
}

void Applier::onBlockRequest() {
  copyNeededUntil_ = host_.now() + timeoutsToKeepCopy * settings_.electionTimeout;
}

bool Applier::hasUnusedCopy() const {
  return reliesOnSync() && isNewestWhole_ && host_.now() >= copyNeededUntil_;
}

// A header never replaces a whole snapshot of the same entry, which a follower may be fetching.
bool Applier::isSyncDue() const {
  const Time now = host_.now();
  if (now < syncNotBefore_ || (lastApplied_ == newestSnapshot_ && isNewestWhole_)) return false;
  return isLogLong() || hasUnusedCopy() || (!saveProblem_.empty() && now >= saveNotBefore_);
}

void Applier::saveIfDue() {
  if (isSaving_) return watchSync();
  if (!isMachineAvailable()) return;
  if (isStoreInDoubt_) return rewriteStore();
  if (std::exchange(isRewriteUnsynced_, false)) return syncRewrite();
  if (mayLackStore_ && newestSnapshot_ != Index{0}) requestWhole();
  if (isWholeWanted_ && host_.now() >= saveNotBefore_) return save();
  if (isCatchingUp() && !isSnapshotRequested()) return;
  if (reliesOnSync()) return isSnapshotRequested() || isSyncDue() ? sync() : void();
  if (lastApplied_ <= newestSnapshot_ && !isNewestLost()) return;
  const bool isDue = isLogLong() || backlog_.time > threshold_.time || !saveProblem_.empty();
  if (isSnapshotRequested() || (isDue && host_.now() >= saveNotBefore_)) save();
}

bool Applier::hasCurrentCopy() const {
  return isNewestWhole_ && !isNewestLost() && newestSnapshot_ == mark_.index;
}

// A supervisor is likely to kill a member whose sync hangs, and that sync may yet fail.
void Applier::watchSync() {
  if (host_.now() < syncHangsAt_) return;
  syncHangsAt_ = Time::max();
  host_.run(Worker::Transfer, [this] { recordHangingSync(folder_); }, [] {});
}

void Applier::onClosing() {
  if (std::exchange(syncHangsAt_, Time::max()) != Time::max()) recordHangingSync(folder_);
}

// No entry is applied from the save to the load, which waits until the log names the snapshot.
void Applier::rewriteStore() {
  if (lastApplied_ == Index{0}) return;
  if (hasCurrentCopy() && hasRoomToRewrite(host_.diskUsage(), snapshotBytes_)) {
    pendingRestore_ = newestSnapshot_;
    return loadIfDue();
  }
  if (!isSnapshotRequested() && host_.now() < saveNotBefore_) return;
  if (!isNewestWhole_ || isNewestLost()) return save();
  // That snapshot and the log are a safe copy, which no save of this store may replace.
  onSaveFailed(
      std::format("A sync of the store has failed, and its rewrite needs {} free bytes. Free that "
                  "space and restart this member, or replace it.",
                  copiesInARewrite * snapshotBytes_));
}

// Until this sync, each start rewrites the store again, and a recovery may need room for a copy. It
// cannot wait for a header, since followers may fetch the whole snapshot for long. If a file call
// fails, the next sync makes up for it.
void Applier::syncRewrite() {
  isMachineOnWorker_ = true;
  const auto work = [this, mark = mark_] {
    std::ignore = syncWithoutHeader(folder_, state_, mark);
  };
  host_.run(Worker::Machine, work, [this] {
    isMachineOnWorker_ = false;
    loadIfDue();
  });
}

// An exception from freeze() or save() leaves the state intact. Its cause, such as a disk without
// room for a scratch file, may pass.
void Applier::save() {
  if (state_.isDoubtful) return onSaveFailed(doubtfulLoad());
  // The save() of a class that never needed one may be a stub, and then only the log has its state.
  const bool isForced =
      isLogLong() || isNewestLost() || isWholeWanted_ || isStoreInDoubt_ || !state_.mayBeStub;
  // The worker also destroys the frozen state, which may take long.
  const auto source = std::make_shared<machine::Machine::Frozen>();
  const auto freeze = [&] { *source = isStoreInDoubt_ ? nullptr : state_.freeze(); };
  if (std::string why = machine::failureOf(freeze); !why.empty())
    return onSaveFailed(std::move(why));
  const bool needsMachine = !*source;
  if (needsMachine) *source = [this](SnapshotSink& sink) { state_.save(sink); };
  const auto job = [this, source, isForced, index = lastApplied_] {
    bool hasBytes = false;
    Size size;
    const std::string why = machine::failureOf([&] {
      size = saveSnapshot(folder_, index, settings_.blockBytes, std::exchange(*source, nullptr),
                          isForced ? IfEmpty::Save : IfEmpty::Discard, &hasBytes);
    });
    if (hasBytes) state_.mayBeStub = false;
    return why.empty() ? size : std::unexpected(why);
  };
  runSave(job, needsMachine, true);
}

// An exception stops the member: after a failed sync, a second one may succeed without the data.
void Applier::sync() {
  const auto job = [this, mark = mark_] {
    return syncStore(folder_, state_, mark, settings_.blockBytes);
  };
  syncHangsAt_ = host_.now() + maxDiskJobTime;
  runSave(job, true, false);
}

void Applier::runSave(SaveJob job, bool needsMachine, bool isWhole) {
  RAFT_ASSERT(lastApplied_ >= newestSnapshot_, "no snapshot is older than the one before");
  isSaving_ = true;
  isMachineOnWorker_ = needsMachine;
  const auto size = std::make_shared<Size>();
  const auto then = [this, size, needsMachine, isWhole, index = lastApplied_, covered = backlog_,
                     began = host_.now()] {
    isSaving_ = false;
    syncHangsAt_ = Time::max();
    lastSaveTook_ = host_.now() - began;
    *size ? onSaved(index, **size, covered, isWhole) : onSaveFailed(size->error());
    if (!*size && !isWhole) syncNotBefore_ = saveNotBefore_;
    if (!needsMachine) return;
    catchUpTo_ = durableEntries_;
    catchUpUntil_ = host_.now() + lastSaveTook_;
    isMachineOnWorker_ = false;
    if (isStoreInDoubt_ && hasCurrentCopy()) rewriteStore();
    loadIfDue();
  };
  host_.run(Worker::Machine, [size, job = std::move(job)] { *size = job(); }, then);
}

void Applier::onSaved(Index index, std::uint64_t size, const Backlog& covered, bool isWhole) {
  saveProblem_.clear();
  if (size == 0) return onDiscarded();
  if (isWhole && std::exchange(isWholeWanted_, false)) {  // the log must first come to name it
    onBlockRequest();
    syncNotBefore_ = copyNeededUntil_;
  }
  isNewestWhole_ = isWhole;
  lost_.erase(index);
  lastSaved_ = index;
  newestSnapshot_ = std::max(newestSnapshot_, index);
  backlog_.bytes -= std::min(covered.bytes, backlog_.bytes);
  backlog_.time -= std::min(covered.time, backlog_.time);
  scheduleSnapshot(size);
  host_.report(event::SnapshotSaved{index, size});
}

void Applier::onDiscarded() {
  requested_ = 0;
  backlog_.time = {};
  callbacks_.discarded();
}

void Applier::onSaveFailed(const wal::Error& error) {
  const Duration pause = timeoutsUntilSaveRetry * settings_.electionTimeout;
  saveNotBefore_ = host_.now() + std::max(pause, 4 * lastSaveTook_);
  requested_ = 0;
  isWholeWanted_ = false;
  if (std::exchange(saveProblem_, error.message).empty()) {
    reportDiskFailure(host_, event::DiskFailed::Operation::SaveSnapshot, error);
  }
  callbacks_.saveFailed(error);
}

// The disk may recover. A try may have read the whole snapshot, so the pause grows with its time.
void Applier::postponeLoad(Index index, const wal::Error& error, Duration took) {
  isMachineOnWorker_ = false;
  pendingRestore_ = std::max(pendingRestore_, index);
  onSaveFailed(error.followedBy("Commands and reads wait, since a load needs that step."));
  const Duration pause = timeoutsUntilSaveRetry * settings_.electionTimeout;
  loadNotBefore_ = host_.now() + std::max(pause, std::min(4 * took, maxLoadPause));
}

void Applier::load() {
  RAFT_ASSERT(!isMachineOnWorker_, "one job at a time has the machine");
  isMachineOnWorker_ = true;
  const Index index = std::exchange(pendingRestore_, 0);
  const auto size = std::make_shared<Size>();
  const auto ready = std::make_shared<wal::Result<>>();
  const auto whyUncopied = std::make_shared<std::string>();
  const auto work = [this, size, ready, whyUncopied, mark = mark_] {
    *ready = keepOwedCopy(folder_, state_.machine(), [&](const auto& why) { *whyUncopied = why; });
    if (!*ready) return;
    *size = readSnapshot(folder_, mark.index, state_);
    if (*size) commitStore(folder_, state_, mark);
  };
  const auto then = [this, size, ready, whyUncopied, index, began = host_.now()] {
    if (!whyUncopied->empty()) host_.report(event::StoreNotCopied{*whyUncopied});
    const Duration took = host_.now() - began;
    if (!*ready && ready->error().code != wal::Error::Code::Refused)
      return postponeLoad(index, ready->error(), took);
    if (!*ready) *size = std::unexpected(ready->error());
    if (!*size && isAboutStoreMarked(folder_, size->error()))
      return postponeLoad(index, size->error(), took);
    requested_ = 0;  // this snapshot includes all that was applied
    if (!*size)      // the machine stays out of use
      return callbacks_.loadFailed(
          {.message = size->error().message, .code = codeOf(size->error())});
    isMachineOnWorker_ = false;
    lastApplied_ = newestSnapshot_ = index;
    lost_.erase(index);
    isWholeWanted_ = false;
    isRewriteUnsynced_ |= std::exchange(isStoreInDoubt_, false);
    isNewestWhole_ = true;
    backlog_ = {};
    noteDoubt();
    scheduleSnapshot(**size);
    host_.report(event::SnapshotLoaded{index});
    pendingRestore_ == Index{0} ? callbacks_.loaded() : loadIfDue();
  };
  host_.run(Worker::Machine, work, then);
}

}  // namespace raft::node
