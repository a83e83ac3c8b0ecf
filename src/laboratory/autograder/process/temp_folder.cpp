#include "autograder/process/temp_folder.h"

#include <cerrno>
#include <cstdlib>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <unistd.h>

namespace raft::autograder {
namespace {

// Lets us list and change the folder and all folders in it. Follows no link.
void unlockFolders(const std::filesystem::path& top) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  for (std::vector<fs::path> left = {top}; !left.empty();) {
    const fs::path path = std::move(left.back());
    left.pop_back();
    if (!fs::is_directory(fs::symlink_status(path, ignored))) continue;
    fs::permissions(path, fs::perms::owner_all, ignored);
    for (fs::directory_iterator entry(path, ignored), end; entry != end; entry.increment(ignored)) {
      left.push_back(entry->path());
    }
  }
}

}  // namespace

TempFolder::TempFolder(std::optional<User> user) : user_(user) {
  const char* const chosen = std::getenv("TMPDIR");  // NOLINT(concurrency-mt-unsafe): none sets it
  const std::filesystem::path parent =
      std::filesystem::absolute(chosen && *chosen ? chosen : "/tmp");
  std::string name = parent / "raftlab-grade-XXXXXX";
  if (!mkdtemp(name.data())) {
    const std::error_code error(errno, std::generic_category());
    throw std::system_error(error, "cannot create a directory in " + parent.string());
  }
  path_ = name;
}

std::filesystem::path TempFolder::folderOf(const std::string& server) const {
  namespace fs = std::filesystem;
  fs::path folder = path_ / server;
  if (!fs::create_directories(folder) || !user_) return folder;
  fs::permissions(path_, fs::perms::group_exec | fs::perms::others_exec, fs::perm_options::add);
  if (lchown(folder.c_str(), user_->id, user_->group) != 0) {
    const std::error_code error(errno, std::generic_category());
    throw std::system_error(error, "cannot change the owner of " + folder.string());
  }
  return folder;
}

TempFolder::~TempFolder() {
  std::error_code error;
  std::filesystem::remove_all(path_, error);
  // Root needs no permissions, and must not change any where another user can swap in a link.
  if (!error || user_) return;
  unlockFolders(path_);
  std::filesystem::remove_all(path_, error);
}

}  // namespace raft::autograder
