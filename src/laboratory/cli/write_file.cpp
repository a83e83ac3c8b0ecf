// writeFile() and canWrite() of terminal.h.
#include <cerrno>
#include <filesystem>
#include <format>
#include <system_error>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/terminal.h"

namespace raft::cli {
namespace {

// The functions here return 0 or the error number of the system.

int writeAndClose(int file, std::string_view text) {
  if (file < 0) return errno;
  int error = 0;
  while (!text.empty() && error == 0) {
    const ssize_t count = ::write(file, text.data(), text.size());
    if (count < 0 && errno != EINTR) error = errno;
    if (count > 0) text.remove_prefix(static_cast<std::size_t>(count));
  }
  return close(file) != 0 && error == 0 ? errno : error;
}

// The file that a chain of links ends at. It need not exist.
std::filesystem::path targetOf(std::filesystem::path path) {
  constexpr int mostLinks = 40;  // as in Linux
  for (int i = 0; i < mostLinks; ++i) {
    std::error_code noLink;
    const std::filesystem::path next = std::filesystem::read_symlink(path, noLink);
    if (noLink) break;
    path = path.parent_path() / next;
  }
  return path;
}

// Writes a new file beside the target and renames it, so that nobody sees half of it. `old`
// describes the target, or is null if there is none.
int replaceFile(const std::filesystem::path& target, std::string_view text,
                const struct stat* old) {
  std::filesystem::path part;
  int file = -1;
  for (int attempt = 0; file < 0; ++attempt) {
    part = target.parent_path() / std::format(".raftlab-{}-{}.part", getpid(), attempt);
    file = open(part.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, old ? 0600 : 0666);
    if (file < 0 && errno != EEXIST) return errno;
  }
  int error = 0;
  if (old && (fchown(file, old->st_uid, old->st_gid) != 0 ||
              fchmod(file, old->st_mode & ~static_cast<mode_t>(S_IFMT)) != 0)) {
    error = EPERM;
    close(file);
  } else {
    error = writeAndClose(file, text);
  }
  if (error == 0 && rename(part.c_str(), target.c_str()) != 0) error = errno;
  if (error != 0) unlink(part.c_str());
  return error;
}

int writeTo(const std::string& path, std::string_view text) {
  // stat() fails on a circle of links, and on a link that the system forbids us to follow.
  struct stat old{};
  if (stat(path.c_str(), &old) != 0) {
    return errno == ENOENT ? replaceFile(targetOf(path), text, nullptr) : errno;
  }
  // With `--csv /dev/stdout >> log`, the text follows what the log has.
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) {
    struct stat its{};
    const bool isSame = fstat(stream, &its) == 0 && its.st_dev == old.st_dev;
    if (isSame && its.st_ino == old.st_ino) return writeAndClose(dup(stream), text);
  }
  if (S_ISREG(old.st_mode) && old.st_nlink == 1) {
    if (access(path.c_str(), W_OK) != 0) return errno;
    const int error = replaceFile(targetOf(path), text, &old);
    // We may write the file, but not replace it: its folder is closed to us, it is somebody else's,
    // or it is mounted.
    if (error != EACCES && error != EROFS && error != EPERM && error != EBUSY) return error;
  }
  return writeAndClose(open(path.c_str(), O_WRONLY | O_TRUNC | O_CLOEXEC), text);
}

int tryWriting(const std::string& path) {
  struct stat old{};
  if (stat(path.c_str(), &old) == 0) {
    if (S_ISDIR(old.st_mode)) return EISDIR;
    return access(path.c_str(), W_OK) == 0 ? 0 : errno;
  }
  if (errno != ENOENT) return errno;
  const std::filesystem::path target = targetOf(path);
  const int file = open(target.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file < 0) return errno;
  close(file);
  unlink(target.c_str());
  return 0;
}

// Prints the error, if there is one.
bool isWritten(int error, const std::string& path, std::string_view flag) {
  if (error == 0) return true;
  refuse("{}{} cannot be written: {}", flag, printable(path),
         std::generic_category().message(error));
  return false;
}

}  // namespace

bool writeFile(const std::string& path, std::string_view text, std::string_view flag) {
  return isWritten(writeTo(path, text), path, flag);
}

bool canWrite(const std::string& path, std::string_view flag) {
  return isWritten(tryWriting(path), path, flag);
}

}  // namespace raft::cli
