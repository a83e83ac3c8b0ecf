#include "node/log_queue.h"

#include <memory>
#include <utility>

#include "wal/member_file.h"

namespace raft::node {

namespace {

// While the disk stalls. Raft survives lost messages, and later answers replace earlier ones.
constexpr std::uint64_t mostHeld = 4096;

}  // namespace

LogQueue::LogQueue(Host& host, wal::Folder& folder, wal::Log log, Duration pause, Step step)
    : host_(host),
      folder_(folder),
      log_(std::move(log)),
      pause_(pause),
      step_(std::move(step)),
      durableSnapshot_(log_.state().snapshot.lastIncludedIndex),
      endedAt_(host.now()) {}

bool LogQueue::letsPass(const Send& send) {
  if (send.after <= durable_) return true;
  if (held_.size() == mostHeld) held_.pop_front();
  held_.push_back(send);
  return false;
}

std::optional<Envelope> LogQueue::release() {
  if (held_.empty() || held_.front().after > durable_) return std::nullopt;
  Envelope envelope = std::move(held_.front().envelope);
  held_.pop_front();
  return envelope;
}

void LogQueue::turn(bool closing) {
  if (isBusy_) return;
  const bool hasWork = !queued_.empty() || memberFile_;
  if (!hasWork && isWitnessed_ && problem_.empty()) return;
  const bool hasPaused = host_.now() - endedAt_ >= pause_;
  const bool isDue = problem_.empty() ? hasWork || hasPaused || closing : hasPaused && !closing;
  if (!isDue) return;

  isBusy_ = true;
  const auto job = std::make_shared<Job>(
      Job{.memberFile = std::exchange(memberFile_, {}), .writes = std::exchange(queued_, {})});
  const auto then = [this, job] {
    isBusy_ = false;
    endedAt_ = host_.now();
    job->result ? succeed(*job) : fail(*job);
  };
  host_.run(
      Lane::Log, [this, job] { perform(*job); }, then);
}

// On the lane.
void LogQueue::perform(Job& job) {
  if (job.memberFile) job.result = wal::writeMemberFile(folder_, *job.memberFile);
  if (job.result) job.result = job.writes.empty() ? log_.seal() : log_.append(job.writes);
}

void LogQueue::succeed(const Job& job) {
  if (!std::exchange(problem_, {}).empty()) host_.report(event::LogWritableAgain{});
  isWitnessed_ = job.writes.empty();
  if (job.writes.empty()) return;
  durable_ = job.writes.back().id;
  durableSnapshot_ = log_.state().snapshot.lastIncludedIndex;
  step_(Written{durable_});
}

// The server asks for one new write with all that the failed and the queued ones had.
void LogQueue::fail(Job& job) {
  if (problem_.empty()) {
    reportDiskFailure(host_, event::DiskFailed::Operation::WriteLog, job.result.error().message);
  }
  problem_ = job.result.error().message;
  if (!memberFile_) memberFile_ = std::move(job.memberFile);
  if (job.writes.empty()) return;
  queued_.clear();
  step_(WriteFailed{job.writes.front().id});
}

}  // namespace raft::node
