#include "node/storage/rescue.h"

#include <algorithm>
#include <memory>
#include <tuple>
#include <utility>

#include "node/state/resume.h"
#include "node/state/snapshot_stream.h"
#include "node/words.h"
#include "raft/random.h"
#include "wal/format.h"
#include "wal/member_file.h"

namespace raft::node {

namespace {

// See isRecoveredCluster().
std::uint64_t drawCluster(std::uint64_t seed) {
  return 2 * (Random::stream(seed, 0, 1).next() | 1);
}

Roster singleMemberRoster(const Roster& before, MachineVersion version, std::uint64_t cluster) {
  MemberRecord self = before.self;
  self.state = MemberRecord::State::Present;
  return {.cluster = cluster,
          .starts = before.starts + 1,
          .self = self,
          .members = {self},
          .hasRaise = version != MachineVersion{1},
          .version = version};
}

bool hasCommands(const Log& log) {
  return std::ranges::any_of(log.from(log.baseIndex() + 1), [](const Entry& entry) {
    return entry.type == EntryType::Command &&
           machine::holds<machine::CommandBatch>(entry.command.bytes());
  });
}

// The log and the member file cannot change atomically. So a marker prevents a start while the log
// is new and the cluster id is old. The snapshot is saved before the marker: no log names it yet,
// so a full disk leaves the old folder intact.
wal::Result<std::uint64_t> bootstrapAlone(wal::Folder& folder, Survivor& survivor, Marker work,
                                          std::uint64_t cluster) {
  const Roster roster = singleMemberRoster(survivor.roster, survivor.state.version(), cluster);
  const Index index = survivor.log.state().log.lastIndex() + 1;
  const Term term = survivor.log.state().currentTerm + 1;
  survivor.state.keepOnly(roster.self);
  if (survivor.state.machine().keepsState()) {
    // The machine's store gets entries that may not be committed, so the old member must not start
    // again.
    if (auto marked = writeRosterFile(folder, {survivor.roster, work}); !marked)
      return std::unexpected(marked.error());
    // The entries may have come from the page cache.
    if (auto synced = survivor.log.append({}); !synced) return std::unexpected(synced.error());
    survivor.state.commit(
        markOf(roster, survivor.last, survivor.log.state().log.term(survivor.last)));
  }
  const auto save = [&](SnapshotSink& sink) { survivor.state.save(sink); };
  const bool mayBeStub = survivor.state.mayBeStub && hasCommands(survivor.log.state().log) &&
                         !survivor.state.machine().keepsState();
  auto saved = saveSnapshot(folder, index, Settings().blockBytes, save,
                            mayBeStub ? IfEmpty::Discard : IfEmpty::Save);
  if (!saved) return saved;
  if (*saved == 0) {
    return std::unexpected(wal::Error(
        wal::Error::Code::Refused,
        "The state machine's save() gives no bytes, so a recovery would lose its commands. Nothing "
        "was changed. Implement save(), or bootstrap a new cluster if the state is empty."));
  }

  Write write{.id = 0, .currentTerm = term};
  write.snapshot = Snapshot{.lastIncludedIndex = index,
                            .lastIncludedTerm = term,
                            .configuration = ServerSet{roster.self.id}};
  wal::Result<> result = writeRosterFile(folder, {survivor.roster, work});
  survivor.log.forgetCommits();
  if (result) result = survivor.log.append({&write, 1});
  if (result) result = writeRosterFile(folder, {roster});
  if (result) result = wal::keepOnlySnapshot(folder, index);
  if (!result) return std::unexpected(result.error());
  survivor.state.commit(markOf(roster, index, term));
  return roster.cluster;
}

// The file of a restore that has begun, or of a member that no cluster has admitted. Nothing if the
// folder is empty. It refuses any other folder.
wal::Result<std::optional<RosterFile>> memberWithoutData(wal::Folder& folder,
                                                         const OptionNames& options) {
  auto names = folder.list();
  if (!names) return std::unexpected(names.error());
  std::erase(*names, "lost+found");  // the folder may be a disk of its own
  std::erase(*names, "member.tmp");
  std::erase(*names, "reserve");
  std::erase(*names, "lock");
  if (names->empty()) return std::nullopt;
  std::optional<RosterFile> file = readRosterFile(folder).value_or(std::nullopt);
  if (file && (file->marker == Marker::Restore || file->roster.self.id == ServerId{0})) return file;
  const std::string refusal =
      words(folder.pathOf(""), " is not empty: it has ", std::ranges::min(*names),
            ". Nothing was changed. Restore into a new directory");
  return std::unexpected(
      words(refusal, file ? ", or start its member " + options.withoutRestore : "", "."));
}

wal::Result<> unmark(wal::Folder& folder, const std::optional<RosterFile>& before) {
  return before ? writeRosterFile(folder, *before) : wal::removeMemberFile(folder);
}

// If a constructor throws and leaves files, the next restore needs the marker.
machine::Machine& makeOrUnmark(wal::Folder& folder, const GetMachine& getMachine,
                               const std::optional<RosterFile>& before) {
  const auto names = folder.list();
  machine::Machine* made = nullptr;
  const std::shared_ptr<void> onExit(nullptr, [&](void*) {
    if (made != nullptr || !names) return;
    const auto left = folder.list();
    if (left && left->size() == names->size()) std::ignore = unmark(folder, before);
  });
  made = &getMachine();
  return *made;
}

wal::Result<> loadBackup(machine::Machine& machine, const Restore& restore) {
  if (restore.version > machine.knownVersion()) {
    return std::unexpected(
        wal::Error(wal::Error::Code::TooNew,
                   needsVersion(restore.backupPath, restore.version, machine.knownVersion())));
  }
  bool isDoubtful = false;
  const wal::Result<bool> isLoaded = loadBlocks(restore.backup, [&](SnapshotSource& source) {
    machine.version = source.version = restore.version;
    if (!machine.load(source)) return false;
    const auto save = [&](SnapshotSink& sink) { machine.save(sink); };
    isDoubtful =
        source.isAmbiguous && (machine.keepsState() || !savesSameBytes(save, restore.backup));
    return true;
  });
  if (!isLoaded)
    return std::unexpected(isLoaded.error().followedBy("Use another copy of the backup."));
  if (isDoubtful) return std::unexpected(doubtfulLoad());
  if (*isLoaded) return {};
  return std::unexpected(
      wal::Error(wal::Error::Code::Refused,
                 words(restore.backupPath, " is whole, but this program cannot read its ",
                       "data. Use the release that wrote it.")));
}

wal::Result<RosterFile> readSurvivorsFile(wal::Folder& folder, const OptionNames& names) {
  const auto file = readRosterFile(folder);
  if (!file) return std::unexpected(file.error());
  const std::optional<RosterFile>& stored = *file;
  if (!stored) return std::unexpected(words(folder.pathOf(""), " is no data directory."));
  if (stored->marker != Marker::Restore) return *stored;
  return std::unexpected(whyNoStart(folder, *stored, names));
}

// Sets Survivor::last. Refuses damage before it, and a state that is beyond it already.
wal::Result<> chooseLastEntry(const wal::Folder& folder, Survivor& survivor, Marker marker,
                              Index stopBefore, const OptionNames& names) {
  const Log& log = survivor.log.state().log;
  const std::optional<wal::Error>& damage = survivor.log.stoppedAt();
  if (damage && log.lastIndex() == Index{0}) return std::unexpected(*damage);
  if (damage && (stopBefore == Index{0} || stopBefore > log.lastIndex() + 1)) {
    return std::unexpected(damage->followedBy(howToStopBefore(log.lastIndex() + 1, names)));
  }
  if (stopBefore == Index{0}) return {};
  // An interrupted recovery may have put its own snapshot in place of the entries.
  if (marker == Marker::Recovery && log.lastIndex() == log.baseIndex()) return {};
  if (stopBefore == Index{1} || stopBefore > log.lastIndex() + 1) {
    return std::unexpected(wal::Error(
        wal::Error::Code::Refused,
        words(folder.pathOf(""), " ends at entry ", log.lastIndex(), ", so to stop before entry ",
              stopBefore, " would ", stopBefore == Index{1} ? "keep" : "discard", " nothing.")));
  }
  survivor.last = stopBefore - 1;
  const auto refusal = [&](std::string_view holder, Index entry, std::string_view advice) {
    return std::unexpected(
        wal::Error(wal::Error::Code::Refused,
                   words(folder.pathOf(""), ": ", holder, " includes entry ", entry,
                         ", so a recovery cannot stop before entry ", stopBefore, ".", advice)));
  };
  if (survivor.last < log.baseIndex()) return refusal("its snapshot", log.baseIndex(), "");
  const Index stored = survivor.state.storedMark().index;
  if (survivor.last >= stored) return {};
  return refusal("the state machine's store", stored,
                 survivor.state.machine().syncs()
                     ? " Restore a backup instead."
                     : " Move the store away, so that the snapshot and the log build a new one.");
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
  wal::Result<wal::Log> read = readLog(folder, stored->roster, Settings().segmentBytes,
                                       wal::ShortSegments::Accept, wal::OnDamage::Stop);
  if (!read) return std::unexpected(read.error());
  Survivor survivor{stored->roster, std::move(*read), machine::ReplicatedState(machine)};
  if (auto chosen = chooseLastEntry(folder, survivor, stored->marker, stopBefore, names); !chosen)
    return std::unexpected(chosen.error());
  const Log& log = survivor.log.state().log;
  if (survivor.last == Index{0} || (!orphan && survivor.roster.self.id == ServerId{0})) {
    return std::unexpected(words(folder.pathOf(""), " has no entries, so it has nothing to keep."));
  }
  const wal::Result<Resumed> resumed = resume(folder, survivor.roster, log, survivor.state);
  if (!resumed) return std::unexpected(resumed.error());
  if (survivor.state.isDoubtful) return std::unexpected(doubtfulLoad());
  const auto replayed = replay(folder, log, resumed->applied.index, survivor.last, survivor.state);
  if (!replayed) return std::unexpected(replayed.error());
  const wal::Result<> completed = orphan ? completeRoster(folder, survivor) : wal::Result<>();
  if (!completed) return std::unexpected(completed.error());
  return survivor;
}

std::string howToStopBefore(Index entry, const OptionNames& names) {
  return words("To recover only the entries before entry ", entry, ", set ", names.stopBefore,
               " to ", entry, ". That entry and all later ones are then lost, even if they were ",
               "acknowledged.");
}

wal::Result<std::uint64_t> recoverAlone(wal::Folder& folder, Survivor survivor,
                                        std::uint64_t seed) {
  return bootstrapAlone(folder, survivor, Marker::Recovery, drawCluster(seed));
}

// The marker is written before the slow steps, because a start would treat an empty folder as a new
// member.
wal::Result<std::uint64_t> restoreAlone(wal::Folder& folder, const GetMachine& getMachine,
                                        const Restore& restore) {
  const auto found = memberWithoutData(folder, restore.names);
  if (!found) return std::unexpected(found.error());
  const std::uint64_t identity = Random::stream(restore.identitySeed, 0, 0).next() | 1;
  const std::optional<RosterFile>& before = *found;
  Roster roster = before ? before->roster : Roster{.self = {.identity = identity}};
  roster.self.id = 1;
  roster.self.address = restore.address;
  if (auto marked = writeRosterFile(folder, {roster, Marker::Restore}); !marked) {
    return std::unexpected(marked.error());
  }
  machine::Machine& machine = makeOrUnmark(folder, getMachine, before);
  if (const wal::Result<> loaded = loadBackup(machine, restore); !loaded) {
    // The machine may have left files in the folder. Another restore accepts those only if the
    // marker stays.
    if (machine.keepsState()) return std::unexpected(loaded.error());
    const wal::Result<> undone = unmark(folder, before);
    return std::unexpected(undone ? loaded.error()
                                  : loaded.error().followedBy(undone.error().message));
  }
  if (restore.time) machine.onTimeSet(*restore.time, *restore.time);
  wal::Result<wal::Log> log = readLog(folder, roster, Settings().segmentBytes);
  if (!log) return std::unexpected(log.error().followedBy("Restore into a new directory."));
  Survivor founder{roster, std::move(*log), machine::ReplicatedState(machine)};
  const std::uint64_t cluster =
      std::uint64_t{restore.backupHash} << 32 | (drawCluster(restore.seed) & UINT32_MAX);
  return bootstrapAlone(folder, founder, Marker::Restore, cluster);
}

}  // namespace raft::node
