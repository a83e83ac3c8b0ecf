#include "serve/admin/way_back.h"

#include <format>

#include "node/directory/file_kinds.h"
#include "runtime/posix_folder.h"

namespace raft::serve {
namespace way_back {
namespace {

namespace fs = std::filesystem;

fs::path pathOf(const fs::path& data, int number) {
  return data / std::format("{}{}", wayBackPrefix, number);
}

fs::path unfinishedIn(const fs::path& data) { return data / "before-recovery.tmp"; }

// A running member changes the reserve and the lock, and a start needs neither.
void linkFiles(const fs::path& data, const fs::path& target) {
  fs::remove_all(target);
  fs::create_directory(target, data);
  for (const fs::directory_entry& entry : fs::directory_iterator(data)) {
    const std::string name = entry.path().filename();
    const bool isNeeded = name != node::fileName(node::FileKind::Reserve) &&
                          name != node::fileName(node::FileKind::Lock);
    if (isNeeded && entry.is_regular_file()) fs::create_hard_link(entry, target / name);
  }
}

Result<> sync(const fs::path& directory) {
  const auto folder = runtime::PosixFolder::openUnlocked(directory);
  if (!folder) return notDone(folder.error().message);
  const wal::Result<> synced = (*folder)->sync();
  return synced ? Result<>() : notDone(synced.error().message);
}

Result<fs::path> keep(const fs::path& data) {
  int number = 1;
  while (fs::exists(pathOf(data, number))) ++number;
  const fs::path unfinished = unfinishedIn(data);
  linkFiles(data, unfinished);
  if (const Result<> synced = sync(unfinished); !synced) return std::unexpected(synced.error());
  fs::rename(unfinished, pathOf(data, number));
  if (const Result<> synced = sync(data); !synced) return std::unexpected(synced.error());
  return pathOf(data, number);
}

}  // namespace
}  // namespace way_back

Result<std::filesystem::path> keepWayBack(const std::filesystem::path& data) {
  try {
    return way_back::keep(data);
  } catch (const std::filesystem::filesystem_error& error) {
    std::error_code ignored;  // the next recovery tries again
    std::filesystem::remove_all(way_back::unfinishedIn(data), ignored);
    return notDone(error.code().message() + ".");
  }
}

}  // namespace raft::serve
