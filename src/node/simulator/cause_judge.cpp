#include "node/simulator/cause_judge.h"

#include <algorithm>

namespace raft::node::simulator {

namespace {

// To notice a dead connection, to dial again, and to elect a leader.
constexpr Duration timeToSettle = 6s;

// An idle member pings once in its own election timeout, which may exceed a peer's patience.
bool hasRarePings(const Cluster& cluster, const SimulatedMember& listener) {
  return std::ranges::any_of(cluster.members, [&](const SimulatedMember& it) {
    return it.settings.electionTimeout >
           timeoutsUntilUnresponsive * listener.settings.electionTimeout;
  });
}

}  // namespace

bool CauseJudge::isCalmSince(Time time) const {
  const std::optional<Time> last = timeline_.disturbedUntil();
  return (!last || *last + timeToSettle < time) &&
         std::ranges::all_of(cluster_.members, &SimulatedMember::isUp);
}

CauseJudge::Given& CauseJudge::look(const SimulatedMember& member) {
  Given& given = given_[member.number()];
  given.wrongClock |= member.wallOffset != 0s;
  given.fullDisk |= member.folder.capacity() != UINT64_MAX;
  return given;
}

bool CauseJudge::anyHas(bool Given::* cause) {
  return std::ranges::any_of(cluster_.members, [&](const auto& it) { return look(it).*cause; });
}

bool CauseJudge::hasCause(const SimulatedMember& member, Error::Code code) {
  using enum Error::Code;
  const Given& given = look(member);
  const wal::MemoryFolder& folder = member.folder;
  const bool hasBadFile = given.damage || !folder.failedReads().empty();
  const bool hasBadWrite = given.fullDisk || !folder.failedWrites().empty();
  switch (code) {
    case WrongClock:
    case TimeAhead: return anyHas(&Given::wrongClock);
    case DiskFull:
    case DiskNearlyFull: return given.fullDisk;
    case NoRoom: return anyHas(&Given::fullDisk);
    case DiskSlow: return member.longestJob() >= 100ms;
    case DiskStalled: return member.longestJob() >= 4s;
    case FilesLost: return hasBadFile;
    case CannotWrite:
    case SnapshotFails: return hasBadFile || hasBadWrite;
    case ReplyLost: return given.fetch;
    case Diverged: return member.mayDiffer;
    case Overloaded:
      return member.serviceSettings.budgets.waitingBytes < Budgets().waitingBytes ||
             member.serviceSettings.budgets.pendingReads < Budgets().pendingReads;
    case OtherCluster:
    case AddressTaken:
    case Duplicate:
    case Stale:
    case MixedHistories: return hasMixUp_;
    case BootstrapWaits:
      if (hasRarePings(cluster_, member)) return true;
      [[fallthrough]];
    case CommitStalled:
    case FetchFails:
    case NoLeader:
    case Timeout: return hasMixUp_ || !isCalmSince(timeline_.now());
    case Stopped:                           // the stop needs a cause of its own (excuses.h)
    case CertificateExpiring: return true;  // only the host raises it
    default: return false;
  }
}

void CauseJudge::beforeStart(SimulatedMember& member) { look(member); }

void CauseJudge::beforeTurn(const SimulatedMember& member) {
  const bool mayLoad = look(member).fetch || member.store.hasFailedSync || hasMixUp_;
  if (judgesRewrites && member.store.syncs && member.store.rewrites != 0 && !mayLoad)
    timeline_.fail(member.name() + " rewrites its store, although no sync has failed");
}

void CauseJudge::reported(const SimulatedMember& member, const Event& event) {
  Given& given = look(member);
  given.fetch |= std::holds_alternative<event::SnapshotFetchStarted>(event);
  const auto* alarm = std::get_if<event::AlarmRaised>(&event);
  // A crash within a load leaves data without this member's mark.
  const bool mayHaveOtherData =
      !member.store.tellsOfData || cluster_.checks.firstState != 0 || member.store.loads != 0;
  const bool isNeedless =
      alarm != nullptr ? !hasCause(member, alarm->code)
                       : std::holds_alternative<event::StoreCopied>(event) && !mayHaveOtherData;
  if (isNeedless && !member.folder.isPowerCut())
    timeline_.fail(member.name() + " reports without cause: " + sentenceOf(event));
}

void CauseJudge::failed(const SimulatedMember& member, const Error& error, bool isLate) {
  const bool hasWaited = error.code == Error::Code::Timeout || error.code == Error::Code::NoLeader;
  if ((isLate && hasWaited) || member.folder.isPowerCut() || hasCause(member, error.code)) return;
  timeline_.fail(member.name() + " fails a call without cause: " + error.message);
}

}  // namespace raft::node::simulator
