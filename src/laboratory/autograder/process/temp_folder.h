// A temporary folder for the files of a program's servers.
#pragma once
#include <filesystem>
#include <optional>
#include <string>

#include "autograder/process/user.h"

namespace raft::autograder {

// A new, empty folder, which is removed with all its contents. Throws std::system_error.
class TempFolder {
 public:
  explicit TempFolder(const Confinement& confinement = {});
  ~TempFolder();
  TempFolder(const TempFolder&) = delete;
  TempFolder& operator=(const TempFolder&) = delete;
  const std::filesystem::path& path() const { return path_; }
  // Returns a server's folder, and creates it if necessary. The user owns that folder, but not its
  // parent, and so cannot replace it with a link.
  std::filesystem::path folderOf(const std::string& server) const;

 private:
  std::filesystem::path path_;
  Confinement confinement_;
};

}  // namespace raft::autograder
