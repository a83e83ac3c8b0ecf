// Where a backup file is on a real disk.
#pragma once
#include <memory>
#include <string>

#include "wal/folder.h"

namespace raft::runtime {

// The folder of a file that need not exist, and its name there.
struct BackupPath {
  std::unique_ptr<wal::Folder> folder;
  std::string name;

  // Follows a symbolic link. Refuses a path that exists and is no regular file.
  static wal::Result<BackupPath> of(const std::string& path);
  // Also refuses a file that has other contents than a backup, which a mistyped name would destroy.
  static wal::Result<BackupPath> toWrite(const std::string& path);
};

// A new stem for the wal::NewFile of a backup. Several processes may write into one folder.
std::string unfinishedBackupStem();

}  // namespace raft::runtime
