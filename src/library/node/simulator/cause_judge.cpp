#include "node/simulator/cause_judge.h"

#include <algorithm>

namespace raft::node::simulator {

namespace {

// To notice a dead connection, to dial again, and to elect a leader.
Duration timeToSettle(const Cluster& cluster) {
  Duration timeout = Settings().electionTimeout;
  for (const SimulatedMember& it : cluster.members)
    timeout = std::max(timeout, it.settings.electionTimeout);
  return 20 * timeout;
}

}  // namespace

bool CauseJudge::isCalmSince(Time time) const {
  const std::optional<Time> last = timeline_.disturbedUntil();
  return (!last || *last + timeToSettle(cluster_) < time) &&
         std::ranges::all_of(cluster_.members, &SimulatedMember::isUp);
}

bool CauseJudge::hasFailedSince(const SimulatedMember& member, Time time,
                                std::optional<Error::Code> code) {
  return std::ranges::any_of(given_[member.number()].failures, [&](const auto& it) {
    return it.second >= time && it.first == code.value_or(it.first);
  });
}

CauseJudge::Given& CauseJudge::look(const SimulatedMember& member) {
  Given& given = given_[member.number()];
  if (member.wallOffset != 0s) given.wrongClock = timeline_.now();
  if (member.folder.capacity() != UINT64_MAX) given.fullDisk = timeline_.now();
  return given;
}

// Another fault may keep a member from noticing one.
bool CauseJudge::isRecent(std::optional<Time> time) const {
  return time &&
         std::max(time, timeline_.disturbedUntil()) >= timeline_.now() - timeToSettle(cluster_);
}

std::optional<Time> CauseJudge::latest(std::optional<Time> Given::* cause) {
  std::optional<Time> last;
  for (const SimulatedMember& member : cluster_.members) last = std::max(last, look(member).*cause);
  return last;
}

bool CauseJudge::hasCause(const SimulatedMember& member, Error::Code code) {
  using enum Error::Code;
  const Given& given = look(member);
  const wal::MemoryFolder& folder = member.folder;
  const bool hasBadFile = given.damage || !folder.failedReads().empty();
  const bool hasBadWrite = isRecent(given.fullDisk) || !folder.failedWrites().empty();
  // What the careless operator does lasts until its repair.
  const bool isDisturbed = !member.isChecked || !isCalmSince(timeline_.now());
  switch (code) {
    case WrongClock: return isRecent(latest(&Given::wrongClock));
    case TimeAhead: return latest(&Given::wrongClock).has_value();
    case DiskFull:
    case DiskNearlyFull: return isRecent(given.fullDisk);
    case NoRoom: return isRecent(latest(&Given::fullDisk));
    case Busy:
    case DiskSlow: return member.longestJob() >= 100ms;
    case DiskStalled: return member.longestJob() >= 4s;
    case FilesLost: return hasBadFile;
    case CannotWrite:
    case SnapshotFails: return hasBadFile || hasBadWrite;
    case ReplyLost: return given.fetch && given.loading >= timeline_.now() - 1s;
    case Diverged: return member.mayDiffer;
    case Overloaded:
      return member.serviceSettings.budgets.waitingBytes < Budgets().waitingBytes ||
             member.serviceSettings.budgets.pendingReads < Budgets().pendingReads;
    case OtherCluster:
    case AddressTaken:
    case Replaced: return hasMixUp_ && isDisturbed;
    case Duplicate:
    case Stale:
    case MixedHistories: return hasCopy_ && isDisturbed;
    case BootstrapWaits:
    case CommitStalled:
    case FetchFails:
    case NoLeader:
    case Timeout: return isDisturbed;
    case Stopped:                           // the stop needs a cause of its own (excuses.h)
    case CertificateExpiring: return true;  // only the host raises it
    default: return false;
  }
}

void CauseJudge::beforeStart(SimulatedMember& member) { look(member); }

void CauseJudge::beforeTurn(const SimulatedMember& member) {
  const Given& given = look(member);
  const bool mayLoad = given.fetch || given.copy || member.store.hasFailedSync;
  if (member.store.rewrites != 0 && !mayLoad)
    timeline_.fail(member.name() + " rewrites its store, although no sync has failed");
}

void CauseJudge::reported(const SimulatedMember& member, const Event& event) {
  Given& given = look(member);
  given.fetch |= std::holds_alternative<event::SnapshotFetchStarted>(event);
  if (std::holds_alternative<event::SnapshotLoaded>(event)) given.loading = timeline_.now();
  const auto* alarm = std::get_if<event::AlarmRaised>(&event);
  if (alarm != nullptr && !hasCause(member, alarm->code) && !member.folder.isPowerCut())
    timeline_.fail(member.name() + " reports without cause: " + sentenceOf(event));
}

void CauseJudge::failed(const SimulatedMember& member, const Error& error, bool isLate) {
  given_[member.number()].failures[error.code] = timeline_.now();
  const bool hasWaited = error.code == Error::Code::Timeout || error.code == Error::Code::NoLeader;
  if ((isLate && hasWaited) || member.folder.isPowerCut() || hasCause(member, error.code)) return;
  timeline_.fail(member.name() + " fails a call without cause: " + error.message);
}

}  // namespace raft::node::simulator
