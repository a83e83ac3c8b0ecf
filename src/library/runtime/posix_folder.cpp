#include "runtime/posix_folder.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "runtime/limits.h"
#include "wal/format.h"

namespace raft::runtime {

namespace {

bool isMembersFile(const std::string& name) {
  return name == wal::memberFileName || name == wal::reserveFileName ||
         wal::numberInName(wal::segmentPrefix, name) ||
         wal::numberInName(wal::retiredPrefix, name) ||
         wal::numberInName(wal::snapshotPrefix, name) || name.ends_with(wal::unfinishedSuffix);
}

constexpr int folderFlags = O_RDONLY | O_DIRECTORY | O_CLOEXEC;

// Repeats a system call that a signal has interrupted.
template <class SystemCall>
auto retryOnInterrupt(SystemCall call) {
  auto result = call();
  while (result < 0 && errno == EINTR) result = call();
  return result;
}

bool isOutOfSpace(int error) { return error == ENOSPC || error == EDQUOT; }

// File systems report a wrong checksum or a broken structure by the last two.
bool isDiskFault(int error) { return error == EIO || error == EBADMSG || error == EUCLEAN; }

std::unexpected<wal::Error> cannot(const char* action, const std::string& path, int error) {
  std::string cause = std::generic_category().message(error);
  if (isOutOfSpace(error)) cause = "the disk is full (" + cause + ")";
  if (error == ECANCELED) cause = "the member is stopping";
  using enum wal::Error::Code;
  return wal::fileError(path, {}, std::string("Cannot ") + action + " " + path + ": " + cause + ".",
                        error == EACCES       ? PermissionDenied
                        : isOutOfSpace(error) ? DiskFull
                        : isDiskFault(error)  ? Unreadable
                                              : Other);
}

std::unexpected<Error> unusable(const char* action, const std::string& path, int error) {
  return notDone(isOutOfSpace(error) ? Error::Code::DiskFull : Error::Code::FolderUnusable,
                 cannot(action, path, error).error().message);
}

// Returns 0, or the error.
int syncFolderAt(const std::filesystem::path& path) {
  const int descriptor = retryOnInterrupt([&] { return ::open(path.c_str(), folderFlags); });
  if (descriptor < 0) return errno;
  const int error = retryOnInterrupt([&] { return ::fsync(descriptor); }) < 0 ? errno : 0;
  ::close(descriptor);
  return error;
}

Result<> createFolders(const std::filesystem::path& path) {
  std::filesystem::path folder;
  for (const std::filesystem::path& part : path) {
    folder /= part;
    const int error = ::mkdir(folder.c_str(), S_IRWXU) < 0 ? errno : 0;
    if (error != 0 && error != EEXIST) return unusable("create the directory", folder, error);
    // Another process may have created it a moment ago, so its name is synced in any case. But the
    // parent of an old folder need not be readable.
    const int syncError = syncFolderAt(folder / "..");
    if (isDiskFault(syncError) || (error == 0 && syncError != 0))
      return unusable("sync the parent of", folder, syncError);
  }
  return {};
}

// Returns the descriptor, or -1. A pipe of that name must not block the call.
int openLockFile(int folder, int flags) {
  return retryOnInterrupt([&] {
    return ::openat(folder, wal::lockFileName, flags | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC,
                    S_IRUSR | S_IWUSR);
  });
}

// Since Linux 6.13, asking for a file's times makes its next write change the inode, which slows
// the sync. So fstat() only stands in where statx() is forbidden.
bool hasNoLinks(int descriptor) {
  struct statx links = {};
  if (::statx(descriptor, "", AT_EMPTY_PATH, STATX_NLINK, &links) == 0) return links.stx_nlink == 0;
  struct stat status = {};
  return ::fstat(descriptor, &status) == 0 && status.st_nlink == 0;
}

bool hasExclusiveLock(int descriptor) {
  if (::flock(descriptor, LOCK_SH | LOCK_NB) < 0) return errno == EWOULDBLOCK;
  ::flock(descriptor, LOCK_UN);
  return false;
}

}  // namespace

class PosixFolder::OpenFile final : public wal::File {
 public:
  static wal::Result<std::unique_ptr<OpenFile>> open(PosixFolder& folder, const std::string& name,
                                                     int flags) {
    const int descriptor = retryOnInterrupt([&] {
      return ::openat(folder.descriptor_, name.c_str(), flags | O_CLOEXEC, S_IRUSR | S_IWUSR);
    });
    const int error = errno;
    if (descriptor >= 0) return std::make_unique<OpenFile>(folder, name, descriptor);
    return cannot((flags & O_CREAT) != 0 ? "create" : "open", folder.pathOf(name), error);
  }

  OpenFile(PosixFolder& folder, const std::string& name, int descriptor)
      : folder_(folder), path_(folder.pathOf(name)), descriptor_(descriptor) {}
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;
  ~OpenFile() override { ::close(descriptor_); }

  wal::Result<> write(std::uint64_t offset, std::string_view bytes) override {
    while (!bytes.empty()) {
      if (folder_.isAbandoned_) return cannot("write", path_, ECANCELED);
      const ssize_t count = retryOnInterrupt([&] {
        return ::pwrite(descriptor_, bytes.data(), bytes.size(), static_cast<off_t>(offset));
      });
      if (count <= 0) return cannot("write", path_, count < 0 ? errno : EIO);
      offset += count;
      bytes.remove_prefix(count);
    }
    return {};
  }

  bool allocate(std::uint64_t from, std::uint64_t to) override {
    if (folder_.isAbandoned_) return false;
    return retryOnInterrupt([&] {
             return ::fallocate(descriptor_, 0, static_cast<off_t>(from),
                                static_cast<off_t>(to - from));
           }) == 0;
  }

  // A file system without O_DIRECT goes on reading its cache.
  void bypassCache() {
    if (::fcntl(descriptor_, F_SETFL, O_DIRECT) == 0) alignment_ = directReadAlignment;
  }

  // Reads aligned blocks to an aligned address, and cuts off what was not asked for.
  wal::Result<std::string> read(std::uint64_t offset, std::uint64_t size) override {
    const std::uint64_t before = offset % alignment_;
    const std::uint64_t length = (before + size + alignment_ - 1) / alignment_ * alignment_;
    std::string bytes;  // not filled with zeros, since only what is read stays
    const std::uint64_t room = length + alignment_ - 1;
    bytes.resize_and_overwrite(room, [&](char*, std::size_t) { return room; });
    const std::uint64_t start = -reinterpret_cast<std::uintptr_t>(bytes.data()) % alignment_;
    std::uint64_t done = 0;
    while (done < length && done % alignment_ == 0) {  // a partial block ends the file
      if (folder_.isAbandoned_) return cannot("read", path_, ECANCELED);
      const ssize_t count = retryOnInterrupt([&] {
        return ::pread(descriptor_, &bytes[start + done], length - done,
                       static_cast<off_t>(offset - before + done));
      });
      if (count < 0) return cannot("read", path_, errno);
      if (count == 0) break;
      done += count;
    }
    bytes.resize(start + std::min(done, before + size));
    bytes.erase(0, start + before);
    return bytes;
  }

  wal::Result<std::uint64_t> size() override {
    struct stat status = {};
    if (::fstat(descriptor_, &status) < 0) return cannot("read the size of", path_, errno);
    return status.st_size;
  }

  wal::Result<> sync() override {
    if (folder_.isAbandoned_) return cannot("sync", path_, ECANCELED);
    std::this_thread::sleep_for(extraSyncTime);
    if (retryOnInterrupt([&] { return ::fdatasync(descriptor_); }) < 0)
      return cannot("sync", path_, errno);
    if (countsLinks_ && hasNoLinks(descriptor_)) return cannot("sync", path_, ENOENT);
    return {};
  }

  // Returns the new size, which is less if the disk is full. Where the file system cannot allocate
  // blocks without writing them, the C library writes them.
  wal::Result<std::uint64_t> resize(std::uint64_t from, std::uint64_t to) {
    for (std::uint64_t step = maxAllocationBytes; from < to && step >= minAllocationBytes;) {
      if (folder_.isAbandoned_) return cannot("extend", path_, ECANCELED);
      const std::uint64_t bytes = std::min(step, to - from);
      const int error =
          ::posix_fallocate(descriptor_, static_cast<off_t>(from), static_cast<off_t>(bytes));
      if (error == 0) from += bytes;
      if (isOutOfSpace(error)) step = bytes / 2;
      if (error != 0 && error != EINTR && !isOutOfSpace(error)) {
        return cannot("extend", path_, error);
      }
    }
    if (from == to) return to;
    // An allocation that has failed may have taken a part.
    const auto size = static_cast<off_t>(std::min(from, to));
    if (retryOnInterrupt([&] { return ::ftruncate(descriptor_, size); }) == 0) return size;
    return cannot("shorten", path_, errno);
  }

 private:
  PosixFolder& folder_;
  std::string path_;
  int descriptor_;
  bool countsLinks_ = !hasNoLinks(descriptor_);  // some file systems do not
  std::uint64_t alignment_ = 1;
};

Result<std::unique_ptr<PosixFolder>> PosixFolder::open(const std::string& path) {
  if (path.empty()) {
    return notDone(Error::Code::FolderUnusable, "The path of the data directory is empty.");
  }
  if (Result<> created = createFolders(path); !created) return std::unexpected(created.error());
  const int descriptor = retryOnInterrupt([&] { return ::open(path.c_str(), folderFlags); });
  if (descriptor < 0) return unusable("open the directory", path, errno);
  std::unique_ptr<PosixFolder> folder(new PosixFolder(path, descriptor));
  const bool isOwn = retryOnInterrupt([&] { return ::flock(descriptor, LOCK_EX | LOCK_NB); }) == 0;
  if (!isOwn && errno != EWOULDBLOCK) return unusable("lock the directory", path, errno);
  if (isOwn && folder->lockFile()) return folder;
  return notDone(Error::Code::FolderInUse,
                 "The directory " + path +
                     " is in use by another member. Stop that one, or give each member a "
                     "directory of its own.");
}

wal::Result<std::unique_ptr<PosixFolder>> PosixFolder::openUnlocked(const std::string& path) {
  const std::string folder = path.empty() ? "." : path;
  const int descriptor = retryOnInterrupt([&] { return ::open(folder.c_str(), folderFlags); });
  if (descriptor < 0) return cannot("open the directory", folder, errno);
  return std::unique_ptr<PosixFolder>(new PosixFolder(path, descriptor));
}

// Returns false if another process has the lock. If the file cannot be created or locked, the lock
// on the folder must do: a member also starts on a full disk.
bool PosixFolder::lockFile() {
  lockDescriptor_ = openLockFile(descriptor_, O_RDWR | O_CREAT | O_EXCL);
  const bool isNew = lockDescriptor_ >= 0;
  if (!isNew) lockDescriptor_ = openLockFile(descriptor_, O_RDWR | O_CREAT);
  if (lockDescriptor_ < 0) return true;
  const int result = retryOnInterrupt([&] { return ::flock(lockDescriptor_, LOCK_EX | LOCK_NB); });
  if (result < 0 && errno == EWOULDBLOCK) return false;
  // The last holder may have removed the file since it was opened. A lock on a removed file stops
  // nobody.
  struct stat own = {};
  struct stat named = {};
  const bool hasName = ::fstat(lockDescriptor_, &own) == 0 &&
                       ::fstatat(descriptor_, wal::lockFileName, &named, 0) == 0 &&
                       own.st_ino == named.st_ino;
  removesLockFile_ = isNew && hasName;
  return hasName;
}

// The member's memory may have the last copy. An empty directory in its place lets it save that.
void PosixFolder::reopenIfDeleted() {
  if (!hasNoLinks(descriptor_) || !hasMoved()) return;
  const std::lock_guard lock(reopenMutex_);
  std::error_code ignored;
  if (lockDescriptor_ < 0 || !std::filesystem::is_empty(absolutePath_, ignored)) return;
  const auto fresh = open(absolutePath_);
  if (!fresh || ::dup3((*fresh)->descriptor_, descriptor_, O_CLOEXEC) < 0) return;
  std::swap(lockDescriptor_, (*fresh)->lockDescriptor_);
  removesLockFile_ = std::exchange((*fresh)->removesLockFile_, false);
}

bool PosixFolder::isLockedByAnother() const {
  if (hasExclusiveLock(descriptor_)) return true;
  const int file = openLockFile(descriptor_, O_RDONLY);
  if (file < 0) return false;
  const bool isLocked = hasExclusiveLock(file);
  ::close(file);
  return isLocked;
}

bool PosixFolder::isReadOnly() const { return ::faccessat(descriptor_, ".", W_OK, AT_EACCESS) < 0; }

PosixFolder::PosixFolder(std::string path, int descriptor)
    : path_(std::move(path)), descriptor_(descriptor) {
  std::error_code ignored;
  absolutePath_ = std::filesystem::absolute(path_, ignored);
}

PosixFolder::~PosixFolder() {
  if (removesLockFile_) ::unlinkat(descriptor_, wal::lockFileName, 0);
  if (lockDescriptor_ >= 0) ::close(lockDescriptor_);
  ::close(descriptor_);
}

// By the descriptor, like all else: the program may have changed its working folder.
node::DiskUsage PosixFolder::usage() {
  node::DiskUsage usage;
  for (const std::string& name : list().value_or(std::vector<std::string>())) {
    if (!isMembersFile(name)) continue;  // the member cannot count on the room of others
    struct stat file = {};
    if (::fstatat(descriptor_, name.c_str(), &file, 0) == 0) usage.bytes += file.st_size;
  }
  struct statvfs disk = {};
  if (::fstatvfs(descriptor_, &disk) != 0) return usage;
  if (disk.f_files != 0 && disk.f_favail != 0) countsInodes_ = true;
  return {usage.bytes, disk.f_bavail * disk.f_frsize, disk.f_blocks * disk.f_frsize,
          countsInodes_ ? disk.f_favail : UINT64_MAX};
}

wal::Result<std::vector<std::string>> PosixFolder::list() {
  dirent** entries = nullptr;
  const int count = ::scandirat(descriptor_, ".", &entries, nullptr, nullptr);
  if (count < 0) return cannot("list", path_, errno);
  std::vector<std::string> names;
  for (int i = 0; i < count; ++i) {
    const std::string_view name = entries[i]->d_name;
    if (name != "." && name != "..") names.emplace_back(name);
    std::free(entries[i]);
  }
  std::free(static_cast<void*>(entries));
  return names;
}

wal::Result<std::unique_ptr<wal::File>> PosixFolder::openToRead(const std::string& name) {
  return OpenFile::open(*this, name, O_RDONLY);
}

wal::Result<std::unique_ptr<wal::File>> PosixFolder::openUncached(const std::string& name) {
  auto file = OpenFile::open(*this, name, O_RDONLY);
  if (file) (*file)->bypassCache();
  return file;
}

// Removes the old file instead of truncating it, since somebody may still read it.
wal::Result<std::unique_ptr<wal::File>> PosixFolder::create(const std::string& name) {
  reopenIfDeleted();
  if (wal::Result<> removed = remove(name); !removed) return std::unexpected(removed.error());
  return OpenFile::open(*this, name, O_RDWR | O_CREAT | O_EXCL);
}

wal::Result<> PosixFolder::rename(const std::string& from, const std::string& to) {
  if (::renameat(descriptor_, from.c_str(), descriptor_, to.c_str()) == 0) return {};
  const int error = errno;
  return cannot("rename", pathOf(from) + " to " + to, error);
}

wal::Result<> PosixFolder::remove(const std::string& name) {
  if (::unlinkat(descriptor_, name.c_str(), 0) == 0 || errno == ENOENT) return {};
  const int error = errno;
  return cannot("remove", pathOf(name), error);
}

wal::Result<> PosixFolder::sync() {
  if (isAbandoned_) return cannot("sync", path_, ECANCELED);
  std::this_thread::sleep_for(extraSyncTime);
  if (retryOnInterrupt([&] { return ::fsync(descriptor_); }) == 0) return {};
  return cannot("sync", path_, errno);
}

wal::Result<std::uint64_t> PosixFolder::resizeReserve(const SizeFor& sizeFor) {
  const std::lock_guard lock(reserveMutex_);
  const char* name = wal::reserveFileName;
  struct stat status = {};
  const bool exists = ::fstatat(descriptor_, name, &status, AT_SYMLINK_NOFOLLOW) == 0;
  const std::uint64_t size = exists ? status.st_size : 0;
  const std::uint64_t wanted = sizeFor(size);
  if (wanted == size) return size;
  const int descriptor = retryOnInterrupt([&] {
    return ::openat(descriptor_, name, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC,
                    S_IRUSR | S_IWUSR);
  });
  const int error = errno;
  if (descriptor < 0) return cannot("create", pathOf(name), error);
  return OpenFile(*this, name, descriptor).resize(size, wanted);
}

bool PosixFolder::hasMoved() const {
  struct stat own = {};
  struct stat named = {};
  if (absolutePath_.empty() || ::fstat(descriptor_, &own) < 0) return false;
  if (::stat(absolutePath_.c_str(), &named) < 0) return errno == ENOENT;
  return named.st_dev != own.st_dev || named.st_ino != own.st_ino;
}

std::string PosixFolder::pathOf(const std::string& name) const {
  return name.empty() ? path_ : (std::filesystem::path(path_) / name).string();
}

}  // namespace raft::runtime
