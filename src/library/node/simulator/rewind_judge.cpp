#include "node/simulator/rewind_judge.h"

#include <algorithm>
#include <format>
#include <ranges>

#include "machine/replicated.h"
#include "node/limits.h"
#include "node/storage/restore_points.h"
#include "wal/format.h"
#include "wal/segment.h"

namespace raft::node::simulator {

namespace {

// A torn write can leave a record that is almost whole. No member can tell that from a flipped bit.
bool hasTornRetiredRecord(const SimulatedMember& member) {
  return std::ranges::any_of(member.folder.files(), [&](const auto& file) {
    const auto number = wal::numberInName(wal::retiredPrefix, file.first);
    if (!number || !member.folder.isTorn(file.first)) return false;
    wal::MemoryFolder copy;  // which meets none of the planned faults
    copy.put(file.first, file.second);
    const std::uint64_t identity = wal::identityOfSegment(copy, file.first).value_or(0);
    const auto header = wal::readSegmentHeader(copy, identity, *number, wal::retiredPrefix);
    if (!header) return false;
    auto reader = wal::SegmentReader::open(copy, *header, 0);
    if (!reader) return false;
    reader->forgetChain();
    while (reader->next().value_or(std::nullopt)) {
      if (reader->hasRepaired()) return true;
    }
    return false;
  });
}

// rewind() takes no class that keeps its state.
bool canRewind(const SimulatedMember& member) {
  return member.isChecked && !member.keepsState && !member.mayDiffer;
}

bool reaches(const SimulatedMember& member, const std::map<std::string, std::string>& files,
             Index index) {
  wal::MemoryFolder copy;
  for (const auto& [name, bytes] : files) copy.put(name, bytes);
  const auto found = rewind(copy, *member.blankMachine(UINT32_MAX), {.index = index});
  return found && found->committed >= index;
}

}  // namespace

void RewindJudge::beforeStart(SimulatedMember& member) {
  noteStop(member);
  members_[member.number()].compareAt = timeline_.now() + 300ms;  // after its first removals
  members_[member.number()].unwrittenBytes = 0;
  noteRoom(member);
  if (std::exchange(members_[member.number()].applied, 0) != Index{0} && canRewind(member))
    check(member);
}

void RewindJudge::afterTurn(const SimulatedMember& member) {
  noteRoom(member);
  Progress& progress = members_[member.number()];
  if (timeline_.now() >= progress.compareAt) checkRestart(member);
  if (progress.applied >= progress.known || !canRewind(member) || member.folder.isPowerCut() ||
      !member.runningNode()->hasMachine())
    return;
  const Index applied = member.status().lastApplied;
  if (std::exchange(progress.applied, applied) == applied) return;
  const std::uint64_t digest = member.digest();
  if (digests_.emplace(applied, digest).first->second != digest)
    timeline_.fail(std::format("{} has another state after entry {}", member.name(), applied));
  if (member.serviceSettings.history != 0s && timeline_.oneIn(60)) check(member);
}

void RewindJudge::stepped(const SimulatedMember& member, const Effects& effects,
                          const Server& server) {
  if (!member.isChecked) return;
  Progress& progress = members_[member.number()];
  if (effects.more->restore) progress.fetched = server.log.baseIndex();
  // A member that begins with a snapshot has never had the history before it.
  if (progress.stored == Index{0}) progress.excused = std::max(progress.excused, progress.fetched);
  progress.known = std::max(progress.known, server.commitIndex);
  progress.stored = std::max(progress.stored, std::min(server.commitIndex, server.durableIndex));
  progress.unwrittenBytes = 0;
  const Index written = std::max(server.durableIndex, server.log.baseIndex());
  for (const Entry& entry : server.log.from(std::min(written, server.log.lastIndex()) + 1))
    progress.unwrittenBytes += entryOverheadBytes + entry.command.bytes().size();
  Index index = effects.apply.first;
  for (const Entry& entry : effects.apply.entries)
    noteCommit(std::exchange(index, index + 1), entry);
}

bool RewindJudge::hasFlippedBit(const SimulatedMember& member) {
  return causes_.hasDamage(member) && !member.folder.flippedFiles().empty();
}

// Another copy of all its files is more than a member can need, with the margins of a small disk.
void RewindJudge::noteRoom(const SimulatedMember& member) {
  const wal::MemoryFolder& folder = member.folder;
  if (folder.capacity() == UINT64_MAX) return;
  Progress& progress = members_[member.number()];
  const std::uint64_t bytes = folder.usedBytes() + progress.unwrittenBytes;
  progress.hasLackedRoom |= folder.freeInodes() < 3 || folder.capacity() < (5 * bytes / 2) + 30'000;
}

void RewindJudge::reported(const SimulatedMember& member, const Event& event) {
  if (std::holds_alternative<event::Stopped>(event)) noteStop(member);
}

// Of several quick restarts, the first counts.
void RewindJudge::noteStop(const SimulatedMember& member) {
  Progress& progress = members_[member.number()];
  progress.compareAt = Time::max();
  if (progress.filesAtStop.empty() && member.serviceSettings.history != 0s)
    progress.filesAtStop = member.folder.files();
}

// It tries each snapshot, and the entry before, which needs all the log since the last one.
void RewindJudge::checkRestart(const SimulatedMember& member) {
  Progress& progress = members_[member.number()];
  progress.compareAt = Time::max();
  const auto before = std::exchange(progress.filesAtStop, {});
  if (!canRewind(member) || hasFlippedBit(member)) return;
  for (const std::string& name : before | std::views::keys) {
    const std::optional<std::uint64_t> snapshot = wal::numberInName(wal::snapshotPrefix, name);
    if (!snapshot) continue;
    for (const Index index : {*snapshot - 1, *snapshot}) {
      if (index <= progress.deleted || index > progress.stored || !times_.contains(index) ||
          !isWithinHistory(member, index))
        continue;
      ++timeline_.counters["rewinds across a restart"];
      if (!reaches(member, member.folder.files(), index) && reaches(member, before, index))
        timeline_.fail(std::format("a restart takes entry {} from {}", index, member.name()));
    }
  }
}

void RewindJudge::lostHistory(const SimulatedMember& member, const HistoryLoss& loss) {
  noteRoom(member);
  Progress& progress = members_[member.number()];
  const auto hasCause = [&] {
    switch (loss.cause) {
      case HistoryLoss::Cause::SwitchedOff: return member.serviceSettings.history == 0s;
      case HistoryLoss::Cause::NoRoom:
        return progress.hasLackedRoom && causes_.hasCause(member, Error::Code::DiskFull);
      case HistoryLoss::Cause::Damage:
        return causes_.hasCause(member, Error::Code::FilesLost) || hasTornRetiredRecord(member);
      case HistoryLoss::Cause::Fetch: break;
    }
    return !member.isChecked || loss.before == progress.fetched;
  };
  if (!hasCause()) timeline_.fail(member.name() + " reports without cause: " + sentenceOf(loss));
  ++timeline_.counters["losses of history"];
  progress.excused = std::max(progress.excused, loss.before);
  if (loss.cause != HistoryLoss::Cause::Fetch) progress.deleted = progress.excused;
}

void RewindJudge::noteCommit(Index index, const Entry& entry) {
  if (times_.contains(index)) return;
  const Duration time = timeOfEntry(entry);
  if (time == 0s) return;
  hasTimeFallen_ |= machine::holds<machine::SetTime>(entry.command.bytes()) ||
                    (!times_.empty() && time < times_.rbegin()->second);
  times_[index] = time;
  lead_ = std::max(lead_, time - cluster_.checks.time.trueTime());
}

bool RewindJudge::isWithinHistory(const SimulatedMember& member, Index index) const {
  const auto later = std::ranges::subrange(times_.find(index), times_.end()) | std::views::values;
  const Duration age = cluster_.checks.time.trueTime() + lead_ - std::ranges::min(later);
  return age + 100ms < member.serviceSettings.history;
}

void RewindJudge::check(const SimulatedMember& member) {
  const Index stored = members_[member.number()].stored;
  if (stored == Index{0}) return;
  const Index committed = std::max(stored, checkAt(member, {}, true));
  const auto count = std::distance(times_.begin(), times_.upper_bound(committed));
  if (count == 0) return;
  const auto place = timeline_.random.below(static_cast<std::uint64_t>(count));
  const auto& [index, time] = *std::next(times_.begin(), static_cast<std::int64_t>(place));
  const bool mustReach =
      isWithinHistory(member, index) && index > members_[member.number()].excused;
  if (mustReach && index < member.status().snapshotIndex)
    ++timeline_.counters["rewinds behind a snapshot"];
  checkAt(member, {.index = index}, mustReach);
  if (!hasTimeFallen_) checkAt(member, {.time = time}, mustReach);
  if (mustReach) checkAt(member, {.index = committed}, true, index);  // the log replaces snapshots
}

void RewindJudge::checkIdle(const SimulatedMember& member) {
  const Index stored = members_[member.number()].stored;
  // A kill just after a commit leaves no record of it, and only a leader can tell it again.
  timeline_.runUntil([&] { return member.isUp() && member.status().commitIndex >= stored; }, 15s);
  timeline_.run(1s);
  if (checkAt(member, {}, true) < stored && !hasFlippedBit(member))
    timeline_.fail(std::format("a rewind of {} doubts the old commit {}", member.name(), stored));
}

// Returns the last entry that the rewind calls committed. Later snapshots than the given one rot.
Index RewindJudge::checkAt(const SimulatedMember& member, const RewindTarget& target,
                           bool mustReach, Index lastWholeSnapshot) {
  const auto fail = [&](const std::string& why) {
    timeline_.fail(std::format("a rewind of {} {}", member.name(), why));
  };
  wal::MemoryFolder copy;
  for (const auto& [name, bytes] : member.folder.files()) {
    copy.put(name, bytes);
    if (wal::numberInName(wal::snapshotPrefix, name) > lastWholeSnapshot.value && !bytes.empty())
      copy.flipBit(name, timeline_.random.below(8 * bytes.size()));
  }
  const auto machine = member.blankMachine(UINT32_MAX);
  const auto found = rewind(copy, *machine, target);
  const bool isWhole = !hasFlippedBit(member);
  if (!found) {
    if (mustReach && isWhole) fail(std::format("fails: {}", found.error().message));
    return 0;
  }
  const Index last = found->last;
  if (last != target.index.value_or(last) || found->time > target.time)
    fail(std::format("misses its target, at entry {}", last));
  const Progress& truth = members_[member.number()];
  if (found->committed > truth.known)
    fail(std::format("calls entry {} committed", found->committed));
  // A log that damage has cut short may lack the records that replaced its uncommitted entries.
  const bool isCutShort = found->logEnd < truth.stored;
  if (isCutShort && isWhole) fail(std::format("misses the committed entry {}", truth.stored));
  const Index committed = isCutShort ? found->committed : std::max(found->committed, truth.stored);
  ++timeline_.counters[last > committed ? "rewinds with uncommitted entries" : "rewinds"];
  if (last > committed) return found->committed;
  if (digests_.contains(last) && digests_.at(last) != machine->digest())
    fail(std::format("has a wrong state after entry {}", last));
  const auto next = times_.upper_bound(last);
  if (!target.index && next != times_.end() && next->first <= committed &&
      next->second <= target.time)
    fail(std::format("stops early, at entry {}", last));
  return found->committed;
}

}  // namespace raft::node::simulator
