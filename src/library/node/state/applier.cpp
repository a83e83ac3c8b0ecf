#include "node/state/applier.h"

#include <algorithm>
#include <format>
#include <memory>
#include <tuple>
#include <utility>

#include "node/limits.h"
#include "node/state/snapshot_stream.h"
#include "node/state/store_files.h"
#include "node/words.h"
#include "raft/assert.h"
#include "raft/evicted.h"

namespace raft::node {

Applier::Applier(Host& host, wal::Folder& folder, const Settings& settings,
                 machine::ReplicatedState state, Index snapshot, const Resumed& resumed,
                 std::uint64_t seed, Callbacks callbacks)
    : host_(host),
      folder_(folder),
      settings_(settings),
      state_(std::move(state)),
      callbacks_(std::move(callbacks)),
      random_(seed),
      mark_(resumed.applied),
      lastApplied_(resumed.applied.index),
      newestSnapshot_(snapshot),
      isNewestWhole_(resumed.isSnapshotWhole),
      isStoreInDoubt_(resumed.isStoreInDoubt),
      isLoadUnsynced_(resumed.isLoadUnsynced),
      restsOnSeed_(resumed.restsOnSeed),
      backlog_{resumed.logBytes} {
  scheduleSnapshot(resumed.snapshotBytes);
}

// The thresholds grow with the snapshot, so that saving takes a bounded share of the time (thesis
// §5.1.2). Jitter keeps the members from all saving at once. A state on disk has a short log,
// which a start must read.
void Applier::scheduleSnapshot(std::uint64_t lastSize) {
  const bool isBare = !isNewestWhole_ && newestSnapshot_ != Index{0};
  snapshotBytes_ = isBare ? settings_.snapshotAfterBytes : lastSize;
  const std::uint64_t least = settings_.snapshotAfterBytes;
  const std::uint64_t bytes = std::max(least, keepsState_ ? 0 : lastSize);
  stubSuspicions_ = nextTryBytes_ = 0;
  const Duration time = std::max(settings_.snapshotAfterApplying, 4 * lastSaveTook_);
  threshold_ = {bytes + random_.below(bytes / 4 + 1), random_.between(time, time + time / 4)};
  earlyBytes_ = std::max(least, bytes / earlySnapshotDivisor) +
                ((threshold_.bytes - bytes) / earlySnapshotDivisor);
}

bool Applier::isLogLong() const {
  const bool hasManyEntries = lastApplied_ > newestSnapshot_ + manyEntries;
  const std::uint64_t room =
      hasManyEntries || host_.serviceSettings.keepsWholeLog ? 0 : roomForLog_;
  return backlog_.bytes > std::max(nextTryBytes_, std::clamp(room, earlyBytes_, threshold_.bytes));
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
  if (keepsState_) commit();
  if (!keepsState_) backlog_.time += took;
}

void Applier::commit() {
  replyFile_.write(folder_, state_.clients());
  commitStore(folder_, state_, mark_);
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
  if (applied.effect == Effect::Compare && keepsState_) commit();  // for digest()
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
  mayLackStore_ = keepsState_;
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
  if (std::exchange(isLoadUnsynced_, false)) return syncLoad();
  if (restsOnSeed_ && newestSnapshot_ == Index{0} && host_.now() >= saveNotBefore_)
    requestSnapshot(lastApplied_);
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

// Until this sync, a start cannot tell other data from that of the load. After a failed sync, each
// start also rewrites the store again, and a recovery may need room for a copy. This one
// cannot wait for a header, since followers may fetch the whole snapshot for long. If a file call
// fails, the next sync makes up for it.
void Applier::syncLoad() {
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
  // The worker also destroys the frozen state, which may take long.
  const auto source = std::make_shared<machine::Machine::Frozen>();
  const auto freeze = [&] { *source = isStoreInDoubt_ ? nullptr : state_.freeze(); };
  if (std::string why = machine::failureOf(freeze); !why.empty())
    return onSaveFailed(std::move(why));
  const std::shared_ptr<Save> save = beginSave(!*source, true);
  if (save->needsMachine) *source = [this](SnapshotSink& sink) { state_.save(sink); };
  runSave(save, [this, source, save] {
    std::string* copy = state_.machine().comparesSaves() ? &save->copy : nullptr;
    const auto write = [&] {
      save->size = saveSnapshot(folder_, save->index, settings_.blockBytes,
                                std::exchange(*source, nullptr), copy);
    };
    std::string stub;
    const std::string why = machine::failureOf([&] { stub = machine::stubOf(write); });
    save->mayBeStub = !stub.empty();
    if (save->mayBeStub) save->size = std::unexpected(wal::Error(wal::Error::Code::Refused, stub));
    if (!why.empty()) save->size = std::unexpected(why);
  });
}

// An exception stops the member: after a failed sync, a second one may succeed without the data.
void Applier::sync() {
  const std::shared_ptr<Save> save = beginSave(true, false);
  syncHangsAt_ = host_.now() + maxDiskJobTime;
  runSave(save, [this, save, mark = mark_] {
    save->size = syncStore(folder_, state_, mark, settings_.blockBytes);
  });
}

std::shared_ptr<Applier::Save> Applier::beginSave(bool needsMachine, bool isWhole) {
  RAFT_ASSERT(lastApplied_ >= newestSnapshot_, "no snapshot is older than the one before");
  isSaving_ = true;
  isMachineOnWorker_ = needsMachine;
  return std::make_shared<Save>(lastApplied_, backlog_, host_.now(), needsMachine, isWhole);
}

// A load may notify watchers, so it is tried only with the present state.
void Applier::runSave(const std::shared_ptr<Save>& save, std::function<void()> job) {
  host_.run(Worker::Machine, std::move(job), [this, save] {
    const bool tries = save->size && !save->copy.empty() && save->index == mark_.index;
    tries ? tryLoad(save) : finishSave(*save);
  });
}

void Applier::tryLoad(const std::shared_ptr<Save>& save) {
  isMachineOnWorker_ = save->needsMachine = true;
  const auto work = [this, save] {
    const std::string why =
        machine::failureOf([&] { state_.tryLoad(std::exchange(save->copy, {})); });
    if (!why.empty())
      save->size =
          std::unexpected(wal::Error(wal::Error::Code::Refused, why + " The log is kept."));
  };
  host_.run(Worker::Machine, work, [this, save] {
    finishSave(*save);
    if (!save->size) stopFor(save->size.error());
  });
}

void Applier::stopFor(const wal::Error& error) const {
  callbacks_.failed({.message = error.message, .code = codeOf(error)});
}

void Applier::finishSave(const Save& save) {
  isSaving_ = false;
  syncHangsAt_ = Time::max();
  lastSaveTook_ = host_.now() - save.began;
  if (save.size) {
    onSaved(save);
  } else if (save.mayBeStub && !isNewestLost()) {
    onStubSuspected(save.size.error());
  } else {
    onSaveFailed(save.size.error());
    if (!save.isWhole) syncNotBefore_ = saveNotBefore_;
  }
  if (!save.needsMachine) return;
  catchUpTo_ = durableEntries_;
  catchUpUntil_ = host_.now() + lastSaveTook_;
  isMachineOnWorker_ = false;
  if (isStoreInDoubt_ && hasCurrentCopy()) rewriteStore();
  loadIfDue();
}

void Applier::onSaved(const Save& save) {
  saveProblem_.clear();
  if (save.isWhole && std::exchange(isWholeWanted_, false)) {  // the log must first come to name it
    onBlockRequest();
    syncNotBefore_ = copyNeededUntil_;
  }
  isNewestWhole_ = save.isWhole;
  lost_.erase(save.index);
  lastSaved_ = save.index;
  newestSnapshot_ = std::max(newestSnapshot_, save.index);
  backlog_.bytes -= std::min(save.covered.bytes, backlog_.bytes);
  backlog_.time -= std::min(save.covered.time, backlog_.time);
  scheduleSnapshot(*save.size);
  host_.report(event::SnapshotSaved{save.index, *save.size});
}

// A queue may be empty just now, so the member tries again as its log grows. But that must not grow
// for ever.
void Applier::onStubSuspected(const wal::Error& error) {
  saveProblem_.clear();
  requested_ = 0;
  backlog_.time = {};
  callbacks_.saveFailed(error);
  if (!isLogLong()) return;
  nextTryBytes_ = backlog_.bytes + settings_.snapshotAfterBytes / maxStubSuspicions;
  if (++stubSuspicions_ == maxStubSuspicions) stopFor(error);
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

// The disk may recover.
void Applier::postponeLoad(Index index, const wal::Error& error) {
  isMachineOnWorker_ = false;
  pendingRestore_ = std::max(pendingRestore_, index);
  onSaveFailed(error.followedBy("Commands and reads wait, since a load needs that step."));
  loadNotBefore_ = host_.now() + timeoutsUntilSaveRetry * settings_.electionTimeout;
}

void Applier::load() {
  RAFT_ASSERT(!isMachineOnWorker_, "one job at a time has the machine");
  isMachineOnWorker_ = true;
  const Index index = std::exchange(pendingRestore_, 0);
  const auto size = std::make_shared<wal::Result<std::uint64_t>>();
  const auto noted = std::make_shared<wal::Result<>>();
  const auto work = [this, size, noted, mark = mark_] {
    *noted = recordLoad(folder_, state_.machine());
    if (!*noted) return;
    *size = readSnapshot(folder_, mark.index, state_);
    if (*size) commitStore(folder_, state_, mark);
  };
  const auto then = [this, size, noted, index] {
    if (!*noted) return postponeLoad(index, noted->error());
    requested_ = 0;                             // this snapshot includes all that was applied
    if (!*size) return stopFor(size->error());  // the machine stays out of use
    isMachineOnWorker_ = false;
    lastApplied_ = newestSnapshot_ = index;
    lost_.erase(index);
    isWholeWanted_ = isStoreInDoubt_ = false;
    isLoadUnsynced_ = keepsState_;
    isNewestWhole_ = true;
    backlog_ = {};
    saveProblem_.clear();
    scheduleSnapshot(**size);
    host_.report(event::SnapshotLoaded{index});
    pendingRestore_ == Index{0} ? callbacks_.loaded() : loadIfDue();
  };
  host_.run(Worker::Machine, work, then);
}

}  // namespace raft::node
