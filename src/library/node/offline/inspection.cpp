#include "node/offline/inspection.h"

#include <algorithm>
#include <utility>

#include "machine/replicated.h"
#include "node/directory/read_only_folder.h"
#include "node/state/snapshot_stream.h"
#include "raft/drawn_term.h"

namespace raft::node {

namespace {

// Returns the first error that a start would meet.
wal::Result<> dryRunStart(wal::Folder& folder, machine::Machine& machine, Inspection& found) {
  if (const std::optional<std::uint64_t> orphan = identityWithoutMemberFile(folder)) {
    // An operator chooses the survivor of a recovery by its last entry.
    const Roster roster{.starts = 1, .self = {.identity = *orphan}};
    if (const auto log = readLog(folder, roster, Settings().segmentBytes))
      found.log = LogSummary::of(log->state());
  }
  const auto file = readRosterFile(folder);
  if (!file) return std::unexpected(file.error());
  found.member = *file;
  if (!found.member) return {};
  wal::Result<> known = checkVersion(folder, found.member->roster, machine.knownVersion());
  if (!known) return known;
  const auto log = readLog(folder, found.member->roster, Settings().segmentBytes);
  if (!log) return std::unexpected(log.error());
  found.log = LogSummary::of(log->state());
  if (!log->state().snapshot.exists()) return {};
  machine::ReplicatedState state(machine);
  const auto loaded = readSnapshot(folder, log->state().snapshot.lastIncludedIndex, state);
  found.hasBareHeader = state.hasReadBareHeader;
  if (!loaded && !found.hasBareHeader) return std::unexpected(loaded.error());
  return {};
}

}  // namespace

LogSummary LogSummary::of(const Persistent& state) {
  return {numberOf(state.currentTerm), state.log.baseIndex(), state.log.lastIndex(),
          numberOf(state.log.lastTerm())};
}

Inspection::Verdict Inspection::verdict() const {
  const auto isTooNew = [](const wal::Damage& each) {
    return !each.isHarmless && each.code == wal::Error::Code::TooNew;
  };
  if (std::ranges::any_of(survey.damage, isTooNew)) return Verdict::NeedsUpgrade;
  if (!std::ranges::all_of(survey.damage, &wal::Damage::isHarmless)) return Verdict::Damaged;
  if (!member) return Verdict::Empty;
  if (member->marker == Marker::Stale) return Verdict::Stale;
  if (member->marker != Marker::None) return Verdict::Unfinished;
  return member->roster.self.state == MemberRecord::State::Removed ? Verdict::Removed
                                                                   : Verdict::Whole;
}

wal::Result<Inspection> inspect(wal::Folder& folder, machine::Machine& machine) {
  Inspection found;
  ReadOnlyFolder guarded(folder);
  const wal::Result<> start = dryRunStart(guarded, machine, found);
  std::optional<std::uint64_t> identity;
  if (found.member) identity = found.member->roster.self.identity;
  wal::Result<wal::Survey> survey = wal::survey(guarded, identity);
  if (!survey) return std::unexpected(survey.error());
  found.survey = std::move(*survey);
  if (!start) found.survey.add(wal::Damage::of(folder, start.error()));
  return found;
}

wal::Result<Inspection> confirmDamage(wal::Folder& folder, machine::Machine& machine,
                                      Inspection first) {
  if (first.survey.damage.empty()) return first;
  wal::Result<Inspection> second = inspect(folder, machine);
  if (!second) return second;
  std::erase_if(second->survey.damage, [&](const wal::Damage& each) {
    return std::ranges::none_of(first.survey.damage, [&](const wal::Damage& earlier) {
      return earlier.file == each.file && earlier.offset == each.offset &&
             earlier.code == each.code;
    });
  });
  if (!second->log) second->log = first.log;
  return second;
}

}  // namespace raft::node
