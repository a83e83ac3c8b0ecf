#include "node/storage/log_queue.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "node/limits.h"
#include "raft/assert.h"
#include "raft/evicted.h"

namespace raft::node {

namespace {
// A repair that finds no room fills the disk for a moment, so it is seldom repeated.
constexpr Duration repairInterval = std::chrono::minutes(1);
}  // namespace

LogQueue::LogQueue(Host& host, wal::Folder& folder, wal::Log log, Duration delay, Step step)
    : host_(host),
      folder_(folder),
      log_(std::move(log)),
      delay_(delay),
      step_(std::move(step)),
      durableSnapshot_(log_.state().snapshot.lastIncludedIndex),
      lastJobEndedAt_(host.now()) {
  log_.enableRetiring();
}

void LogQueue::repair(const wal::Error& damage) {
  flaw_ = damage;
  needsRepair_ = true;
  repairAskedAt_ = host_.now();
}

void LogQueue::retryRepair() {
  if (!flaw_ || host_.now() < repairAskedAt_ + repairInterval) return;
  needsRepair_ = true;
  repairAskedAt_ = host_.now();
}

void LogQueue::forgetSegmentsBelow(std::uint64_t number) {
  forgottenBelow_ = number;
  index_.forgetSegmentsBelow(number);
}

bool LogQueue::isReadAtStart(Index index) const {
  const wal::EntryRun* run = index_.find(index);
  return run != nullptr && run->records.segment >= firstSegment();
}

// Of several that keep failing it keeps the last, since a snapshot that replaces that replaces all.
// That one may become readable, so a corrupt record is also the flaw, which lasts.
void LogQueue::onUnreadable(Index index, const wal::Error& error) {
  const Time now = host_.now();
  if (!flaw_ && error.code == wal::Error::Code::Damaged && isReadAtStart(index)) {
    flaw_ = error;
    repairAskedAt_ = now;  // no checkpoint gets past that entry yet
  }
  if (unreadable_ && unreadable_->index > index && now < unreadable_->lastAt + 2 * delay_) return;
  const Time firstAt = unreadable_ && unreadable_->index == index ? unreadable_->firstAt : now;
  unreadable_ = Unreadable{index, error, firstAt, now};
}

void LogQueue::onReadable(Index index) {
  if (!unreadable_ || unreadable_->index != index) return;
  unreadable_.reset();
  needsRepair_ = true;
}

bool LogQueue::holdUntilDurable(const Send& send) {
  if (send.after <= durable_) return false;
  if (held_.size() == host_.budgets().heldMessages) held_.pop_front();
  held_.push_back(send);
  return true;
}

std::optional<Envelope> LogQueue::takeReleased() {
  if (held_.empty() || held_.front().after > durable_) return std::nullopt;
  Envelope envelope = std::move(held_.front().envelope);
  held_.pop_front();
  return envelope;
}

std::uint64_t LogQueue::queuedBytes() const {
  std::uint64_t bytes = 0;
  for (const Write& write : queued_) {
    for (const Entry& entry : write.entries)
      bytes += entryOverheadBytes + entry.command.bytes().size();
  }
  return bytes;
}

Time LogQueue::commitsDueAt() const {
  if (commits_.entries().empty() || isBusy_ || !problem_.empty()) return Time::max();
  return lastJobEndedAt_ + std::min(delay_, maxCommitDelay);
}

void LogQueue::turn(bool closing) {
  if (isBusy_) return;
  if (std::exchange(needsRepair_, false) && flaw_) {
    const Log& log = log_.state().log;
    isDamaged_ |=
        evictUpTo_ == Index{0} && std::ranges::none_of(log.from(log.baseIndex() + 1), isEvicted);
    checkpointAt_ = host_.now();
  }
  log_.allowDeferring(mayDefer_ && !unreadable_);
  if (std::exchange(isDamaged_, false)) {
    log_.abandonSegments();
    isSealed_ = false;
  }
  if (host_.now() >= checkpointAt_) {
    checkpointAt_ = Time::max();
    log_.retryCheckpoint();
    isSealed_ = false;
  }
  if (host_.now() - lastJobEndedAt_ >= syncMemory) jobTimes_ = diskTimes_ = RecentTimes();
  const bool hasWork =
      !queued_.empty() || memberFile_ || isTestingDisk_ || host_.now() >= commitsDueAt();
  if (!hasWork && isSealed_ && commits_.entries().empty() && problem_.empty()) return;
  const bool hasWaited = host_.now() - lastJobEndedAt_ >= delay_;
  const bool isDue = problem_.empty() ? hasWork || hasWaited || closing : hasWaited && !closing;
  // A marker keeps a stale member from starting again, so it gets a try even on a failing disk.
  const bool hasNewMarker =
      memberFile_ && memberFile_->marker != Marker::None && !std::exchange(hasTriedMarker_, true);
  if (isDue || hasNewMarker) beginJob();
}

void LogQueue::beginJob() {
  isBusy_ = true;
  ++jobsBegun_;
  // A retry must write something, even if the log is sealed.
  const bool testsDisk = isTestingDisk_ || (!problem_.empty() && !memberFile_);
  const auto job = std::make_shared<Job>(Job{.memberFile = std::exchange(memberFile_, {}),
                                             .writes = std::exchange(queued_, {}),
                                             .commits = std::exchange(commits_, {}),
                                             .beganAt = host_.now(),
                                             .firstSegment = firstSegment(),
                                             .evictUpTo = std::exchange(evictUpTo_, 0),
                                             .keptOldSegments = log_.keepsOldSegments(),
                                             .testsDisk = testsDisk});
  const auto then = [this, job] {
    isBusy_ = false;
    if (job->testsDisk) isTestingDisk_ = false;
    lastRecords_ = log_.lastRecords();
    highestSegment_ = log_.highestSegment();
    if (job->firstSegment != firstSegment()) flaw_.reset();
    log_.forgetSegmentsBelow(forgottenBelow_);
    index_ = log_.index();
    if (const auto entry = log_.takeUnreadable()) onUnreadable(entry->index, entry->error);
    lastJobEndedAt_ = host_.now();
    lacksRoom_ = !job->result && job->result.error().code == wal::Error::Code::DiskFull;
    job->result ? onSuccess(*job) : onFailure(*job);
  };
  host_.run(Worker::Log, [this, job] { perform(*job); }, then);
}

// Runs on the worker.
void LogQueue::perform(Job& job) {
  log_.evictUpTo(job.evictUpTo);
  if (job.memberFile) job.result = writeRosterFile(folder_, *job.memberFile);
  const bool isEmpty = job.writes.empty() && job.commits.entries().empty() && !job.testsDisk;
  if (job.result)
    job.result = isEmpty ? log_.seal() : log_.append(job.writes, job.commits.entries());
}

void LogQueue::onSuccess(const Job& job) {
  if (!std::exchange(problem_, {}).empty()) host_.report(event::LogWritableAgain{});
  // A checkpoint has copied the entry.
  if (unreadable_ && unreadable_->index > log_.state().log.baseIndex() &&
      job.firstSegment != firstSegment())
    unreadable_.reset();
  const bool hasSnapshot = durableSnapshot_ != log_.state().snapshot.lastIncludedIndex;
  // The member file and a checkpoint take several syncs, and a vote takes one.
  if (!job.memberFile && !hasSnapshot) {
    jobTimes_.add(lastJobEndedAt_ - job.beganAt);
    diskTimes_.add(std::max(host_.logWorkEndedAt() - job.beganAt, Duration()));
  }
  // By then, the snapshot before this one is gone, unless a follower still fetches it.
  if (hasSnapshot || log_.keepsOldSegments() != job.keptOldSegments)
    checkpointAt_ = log_.keepsOldSegments() ? lastJobEndedAt_ + delay_ : Time::max();
  isSealed_ = job.writes.empty();
  if (job.writes.empty()) return;
  RAFT_ASSERT(job.writes.back().id > durable_, "writes become durable in order");
  durable_ = job.writes.back().id;
  durableSnapshot_ = log_.state().snapshot.lastIncludedIndex;
  step_(Written{durable_});
}

// The queued writes are dropped, because the server answers WriteFailed with one write that covers
// them all.
void LogQueue::onFailure(Job& job) {
  if (problem_.empty()) {
    reportDiskFailure(host_, event::DiskFailed::Operation::WriteLog, job.result.error());
  }
  problem_ = job.result.error().message;
  if (!memberFile_) memberFile_ = std::move(job.memberFile);
  job.commits.addAll(commits_.entries());
  commits_ = std::move(job.commits);
  if (job.writes.empty()) return;
  queued_.clear();
  step_(WriteFailed{job.writes.front().id});
}

}  // namespace raft::node
