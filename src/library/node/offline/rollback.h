// Takes back what a failed recovery or restore has done to a folder.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "wal/folder.h"

namespace raft::node {

// The bytes of the member file. Empty if there is none.
wal::Result<std::string> memberFileBytes(wal::Folder& folder);
// Whether a rescue has left no trace that matters to a start, not even after a power cut. `before`
// is memberFileBytes(): a rescue marks that file before any such change, and reverts it last.
bool isUnchanged(wal::Folder& folder, const wal::Result<std::string>& before);

// Reverts the folder in its destructor, so also after an exception. It leaves the member file
// marked if the old log is gone, or if the disk fails again.
class Rollback {
 public:
  enum class Removes : std::uint8_t { NewLogsAndSnapshots, AllNewFiles };

  static wal::Result<std::unique_ptr<Rollback>> begin(wal::Folder& folder, Removes removes);
  Rollback(const Rollback&) = delete;
  Rollback& operator=(const Rollback&) = delete;
  ~Rollback();

  // The folder's files at begin().
  const std::vector<std::string>& names() const { return names_; }
  wal::Result<> rename(const std::string& from, const std::string& to);
  // Keeps all changes, earlier and later ones.
  void dismiss() { isDismissed_ = true; }

  // The destructor asks this first. It must not throw.
  std::function<bool()> isSafe = [] { return true; };

 private:
  Rollback(wal::Folder& folder, Removes removes) : folder_(folder), removes_(removes) {}
  bool revertNames();
  bool removeNewFiles(std::string_view prefix);
  wal::Result<> revertMemberFile();

  wal::Folder& folder_;
  Removes removes_;
  std::vector<std::string> names_;
  std::string memberFile_;
  std::map<std::string, std::string> renamed_;
  bool isDismissed_ = false;
};

}  // namespace raft::node
