// A temporary folder for the files of a program's servers.
#pragma once
#include <filesystem>

namespace raft::grade {

// A new, empty folder, which is removed with all its contents. Throws std::system_error.
class TempFolder {
 public:
  TempFolder();
  ~TempFolder();
  TempFolder(const TempFolder&) = delete;
  TempFolder& operator=(const TempFolder&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

}  // namespace raft::grade
