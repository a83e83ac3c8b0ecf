// The first half of a recovery (rescue.h): it reads the survivor's state, and changes nothing.
#include <algorithm>
#include <format>
#include <utility>

#include "node/offline/rescue.h"
#include "node/offline/salvage.h"
#include "node/state/resume.h"
#include "node/state/snapshot_stream.h"
#include "node/state/store_files.h"
#include "wal/format.h"

namespace raft::node {

namespace {

wal::Result<RosterFile> readSurvivorsFile(wal::Folder& folder, const OptionNames& names) {
  const auto file = readRosterFile(folder);
  if (!file) return std::unexpected(file.error());
  const std::optional<RosterFile>& stored = *file;
  if (!stored)
    return std::unexpected(std::format("{} is not a data directory.", folder.pathOf("")));
  if (stored->marker != Marker::Restore) return *stored;
  return std::unexpected(whyNoStart(folder, *stored, names));
}

// Whether the store is this member's, and the log cannot lead up to it.
bool isStoreAhead(const Survivor& survivor, const Log& log) {
  const Mark stored = survivor.state.storedMark();
  return stored.directory == markOf(survivor.roster, 0, 0).directory &&
         stored.index >= log.baseIndex() && !log.matches(stored.index, stored.term);
}

// Sets Survivor::last. Refuses damage before it, and a state that is beyond it already.
wal::Result<> chooseLastEntry(const wal::Folder& folder, Survivor& survivor, const Log& log,
                              Marker marker, Index stopBefore, const OptionNames& names) {
  const Index stored = survivor.state.storedMark().index;
  const bool isAhead = isStoreAhead(survivor, log);
  const Index end = survivor.last = isAhead ? stored : log.lastIndex();
  // An interrupted recovery may have put its own state in place of the entries.
  if (marker == Marker::Recovery && (isAhead || end == log.baseIndex())) return {};
  std::optional<wal::Error>& damage = survivor.damage;
  if (isAhead && !damage) {
    damage.emplace(wal::Error::Code::Refused,
                   std::format("{}: the state machine's store has entry {}, which the log lacks. "
                               "So the log is cut short, or a stale copy.",
                               folder.pathOf(""), stored));
  }
  if (damage && end == Index{0}) return std::unexpected(*damage);
  if (damage && (stopBefore == Index{0} || stopBefore > end + 1)) {
    return std::unexpected(damage->followedBy(std::format(
        "The data up to entry {} is not affected. {}", end, howToStopBefore(end + 1, names))));
  }
  if (stopBefore == Index{0}) return {};
  if (stopBefore == Index{1} || stopBefore > end + 1) {
    return std::unexpected(
        wal::Error(wal::Error::Code::Refused,
                   std::format("{} ends at entry {}, so to stop before entry {} would {} nothing.",
                               folder.pathOf(""), end, stopBefore,
                               stopBefore == Index{1} ? "keep" : "discard")));
  }
  survivor.last = stopBefore - 1;
  const auto refusal = [&](std::string_view holder, Index entry, std::string_view advice) {
    return std::unexpected(wal::Error(
        wal::Error::Code::Refused,
        std::format("{}: {} includes entry {}, so a recovery cannot stop before entry {}.{}",
                    folder.pathOf(""), holder, entry, stopBefore, advice)));
  };
  if (survivor.last < log.baseIndex()) return refusal("its snapshot", log.baseIndex(), "");
  if (survivor.last >= stored) return {};
  return refusal("the state machine's store", stored, " Restore a backup instead.");
}

// Takes the store as it is. The other files give the time and the version, as far as they reach.
wal::Result<> trustStore(wal::Folder& folder, Survivor& survivor, const Log& log,
                         machine::Machine& machine) {
  if (log.baseIndex() != Index{0}) {
    const auto header = readSnapshot(folder, log.baseIndex(), survivor.state, SnapshotPart::Header);
    if (!header) return std::unexpected(header.error());
  }
  survivor.state.skipUpTo(survivor.last);
  const Index last = std::min(survivor.last, log.lastIndex());
  const auto replayed =
      replay(folder, log, survivor.log.index(), log.baseIndex(), last, survivor.state);
  if (!replayed) return std::unexpected(replayed.error());
  machine.version = std::max(machine.version, survivor.roster.version);
  return {};
}

std::uint64_t sizeOfSave(const machine::ReplicatedState& state) {
  struct Counter final : SnapshotSink {
    void write(std::string_view bytes) override { size += bytes.size(); }
    std::uint64_t size = 0;
  } counter;
  state.save(counter);
  return counter.size;
}

// A store is measured before it gets the entries, because save() needs a commit after them, which
// cannot be taken back.
wal::Result<> applyEntries(const Directory& directory, Survivor& survivor, const Log& log) {
  wal::Folder& folder = directory.folder();
  const Mark stored = survivor.state.storedMark();
  const wal::Result<Resumed> resumed =
      resume(directory, survivor.roster, log, survivor.log.index(), survivor.state, {});
  if (!resumed) return std::unexpected(resumed.error());
  const bool isKept = stored == resumed->applied && !resumed->isLoaded;
  survivor.needsCommit =
      survivor.state.machine().keepsState() && (!isKept || stored.index != survivor.last);
  const bool needsRoom = survivor.needsCommit && !survivor.needsNoCopy;
  if (needsRoom) survivor.copyBytes = isKept ? sizeOfSave(survivor.state) : resumed->snapshotBytes;
  const auto bytes = replay(folder, log, survivor.log.index(), resumed->applied.index,
                            survivor.last, survivor.state);
  if (!bytes) return std::unexpected(bytes.error());
  if (needsRoom) survivor.copyBytes += *bytes;
  return {};
}

// The replicated table has all of a lost member file that a new cluster needs.
wal::Result<> completeRoster(const wal::Folder& folder, Survivor& survivor) {
  Roster& roster = survivor.roster;
  roster.members = survivor.state.members();
  roster.version = survivor.state.version();
  const auto own = std::ranges::find(roster.members, roster.self.identity, &MemberRecord::identity);
  if (own == roster.members.end()) {
    return wal::missingFile(folder.pathOf(wal::memberFileName),
                            "the log ends before it says which member this is");
  }
  roster.self = *own;
  return {};
}

}  // namespace

wal::Result<Survivor> readSurvivor(wal::Folder& folder, machine::Machine& machine,
                                   const OptionNames& names, Index stopBefore) {
  const std::optional<std::uint64_t> orphan = identityWithoutMemberFile(folder);
  const wal::Result<RosterFile> stored =
      orphan ? RosterFile{{.starts = 1, .self = {.identity = *orphan}}}
             : readSurvivorsFile(folder, names);
  if (!stored) return std::unexpected(stored.error());
  const MachineVersion known = machine.knownVersion();
  if (auto fits = checkVersion(folder, stored->roster, known); !fits)
    return std::unexpected(fits.error());
  wal::Result<SalvagedLog> read = salvageLog(folder, stored->roster);
  if (!read) return std::unexpected(read.error());
  Survivor survivor{stored->roster, std::move(read->view), std::move(read->log),
                    machine::ReplicatedState(machine)};
  survivor.damage = read->damage;
  const wal::Result<Directory> directory = Directory::list(folder);
  if (!directory) return std::unexpected(directory.error());
  if (hasFailedSync(*directory, machine)) survivor.needsNoCopy = false;
  Log log = survivor.log.state().log;
  wal::Result<> result;
  if (survivor.damage || stored->marker == Marker::Recovery)
    result = skipToNewestSnapshot(folder, log);
  if (result) result = chooseLastEntry(folder, survivor, log, stored->marker, stopBefore, names);
  if (!result) return std::unexpected(result.error());
  if (survivor.last == Index{0} || (!orphan && survivor.roster.self.id == ServerId{0})) {
    return std::unexpected(
        std::format("{} has no entries, so it has nothing to keep.", folder.pathOf("")));
  }
  result = isStoreAhead(survivor, log) ? trustStore(folder, survivor, log, machine)
                                       : applyEntries(*directory, survivor, log);
  if (result && orphan) result = completeRoster(folder, survivor);
  if (!result) return std::unexpected(result.error());
  return survivor;
}

std::string howToStopBefore(Index entry, const OptionNames& names) {
  return std::format(
      "To recover only the entries before entry {}, set {} to {}. That entry and all later ones "
      "are then lost, even if they were acknowledged.",
      entry, names.stopBefore, entry);
}

}  // namespace raft::node
