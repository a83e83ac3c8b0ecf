#include "cli/browser.h"

#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <format>
#include <system_error>
#include <thread>

#include <fcntl.h>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/terminal.h"

namespace raft::cli {
namespace {

std::string environmentVariable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): no thread sets one
  return value ? value : "";
}

// Our folder in the user's cache. Nothing if it cannot be made, or is somebody else's.
std::optional<std::filesystem::path> cacheFolder() {
  std::filesystem::path cache = environmentVariable("XDG_CACHE_HOME");
  if (!cache.is_absolute()) cache = std::filesystem::path(environmentVariable("HOME")) / ".cache";
  if (!cache.is_absolute()) return std::nullopt;
  std::filesystem::path folder = cache / "raftlab";
  mkdir(cache.c_str(), S_IRWXU);  // both may exist
  mkdir(folder.c_str(), S_IRWXU);
  struct stat status{};
  const bool isOurs =
      lstat(folder.c_str(), &status) == 0 && S_ISDIR(status.st_mode) && status.st_uid == geteuid();
  if (!isOurs || chmod(folder.c_str(), S_IRWXU) != 0) return std::nullopt;
  return folder;
}

// Starts xdg-open apart from our terminal, so that the browser outlives it. Returns 0 or the error
// number of the system.
int startOpener(std::string path, pid_t& child) {
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    posix_spawn_file_actions_addopen(&files, stream, "/dev/null", O_RDWR, 0);
  }
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
  std::string program = "xdg-open";
  char* const arguments[] = {program.data(), path.data(), nullptr};
  const int error = posix_spawnp(&child, program.c_str(), &files, &attributes, arguments, environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return error;
}

// How xdg-open has failed, or empty. It may run as long as the browser does, so we only wait for an
// early end.
std::string failureOfOpener(pid_t child) {
  using namespace std::chrono_literals;
  int status = 0;
  for (auto waited = 0ms; waited < 2s && waitpid(child, &status, WNOHANG) == 0; waited += 10ms) {
    std::this_thread::sleep_for(10ms);
  }
  if (WIFSIGNALED(status)) return std::format("was ended by signal {}", WTERMSIG(status));
  const int code = WEXITSTATUS(status);
  if (code == 0) return {};
  return std::format("failed with exit code {}{}", code, code == 3 ? ": it finds no browser" : "");
}

}  // namespace

std::optional<std::string> privatePath(const std::string& name) {
  // The cache gives the same path each time. A browser may keep a page's storage by its path, and
  // the lab stores the solved lessons.
  if (const std::optional<std::filesystem::path> folder = cacheFolder()) return *folder / name;
  std::filesystem::path shared = environmentVariable("TMPDIR");
  if (!shared.is_absolute()) shared = "/tmp";
  std::string folder = shared / "raftlab-XXXXXX";
  if (mkdtemp(folder.data())) return folder + "/" + name;
  const std::string reason = std::generic_category().message(errno);
  refuse("cannot create a directory for the page in {}: {}; name a file with --html",
         printable(shared.string()), reason);
  return std::nullopt;
}

bool openInBrowser(const std::string& path) {
  if (environmentVariable("DISPLAY").empty() && environmentVariable("WAYLAND_DISPLAY").empty()) {
    return false;
  }
  pid_t child = 0;
  const int error = startOpener(path, child);
  const std::string failure = error == 0 ? failureOfOpener(child)
                              : error == ENOENT
                                  ? "is not installed"
                                  : "cannot be started: " + std::generic_category().message(error);
  if (!failure.empty()) printError("raftlab: warning: xdg-open " + failure + "\n");
  return failure.empty();
}

}  // namespace raft::cli
