#include "autograder/process/temp_folder.h"

#include <cerrno>
#include <cstdlib>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "posix/descriptor.h"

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

TempFolder::TempFolder(const Confinement& confinement) : confinement_(confinement) {
  const char* const chosen = std::getenv("TMPDIR");  // NOLINT(concurrency-mt-unsafe): none sets it
  std::filesystem::path parent = confinement.folder;
  if (parent.empty()) parent = std::filesystem::absolute(chosen && *chosen ? chosen : "/tmp");
  std::string name = parent / "raftlab-grade-XXXXXX";
  if (!mkdtemp(name.data())) {
    const std::error_code error(errno, std::generic_category());
    throw std::system_error(error, "cannot create a directory in " + parent.string());
  }
  path_ = name;
}

// A program that runs as the grader's user can replace path_ with a link out of its sandbox.
std::filesystem::path TempFolder::folderOf(const std::string& server) const {
  const posix::Descriptor top(open(path_.c_str(), O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  const std::optional<User>& user = confinement_.user;
  bool isReady =
      top.get() >= 0 && (mkdirat(top.get(), server.c_str(), 0777) == 0 || errno == EEXIST);
  if (isReady && user) {
    isReady = fchmod(top.get(), 0711) == 0 &&
              fchownat(top.get(), server.c_str(), user->id, user->group, AT_SYMLINK_NOFOLLOW) == 0;
  }
  if (isReady) return path_ / server;
  const std::error_code error(errno, std::generic_category());
  throw std::system_error(error, "cannot create " + (path_ / server).string());
}

TempFolder::~TempFolder() {
  std::error_code error;
  std::filesystem::remove_all(path_, error);
  // Root needs no permissions. None may change where a confined program can still swap in a link.
  if (!error || confinement_.user || !confinement_.folder.empty()) return;
  unlockFolders(path_);
  std::filesystem::remove_all(path_, error);
}

}  // namespace raft::autograder
