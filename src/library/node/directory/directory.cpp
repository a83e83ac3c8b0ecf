#include "node/directory/directory.h"

#include "raft/assert.h"

namespace raft::node {

namespace {

const FileRules& rulesOfMarker(const std::string& name) {
  const FileRules* rules = rulesOf(name);
  RAFT_ASSERT(rules != nullptr, "each marker is in the table of files");
  return *rules;
}

}  // namespace

wal::Result<Directory> Directory::list(wal::Folder& folder) {
  const auto names = folder.list();
  if (!names) return std::unexpected(names.error());
  return Directory(folder, *names);
}

std::vector<std::string> Directory::namesOf(FileKind kind) const {
  const std::string prefix = fileName(kind);
  std::vector<std::string> found;
  for (auto it = names_.lower_bound(prefix); it != names_.end() && it->starts_with(prefix); ++it) {
    if (rulesOf(*it) == &rulesOf(kind)) found.push_back(*it);
  }
  return found;
}

// Creating a marker again would leave a moment without it. But an earlier process may not have
// synced it.
wal::Result<> Directory::setMarker(const std::string& name, bool isSet) {
  if (!isSet) {
    if (!names_.contains(name)) return {};
    if (wal::Result<> removed = folder_->remove(name); !removed) return removed;
    names_.erase(name);
  } else if (!names_.contains(name)) {
    if (const auto file = folder_->create(name); !file) return std::unexpected(file.error());
    names_.insert(name);
  }
  using enum FileRules::Sync;
  const FileRules::Sync sync = rulesOfMarker(name).sync;
  return sync == OnChange || (sync == OnRemoval && !isSet) ? folder_->sync() : wal::Result<>();
}

wal::Result<> Directory::replaceMarker(const std::string& name) {
  for (const std::string& old : namesOf(rulesOfMarker(name).kind)) {
    if (old == name) continue;
    if (wal::Result<> renamed = folder_->rename(old, name); !renamed) return renamed;
    names_.erase(old);
    names_.insert(name);
  }
  return setMarker(name);
}

}  // namespace raft::node
