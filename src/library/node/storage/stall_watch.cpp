#include "node/storage/stall_watch.h"

#include <algorithm>
#include <format>
#include <utility>

#include "node/limits.h"
#include "node/words.h"

namespace raft::node {

void StallWatch::tick(std::uint64_t dataBytes) {
  // While the whole process is paused, its workers are not to blame.
  const Time now = host_.now();
  const Duration passed =
      std::min(now - std::exchange(lastTickAt_, now), settings_.electionTimeout);
  const bool isSameJob = std::exchange(logJob_, log_.jobsBegun()) == log_.jobsBegun();
  logWaited_ = log_.isBusy() && isSameJob ? logWaited_ + passed : Duration::zero();
  if (settings_.reserveBytes == 0) return;
  judgeSyncs();
  const Duration machineWaited = advance(machine_, passed);
  const Duration transferWaited = advance(transfer_, passed);
  const Duration snapshotTime =
      maxSnapshotTime + std::chrono::seconds(dataBytes / minSnapshotBytesPerSecond);

  const auto sentence = [&](const char* what, Duration waited) {
    return std::format(
        "{}{} has not ended for {}. Check that disk, and replace the member if this lasts.", what,
        folder_.pathOf(""), spanText(waited));
  };
  alarms_.set(Error::Code::DiskStalled,
              isLogStalled()                     ? sentence("A write of the log in ", logWaited_)
              : transferWaited >= maxDiskJobTime ? sentence("A file operation in ", transferWaited)
              : machineWaited >= snapshotTime    ? sentence("Work on a snapshot in ", machineWaited)
                                                 : "");
}

void StallWatch::judgeSyncs() {
  const auto judge = [](bool& isSlow, Duration time) {
    return isSlow = time >= (isSlow ? recoveredSyncTime : slowSyncTime);
  };
  const Duration disk = log_.diskTime();
  const Duration delay = log_.syncTime() - disk;
  alarms_.set(Error::Code::DiskSlow,
              judge(isSlow_, disk)
                  ? std::format("A write of the log in {} takes {} ms, so commands and elections "
                                "are slow. Use a faster disk, or a dedicated one.",
                                folder_.pathOf(""), disk / std::chrono::milliseconds(1))
                  : "");
  alarms_.set(Error::Code::Busy,
              judge(isBusy_, delay)
                  ? std::format("Long commands, such as scripts, or a lack of CPU time delay each "
                                "write of this member by {} ms. Its disk is not the cause. Split "
                                "the long commands, or give the member more CPU time.",
                                delay / std::chrono::milliseconds(1))
                  : "");
}

// Returns for how long the probe has been in the queue.
Duration StallWatch::advance(Probe& probe, Duration passed) {
  probe.waited += passed;
  if (probe.isQueued) return probe.waited;
  if (probe.waited < workerProbeInterval) return {};
  probe = {probe.worker, true};
  host_.run(probe.worker, [] {}, [&probe] { probe = {probe.worker}; });
  return {};
}

}  // namespace raft::node
