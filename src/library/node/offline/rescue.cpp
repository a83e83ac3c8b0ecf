#include "node/offline/rescue.h"

#include <algorithm>
#include <format>
#include <memory>
#include <tuple>
#include <utility>

#include "node/directory/file_kinds.h"
#include "node/directory/obsolete_files.h"
#include "node/members/succession.h"
#include "node/offline/rollback.h"
#include "node/offline/salvage.h"
#include "node/state/resume.h"
#include "node/state/snapshot_stream.h"
#include "node/state/store_files.h"
#include "node/words.h"
#include "raft/random.h"
#include "wal/format.h"
#include "wal/generations.h"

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

// Enough for a member file, a bare header or an empty log.
constexpr std::uint64_t smallFileBytes = 8192;

// Takes room on the disk until the result is destroyed. A start removes what a crash leaves.
wal::Result<std::unique_ptr<wal::NewFile>> holdRoom(wal::Folder& folder, std::string_view purpose,
                                                    std::uint64_t bytes) {
  auto room = wal::NewFile::create(
      folder, std::format("{}.{}", wal::numberedName(wal::snapshotPrefix, 0), purpose));
  const std::string zeros(std::min(bytes, wal::zeroBufferBytes), '\0');
  for (std::uint64_t at = 0; room && at < bytes; at += zeros.size()) {
    const auto written = (*room)->file().write(at, std::string_view(zeros).substr(0, bytes - at));
    if (!written) return std::unexpected(written.error());
  }
  return room;
}

// Beyond all that the folder has, so that a repeated recovery finds this state as the newest.
Mark markOfNewCluster(const Survivor& survivor, const std::vector<std::string>& names) {
  Index last = std::max(survivor.last, survivor.log.state().log.lastIndex());
  for (const std::string& name : names)
    last = std::max(last, Index{wal::numberInName(wal::snapshotPrefix, name).value_or(0)});
  return markOf(survivor.roster, last + 1, survivor.log.state().currentTerm + 1);
}

// The old member cannot start after this commit, so the later steps get their room before it.
wal::Result<> commitSurvivor(wal::Folder& folder, Survivor& survivor, const Mark& mark,
                             Rollback& rollback) {
  std::string clients;  // a bare header has them, too
  survivor.state.clients().save(clients);
  const std::uint64_t headerBytes = smallFileBytes + clients.size() + (clients.size() / 100);
  const auto room =
      holdRoom(folder, "room-for-state", survivor.copyBytes + headerBytes + smallFileBytes);
  if (!room) return std::unexpected(room.error());
  rollback.isSafe = [state = survivor.state, before = survivor.state.storedMark()] {
    bool isSame = false;  // after a commit that has thrown
    machine::failureOf([&] { isSame = state.storedMark() == before; });
    return isSame;
  };
  commitStore(folder, survivor.state, mark);
  rollback.dismiss();
  return {};
}

wal::Result<> saveSurvivor(wal::Folder& folder, Survivor& survivor, const Mark& mark) {
  machine::ReplicatedState& state = survivor.state;
  std::string copy;
  const auto save = [&](SnapshotSink& sink) { state.save(sink); };
  const auto saved = survivor.needsNoCopy
                         ? syncStore(folder, state, mark, Settings().blockBytes)
                         : saveSnapshot(folder, mark.index, Settings().blockBytes, save,
                                        state.machine().comparesSaves() ? &copy : nullptr);
  if (!saved) return std::unexpected(saved.error());
  if (!copy.empty()) state.tryLoad(copy);
  return {};
}

// The first segment of the retired log from which the last checkpoint has copied its entries.
std::uint64_t startOfLastRetiredLog(wal::Folder& folder, std::uint64_t identity) {
  std::uint64_t first = 0;
  for (const auto& each :
       wal::listGenerations(folder, identity).value_or(std::vector<wal::Generation>())) {
    if (each.segments.front().prefix == wal::retiredPrefix) first = each.firstSegment();
  }
  return first;
}

// These files may be the last copy of the entries after the survivor's last.
wal::Result<> setDamageAside(wal::Folder& folder, const Survivor& survivor, Index recovery,
                             Rollback& rollback) {
  const std::uint64_t retired = startOfLastRetiredLog(folder, survivor.roster.self.identity);
  for (const std::string& name : rollback.names()) {
    const Index snapshot = wal::numberInName(wal::snapshotPrefix, name).value_or(0);
    if (snapshot <= survivor.last && !wal::numberInName(wal::segmentPrefix, name) &&
        wal::numberInName(wal::retiredPrefix, name) < retired)
      continue;
    if (auto moved = rollback.rename(
            name, std::format("{}{}-{}", fileName(FileKind::Damaged), recovery, name));
        !moved)
      return moved;
  }
  return folder.sync();
}

// The store, the log and the member file cannot change atomically. So a marker prevents a start
// while one is new and the cluster id is old. A whole log ignores a snapshot that it does not name,
// so there the marker can wait until that slow step is over.
wal::Result<std::uint64_t> bootstrapAlone(wal::Folder& folder, Survivor& survivor, Marker work,
                                          std::uint64_t cluster, Rollback& rollback) {
  const Roster roster = singleMemberRoster(survivor.roster, survivor.state.version(), cluster);
  const Mark mark = markOfNewCluster(survivor, rollback.names());
  survivor.state.keepOnly(roster.self);
  Write write{.id = 0, .currentTerm = mark.term};
  write.snapshot = Snapshot{.lastIncludedIndex = mark.index,
                            .lastIncludedTerm = mark.term,
                            .configuration = ServerSet{roster.self.id}};
  // The version may come from entries that only the page cache has, and the store may outlive them.
  RosterFile marked{survivor.roster, work};
  marked.roster.version = roster.version;
  marked.roster.hasRaise |= roster.hasRaise;
  const bool commitsFirst = survivor.needsCommit || survivor.needsNoCopy;
  const bool marksFirst = commitsFirst || survivor.damage;

  wal::Result<> result = removeObsolete(folder, {.keepsUnfinished = false});
  auto room = holdRoom(folder, "room-for-member", smallFileBytes);
  if (!room) return std::unexpected(room.error());
  if (result && marksFirst) result = writeRosterFile(folder, marked);
  if (result && commitsFirst) result = commitSurvivor(folder, survivor, mark, rollback);
  if (result) result = saveSurvivor(folder, survivor, mark);
  if (result && !marksFirst) result = writeRosterFile(folder, marked);
  if (result && survivor.damage) result = setDamageAside(folder, survivor, mark.index, rollback);
  survivor.log.forgetCommits();
  if (result) result = survivor.log.append({&write, 1});
  if (!result) return std::unexpected(result.error());
  rollback.dismiss();
  room->reset();
  // The old cluster's history does not lead to the new one, whose segments may get its numbers.
  result = removeObsolete(folder, {.firstRetired = UINT64_MAX});
  if (result) result = writeRosterFile(folder, {roster});
  if (!result) return std::unexpected(result.error());
  // If this fails, the running member removes them.
  std::ignore = removeObsolete(folder, {.firstSnapshot = mark.index, .lastSnapshot = mark.index});
  if (!commitsFirst) commitStore(folder, survivor.state, mark);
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
  std::erase_if(*names, [](const std::string& name) {
    const FileRules* rules = rulesOf(name);
    return rules != nullptr && !rules->barsRestore;
  });
  if (names->empty()) return std::nullopt;
  std::optional<RosterFile> file = readRosterFile(folder).value_or(std::nullopt);
  if (file && (file->marker == Marker::Restore || file->roster.self.id == ServerId{0})) return file;
  const std::string refusal =
      std::format("{} is not empty: it has {}. Nothing was changed. Restore into a new directory",
                  folder.pathOf(""), std::ranges::min(*names));
  return std::unexpected(
      std::format("{}{}.", refusal, file ? ", or start its member " + options.withoutRestore : ""));
}

// Only an earlier try of this restore may have filled the store.
wal::Result<> claimStore(wal::Folder& folder, const Roster& roster,
                         const machine::Machine& machine) {
  const wal::Result<Directory> directory = Directory::list(folder);
  if (!directory) return std::unexpected(directory.error());
  const Mark mark = machine.storedMark();
  const bool isOwn =
      mark.directory == markOf(roster, 0, 0).directory || directory->has(FileKind::StoreLoading);
  if (isOwn || (mark == Mark() && !machine.hasData())) return recordLoad(folder, machine);
  return std::unexpected(wal::Error(wal::Error::Code::Refused,
                                    std::format("{}: the state machine's store has data, which the "
                                                "backup would overwrite. Move the store away.",
                                                folder.pathOf(""))));
}

wal::Result<> loadBackup(machine::Machine& machine, const Restore& restore, Rollback& rollback) {
  if (restore.version > machine.knownVersion()) {
    return std::unexpected(
        wal::Error(wal::Error::Code::TooNew,
                   needsVersion(restore.backupPath, restore.version, machine.knownVersion())));
  }
  const wal::Result<bool> isLoaded = loadBlocks(restore.backup, [&](SnapshotSource& source) {
    machine.version = source.version = restore.version;
    return machine.load(source);
  });
  if (!isLoaded && isLoaded.error().code == wal::Error::Code::Refused)
    return std::unexpected(isLoaded.error());
  if (!isLoaded)
    return std::unexpected(isLoaded.error().followedBy("Use another copy of the backup."));
  if (*isLoaded && machine.keepsState()) rollback.dismiss();  // the store may be outside the folder
  if (*isLoaded) return {};
  return std::unexpected(wal::Error(
      wal::Error::Code::Refused,
      std::format(
          "{} is intact, but this program cannot read its data. Use the release that wrote it.",
          restore.backupPath)));
}

}  // namespace

wal::Result<std::uint64_t> recoverAlone(wal::Folder& folder, Survivor survivor,
                                        std::uint64_t seed) {
  const auto rollback = Rollback::begin(folder, Rollback::Removes::NewLogsAndSnapshots);
  if (!rollback) return std::unexpected(rollback.error());
  const std::uint64_t cluster = recoveredClusterOf(survivor.roster.cluster, seed);
  return bootstrapAlone(folder, survivor, Marker::Recovery, cluster, **rollback);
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
  // Beside the files of an earlier store, a new file may be a part of that.
  using enum Rollback::Removes;
  const auto rollback = Rollback::begin(folder, before ? NewLogsAndSnapshots : AllNewFiles);
  if (!rollback) return std::unexpected(rollback.error());
  if (auto marked = writeRosterFile(folder, {roster, Marker::Restore}); !marked) {
    return std::unexpected(marked.error());
  }
  machine::Machine& machine = getMachine();
  if (const wal::Result<> allowed = claimStore(folder, roster, machine); !allowed)
    return std::unexpected(allowed.error());
  if (const wal::Result<> loaded = loadBackup(machine, restore, **rollback); !loaded)
    return std::unexpected(loaded.error());
  machine.checkLoad();
  if (restore.time) machine.onTimeSet(*restore.time, *restore.time);
  wal::Result<wal::Log> log = readLog(folder, roster, Settings().segmentBytes);
  if (!log) return std::unexpected(log.error().followedBy("Restore into a new directory."));
  Survivor founder{roster, nullptr, std::move(*log), machine::ReplicatedState(machine)};
  founder.needsCommit = machine.keepsState();
  const std::uint64_t cluster =
      std::uint64_t{restore.backupHash} << 32 | (drawCluster(restore.seed) & UINT32_MAX);
  if (restore.retires != 0) {
    const Predecessor old{
        .successor = cluster, .cluster = restore.retires, .address = restore.address};
    if (auto noted = writePredecessors(folder, {{old}}); !noted)
      return std::unexpected(noted.error());
  }
  return bootstrapAlone(folder, founder, Marker::Restore, cluster, **rollback);
}

}  // namespace raft::node
