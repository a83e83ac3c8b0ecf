#include "runtime/rescue.h"

#include <filesystem>
#include <format>
#include <utility>
#include <vector>

#include <sys/stat.h>
#include <unistd.h>

#include "node/offline/retiring_recovery.h"
#include "node/offline/rollback.h"
#include "node/words.h"
#include "raft/random.h"
#include "runtime/backup_path.h"
#include "runtime/initial_state.h"
#include "runtime/member.h"
#include "runtime/option_checks.h"
#include "runtime/system.h"
#include "runtime/threads.h"
#include "wal/format.h"

namespace raft::runtime {
namespace {

// The folder and its parents, as far as they do not exist.
std::vector<std::filesystem::path> missingFolders(std::filesystem::path path) {
  std::vector<std::filesystem::path> missing;
  for (; path.has_relative_path() && ::access(path.c_str(), F_OK) != 0; path = path.parent_path()) {
    missing.push_back(path);
  }
  return missing;
}

// Removes those that are still empty, also after an exception.
struct NewFolders {
  ~NewFolders() {
    for (const std::filesystem::path& each : paths) ::rmdir(each.c_str());
  }
  std::vector<std::filesystem::path> paths = {};
};

std::unexpected<Error> refusedBy(const wal::Error& error) {
  return notDone(node::codeOf(error), error.message);
}

// Runs the part of a rescue that writes. Its error is NotDone only if the folder is as before.
Result<std::uint64_t> changeFolder(wal::Folder& folder, node::Marker work, const std::string& call,
                                   const std::function<wal::Result<std::uint64_t>()>& change) {
  const wal::Result<std::string> before = node::memberFileBytes(folder);
  if (!before) return refusedBy(before.error());
  const auto failure = [&](Error::Code code, const std::string& why) {
    const std::string unchanged = " Nothing was changed.";
    // A repeated rescue finds its marker in place, so that file does not show its progress.
    const auto file = node::readRosterFile(folder).value_or(std::nullopt);
    if ((!file || file->marker != work) && node::isUnchanged(folder, before))
      return notDone(code, why.contains(unchanged) ? why : why + unchanged);
    return unknown(code, std::format("{} Run {} again.", why, call));
  };
  try {
    const wal::Result<std::uint64_t> cluster = change();
    if (cluster) return *cluster;
    return failure(node::codeOf(cluster.error()), cluster.error().message);
  } catch (...) {
    return failure(Error::Code::Exception,
                   folder.pathOf("") + ": " + exceptionSentence("The state machine") + ".");
  }
}

// The owner of the member file, or else of the log. It is this process if there is neither.
uid_t ownerOf(wal::Folder& folder) {
  struct stat file = {};
  if (::stat(folder.pathOf(wal::memberFileName).c_str(), &file) == 0) return file.st_uid;
  for (const std::string& name : folder.list().value_or(std::vector<std::string>())) {
    if (!wal::numberInName(wal::segmentPrefix, name)) continue;
    if (::stat(folder.pathOf(name).c_str(), &file) == 0) return file.st_uid;
  }
  return ::geteuid();
}

// This hash must never change: it is stored as a part of a cluster's id.
std::uint32_t hashOfBackup(const wal::BackupHeader& header) {
  return static_cast<std::uint32_t>(
      hashWith(hashWith(header.cluster, header.milliseconds), header.size));
}

Result<> recoverFolder(const std::string& path, const node::GetMachine& machine,
                       const RecoverOptions& options) {
  const auto folder = openSurvivor(path);
  if (!folder) return std::unexpected(folder.error());
  machine::Machine& made = machine();
  if (const auto initial = checkInitialState(**folder, made); !initial)
    return std::unexpected(initial.error());
  Result<node::Survivor> survivor = loadSurvivor(**folder, made, {}, options.stopBefore);
  if (!survivor) return std::unexpected(survivor.error());
  const auto cluster =
      recoverSurvivor(**folder, std::move(*survivor), {}, options.retireOldCluster);
  if (!cluster) return std::unexpected(cluster.error());
  return {};
}

// Runs a rescue with a new machine, and with the stack that the machine has in a member.
Result<> withNewMachine(const Member::MakeMachine& make, const std::string& failure,
                        const std::function<Result<>(const node::GetMachine&)>& rescue) {
  try {
    return callWithFullStack([&] {
      std::unique_ptr<machine::Machine> made;  // only when the folder is locked
      return rescue([&]() -> auto& { return *(made = make()); });
    });
  } catch (...) {
    return notDone(Error::Code::Exception,
                   failure + " " + exceptionSentence("The state machine") + ".");
  }
}

}  // namespace

RestoreTarget examineTarget(const std::string& path, const std::string& data) {
  const auto folder = PosixFolder::openUnlocked(data);
  const auto file = folder ? node::readRosterFile(**folder).value_or(std::nullopt) : std::nullopt;
  if (!file || file->roster.self.id == ServerId{0}) return RestoreTarget::NoMember;
  const std::uint64_t cluster = file->roster.cluster;
  if (file->marker == node::Marker::Restore) return RestoreTarget::Unfinished;
  if (!node::isRecoveredCluster(cluster)) return RestoreTarget::Other;
  if (::access(path.c_str(), F_OK) != 0) return RestoreTarget::Restored;
  const wal::Result<BackupPath> place = BackupPath::of(path);
  if (!place) return RestoreTarget::Other;
  const wal::Result<wal::BackupFile> backup = wal::openBackup(*place->folder, place->name);
  const bool isSame = backup && hashOfBackup(backup->header) == node::backupHashOf(cluster);
  return isSame ? RestoreTarget::Restored : RestoreTarget::Other;
}

Result<Restored> restoreBackup(const std::string& path, const Options& member,
                               const node::GetMachine& machine, std::uint64_t retiredCluster) {
  const wal::Result<BackupPath> place = BackupPath::of(path);
  if (!place) return refusedBy(place.error());
  const wal::Result<wal::BackupFile> backup = wal::openBackup(*place->folder, place->name);
  if (!backup) return refusedBy(backup.error().followedBy("Nothing was restored."));
  const std::vector<std::filesystem::path> missing = missingFolders(member.data);
  NewFolders made;  // declared first, so that it outlives the lock file
  const auto folder = PosixFolder::open(member.data);
  if (!folder) return std::unexpected(folder.error());
  made.paths = missing;
  const Result<std::uint64_t> cluster =
      changeFolder(**folder, node::Marker::Restore, member.names.restore, [&] {
        return node::restoreAlone(
            **folder, machine,
            {*backup->blocks, path, member.address, randomSeed(), backup->header.version,
             member.names, sinceEpochOf<std::chrono::system_clock>(), randomSeed(),
             hashOfBackup(backup->header), retiredCluster});
      });
  if (!cluster) return std::unexpected(cluster.error());
  return Restored{backup->header, *cluster};
}

Result<std::unique_ptr<PosixFolder>> openSurvivor(const std::string& path) {
  using enum Error::Code;
  if (path.empty()) return notDone(FolderUnusable, "The path of the data directory is empty.");
  const auto folder = PosixFolder::openUnlocked(path);
  if (!folder) return refusedBy(folder.error());
  if ((*folder)->isLockedByAnother()) {
    return notDone(FolderInUse, path + " is in use. Stop its member first. Nothing was changed.");
  }
  if ((*folder)->isReadOnly()) {
    return notDone(FolderUnusable, path + " is read-only. Recover a copy of it.");
  }
  // The new files are for their owner alone, so the member could not read those of another user.
  if (const uid_t owner = ownerOf(**folder); owner != ::geteuid()) {
    return notDone(
        FolderUnusable,
        std::format("{} belongs to user {}. Run this as that user, or chown it.", path, owner));
  }
  return PosixFolder::open(path);
}

Result<node::Survivor> loadSurvivor(wal::Folder& folder, machine::Machine& machine,
                                    const node::OptionNames& names, Index stopBefore) {
  try {
    wal::Result<node::Survivor> survivor = node::readSurvivor(folder, machine, names, stopBefore);
    if (survivor) return std::move(*survivor);
    return refusedBy(survivor.error().followedBy("Nothing was changed."));
  } catch (const machine::MachineException& exception) {
    if (exception.entry == Index{0}) throw;
    return notDone(Error::Code::Exception,
                   std::format("{} was not recovered. {}. {}", folder.pathOf(""), exception.what(),
                               node::howToStopBefore(exception.entry, names)));
  }
}

Result<std::uint64_t> recoverSurvivor(wal::Folder& folder, node::Survivor survivor,
                                      const node::OptionNames& names, bool retiresOldCluster) {
  const auto recover = retiresOldCluster ? node::recoverAndRetire : node::recoverAlone;
  return changeFolder(folder, node::Marker::Recovery, names.recover,
                      [&] { return recover(folder, std::move(survivor), randomSeed()); });
}

Result<> Member::restore(const Options& options, const std::string& path, const MakeMachine& make) {
  Result<> checked = checkOptions(options);
  if (checked) checked = checkAddresses(options.names.address, {options.address}, options.names);
  if (!checked) return checked;
  const auto rescue = [&](const node::GetMachine& machine) -> Result<> {
    const Result<Restored> restored = restoreBackup(path, options, machine);
    if (!restored) return std::unexpected(restored.error());
    return {};
  };
  return withNewMachine(make, path + " was not restored.", rescue);
}

Result<> Member::recover(const RecoverOptions& options, const std::string& folder,
                         const MakeMachine& make) {
  return withNewMachine(make, folder + " was not recovered.", [&](const node::GetMachine& machine) {
    return recoverFolder(folder, machine, options);
  });
}

}  // namespace raft::runtime
