// A backup file on a real disk, and `serve --restore`.
#pragma once
#include <cstdint>
#include <memory>
#include <string>

#include "node/result.h"
#include "runtime/options.h"
#include "wal/folder.h"

namespace raft::serve {

// The folder of a file that need not exist, and its name there.
struct BackupPath {
  std::unique_ptr<wal::Folder> folder;
  std::string name;

  // Follows a symbolic link. Refuses a path that exists and is no regular file.
  static wal::Result<BackupPath> of(const std::string& path);
};

// From the system's source of randomness.
std::uint64_t randomSeed();

// Founds a cluster of one in the folder of `member`, which is made if it is missing. Returns a
// sentence for the log. A refusal leaves no new file or folder.
Result<std::string> restoreBackup(const std::string& path, const Options& member);

}  // namespace raft::serve
