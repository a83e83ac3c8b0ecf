// One listing of a data directory, and the only writer of its markers. So an error is never taken
// for a missing file.
#pragma once
#include <set>
#include <string>
#include <vector>

#include "node/directory/file_kinds.h"
#include "wal/folder.h"

namespace raft::node {

// It knows of no later change but its own. So a start has one, and each job of a worker another.
class Directory {
 public:
  static wal::Result<Directory> list(wal::Folder& folder);

  wal::Folder& folder() const { return *folder_; }
  bool has(FileKind kind) const { return !namesOf(kind).empty(); }
  std::vector<std::string> namesOf(FileKind kind) const;

  // These are as durable as the marker's FileRules say. A name must be of some kind.
  wal::Result<> setMarker(const std::string& name, bool isSet = true);
  wal::Result<> setMarker(FileKind kind, bool isSet = true) {
    return setMarker(fileName(kind), isSet);
  }
  // Sets it in the place of the one of its kind, in one step.
  wal::Result<> replaceMarker(const std::string& name);

 private:
  Directory(wal::Folder& folder, const std::vector<std::string>& names)
      : folder_(&folder), names_(names.begin(), names.end()) {}

  wal::Folder* folder_;
  std::set<std::string> names_;
};

// For a job that changes one marker.
wal::Result<> setMarker(wal::Folder& folder, const auto& marker, bool isSet = true) {
  wal::Result<Directory> directory = Directory::list(folder);
  return directory ? directory->setMarker(marker, isSet) : std::unexpected(directory.error());
}

}  // namespace raft::node
