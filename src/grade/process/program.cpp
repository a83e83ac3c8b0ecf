#include "grade/process/program.h"

#include <cerrno>
#include <cstdlib>
#include <system_error>
#include <utility>

#include "grade/process/process.h"

namespace raft::grade {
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

Folder::Folder() {
  const char* const chosen = std::getenv("TMPDIR");  // NOLINT(concurrency-mt-unsafe): none sets it
  const std::filesystem::path parent =
      std::filesystem::absolute(chosen && *chosen ? chosen : "/tmp");
  std::string name = parent / "raftlab-grade-XXXXXX";
  if (!mkdtemp(name.data())) {
    const std::error_code error(errno, std::generic_category());
    throw std::system_error(error, "cannot make a folder in " + parent.string());
  }
  path_ = name;
}

Folder::~Folder() {
  std::error_code error;
  std::filesystem::remove_all(path_, error);
  if (!error) return;
  unlockFolders(path_);
  std::filesystem::remove_all(path_, error);
}

Program::Program(std::vector<std::string> command, std::function<bool()> stop, StepLimits limits)
    : command_(std::move(command)), stop_(std::move(stop)), limits_(limits) {}

Program::~Program() = default;

std::unique_ptr<Process> Program::take() {
  if (const std::scoped_lock lock(mutex_); !idle_.empty()) {
    std::unique_ptr<Process> process = std::move(idle_.back());
    idle_.pop_back();
    return process;
  }
  return startProcess(command_, stop_, limits_, napped_);
}

void Program::giveBack(std::unique_ptr<Process> process) {
  const std::scoped_lock lock(mutex_);
  idle_.push_back(std::move(process));
}

}  // namespace raft::grade
