// A member's data folder on a real disk.
#pragma once
#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "node/host.h"
#include "node/result.h"
#include "wal/folder.h"

namespace raft::runtime {

// Each sync in this process takes so much longer. Only torment sets it, before any thread starts.
inline Duration extraSyncTime = {};

// Errors name the path, the action and the cause. A folder must outlive its open files.
// The sync of a file fails once it has no name, since no start would find its bytes.
class PosixFolder final : public wal::Folder {
 public:
  // Creates the folder and its parents if they are missing, durably and for their owner alone.
  // Locks the folder until the destructor or the end of the process. Refuses one that is locked.
  // It also locks a file there, since a lock on a folder of NFS holds at one client only.
  // The error is FolderInUse, DiskFull or FolderUnusable.
  static Result<std::unique_ptr<PosixFolder>> open(const std::string& path);
  // Creates nothing, and takes no lock. An empty path is the working folder.
  static wal::Result<std::unique_ptr<PosixFolder>> openUnlocked(const std::string& path);
  PosixFolder(const PosixFolder&) = delete;
  PosixFolder& operator=(const PosixFolder&) = delete;
  ~PosixFolder() override;

  // Requires openUnlocked(). It holds a shared lock for an instant.
  bool isLockedByAnother() const;
  // Whether this process lacks the permission to write.
  bool isReadOnly() const;

  // Lets all later reads, writes and syncs fail at once, so that a long job ends quickly. remove()
  // still works. Any thread may call it.
  void abandon() { isAbandoned_ = true; }

  // What cannot be measured counts as 0. Any thread may call it.
  node::DiskUsage usage();

  wal::Result<std::vector<std::string>> list() override;
  wal::Result<std::unique_ptr<wal::File>> openToRead(const std::string& name) override;
  wal::Result<std::unique_ptr<wal::File>> create(const std::string& name) override;
  wal::Result<> rename(const std::string& from, const std::string& to) override;
  wal::Result<> remove(const std::string& name) override;
  wal::Result<> sync() override;
  std::string pathOf(const std::string& name) const override;
  wal::Result<std::uint64_t> resizeReserve(const SizeFor& sizeFor) override;
  bool hasMoved() const override;
  wal::Result<std::unique_ptr<wal::File>> openUncached(const std::string& name) override;

 private:
  class OpenFile;
  PosixFolder(std::string path, int descriptor);
  bool lockFile();
  void reopenIfDeleted();

  std::string path_;
  std::string absolutePath_;  // the program may change its working folder
  int descriptor_;
  int lockDescriptor_ = -1;
  bool removesLockFile_ = false;  // this object created the lock file, and must leave no trace
  std::atomic<bool> isAbandoned_ = false;
  // Whether an inode has ever been free. A file system without a limit may always report none.
  std::atomic<bool> countsInodes_ = false;
  std::mutex reserveMutex_;
  std::mutex reopenMutex_;
};

}  // namespace raft::runtime
