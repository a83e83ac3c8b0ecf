// The workers of a simulated member, and the time that their jobs take.
#include <utility>

#include "node/simulator/member.h"
#include "raft/fields.h"

namespace raft::node::simulator {

namespace {

constexpr auto crashesOnWorker = std::to_array<std::string_view>(
    {"crashes in a job of the log", "crashes in a job of the machine", "crashes in a transfer"});
static_assert(std::size(crashesOnWorker) == enumeratorCount<Worker>);

}  // namespace

void SimulatedMember::run(Worker worker, std::function<void()> work, std::function<void()> then) {
  Jobs& jobs = process_->workers[std::to_underlying(worker)];
  jobs.waiting.push_back({std::move(work), std::move(then)});
  jobs.givenAt.push_back(timeline_.now());
  if (jobs.waiting.size() == 1) postWork(worker);
  linger();
}

void SimulatedMember::postWork(Worker worker) {
  const int factor = worker == Worker::Machine ? 20 : 1;
  post(timeline_.now() + timeline_.upTo(factor * jobTime), [this, worker] { work(worker); });
}

void SimulatedMember::work(Worker worker) {
  Jobs& jobs = process_->workers[std::to_underlying(worker)];
  if (timeline_.now() < jobs.stalledUntil) {
    return post(jobs.stalledUntil, [this, worker] { work(worker); });
  }
  if (plannedCrash_ && plannedCrash_->worker == worker) {
    folder.cutPowerAfter(plannedCrash_->operations);
    plannedCrash_.reset();
  }
  const Duration before = diskTime();
  const std::uint64_t commands = contents.commands;
  if (!survives(jobs.waiting.front().work)) return;
  if (contents.commands != commands && process_->node->hasMachine())
    timeline_.fail(name() + " lets others read a machine that a worker loads");
  if (folder.isPowerCut()) {
    ++timeline_.counters["crashes in a job"];
    ++timeline_.counters[crashesOnWorker[std::to_underlying(worker)]];
    return;
  }
  jobs.done.push_back(std::move(jobs.waiting.front().then));
  jobs.waiting.pop_front();
  // A real worker does not wait while the node is busy.
  const Time endedAt =
      ownTime(std::max(jobs.givenAt.back(), jobs.stalledUntil)) + (diskTime() - before);
  jobs.stalledUntil = timeline_.now() + (diskTime() - before);
  if (!jobs.waiting.empty()) postWork(worker);
  post(jobs.stalledUntil + timeline_.upTo(jobTime), [this, &jobs, endedAt] {
    process_->workEndedAt = endedAt;
    process_->longestJob = longestJob();
    jobs.givenAt.pop_front();
    jobs.done.front()();
    jobs.done.pop_front();
    wake();
  });
}

Duration SimulatedMember::longestJob() const {
  Duration longest = process_->longestJob;
  for (const Jobs& jobs : process_->workers) {
    if (!jobs.givenAt.empty())
      longest = std::max(longest, std::max(timeline_.now(), busyUntil_) - jobs.givenAt.front());
  }
  return longest;
}

// The time that all syncs so far have taken.
Duration SimulatedMember::diskTime() const {
  return syncTime * static_cast<Duration::rep>(folder.syncs()) +
         timeFor(folder.syncedBytes(), diskBytesPerSecond);
}

}  // namespace raft::node::simulator
