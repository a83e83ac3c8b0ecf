#include "runtime/backup_path.h"

#include <filesystem>
#include <system_error>
#include <utility>

#include "runtime/posix_folder.h"
#include "runtime/system.h"
#include "wal/backup_file.h"

namespace raft::runtime {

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
    return std::unexpected("'" + path + "' is not a regular file. Name the file of the backup.");
  }
  auto folder = PosixFolder::openUnlocked(file.parent_path());
  if (!folder) return std::unexpected(folder.error());
  return BackupPath{std::move(*folder), file.filename()};
}

wal::Result<BackupPath> BackupPath::toWrite(const std::string& path) {
  wal::Result<BackupPath> place = of(path);
  std::error_code isMissing;
  if (!place || std::filesystem::file_size(path, isMissing) == 0 || isMissing) return place;
  const wal::Result<bool> isBackup = wal::isBackup(*place->folder, place->name);
  if (!isBackup) return std::unexpected(isBackup.error());
  if (*isBackup) return place;
  return std::unexpected(path + " exists, and is not a backup. Name another file.");
}

std::string unfinishedBackupStem() { return "raftlab-backup-" + std::to_string(randomSeed()); }

}  // namespace raft::runtime
