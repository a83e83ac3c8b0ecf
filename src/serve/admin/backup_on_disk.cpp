#include "serve/admin/backup_on_disk.h"

#include <filesystem>
#include <random>
#include <vector>

#include <fmt/core.h>
#include <unistd.h>

#include "node/rescue.h"
#include "redis/store.h"
#include "runtime/posix_folder.h"
#include "serve/admin/folder_text.h"

namespace raft::serve {
namespace {

// The folder and its parents, as far as they do not exist.
std::vector<std::filesystem::path> missingFolders(std::filesystem::path path) {
  std::vector<std::filesystem::path> missing;
  for (; path.has_relative_path() && ::access(path.c_str(), F_OK) != 0; path = path.parent_path()) {
    missing.push_back(path);
  }
  return missing;
}

}  // namespace

wal::Result<BackupPath> BackupPath::of(const std::string& path) {
  std::error_code error;
  std::filesystem::path file = path;
  if (std::filesystem::is_symlink(file, error)) {
    file = std::filesystem::canonical(file, error);
    if (error)
      return std::unexpected("Cannot follow the link " + path + ": " + error.message() + ".");
  }
  const std::filesystem::file_status status = std::filesystem::status(file, error);
  if (!file.has_filename() || (exists(status) && !is_regular_file(status))) {
    return std::unexpected("'" + path + "' is no plain file. Name the file of the backup.");
  }
  auto folder = runtime::PosixFolder::openUnlocked(file.parent_path());
  if (!folder) return std::unexpected(folder.error());
  return BackupPath{std::move(*folder), file.filename()};
}

std::uint64_t randomSeed() {
  std::random_device device;
  return std::uniform_int_distribution<std::uint64_t>()(device);
}

Result<std::string> restoreBackup(const std::string& path, const Options& member) {
  const wal::Result<BackupPath> place = BackupPath::of(path);
  if (!place) return notDone(place.error().message);
  const wal::Result<wal::BackupFile> backup = wal::openBackup(*place->folder, place->name);
  if (!backup) return notDone(backup.error().message + " Nothing was restored.");
  const std::vector<std::filesystem::path> made = missingFolders(member.data);
  const auto folder = runtime::PosixFolder::open(member.data);
  if (!folder) return std::unexpected(folder.error());
  machine::MachineOf<redis::Store> store;
  const wal::Result<std::uint64_t> cluster =
      node::restoreAlone(**folder, store, {*backup->blocks, path, member.address, randomSeed()});
  if (cluster) {
    return fmt::format(
        "Restored {}, as the new cluster {}. Start it without --restore from now on.",
        backupSummary(backup->header), clusterIdText(*cluster));
  }
  for (const std::filesystem::path& each : made) ::rmdir(each.c_str());  // only if it is empty
  return notDone(cluster.error().message);
}

}  // namespace raft::serve
