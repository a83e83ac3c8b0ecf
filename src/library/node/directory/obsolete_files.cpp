#include "node/directory/obsolete_files.h"

#include <algorithm>

#include "wal/format.h"

namespace raft::node {

const char* whyObsolete(std::string_view name, const NeededFiles& needed) {
  if (const auto number = wal::numberInName(wal::retiredPrefix, name)) {
    if (std::ranges::count(needed.uselessSegments, *number) != 0)
      return "it is damaged, or copied in full";
    return *number < needed.firstRetired ? "no follower or history needs it" : nullptr;
  }
  if (const auto index = wal::numberInName(wal::snapshotPrefix, name)) {
    if (*index > needed.lastSnapshot.value) return "the log has never named it";
    if (std::ranges::count(needed.beingSent, Index{*index}) != 0) return nullptr;
    if (std::ranges::count(needed.uselessSnapshots, Index{*index}) != 0)
      return "it is damaged, or an earlier snapshot and the log replace it";
    return *index < needed.firstSnapshot.value ? "a later snapshot replaces it" : nullptr;
  }
  const bool isUnfinished = name.ends_with(wal::unfinishedSuffix) &&
                            wal::numberInName(wal::snapshotPrefix, name.substr(0, name.find('.')));
  return isUnfinished && !needed.keepsUnfinished ? "nobody will finish it" : nullptr;
}

wal::Result<> removeObsolete(wal::Folder& folder, const NeededFiles& needed) {
  auto names = folder.list();
  return names ? removeObsolete(folder, needed, *names) : std::unexpected(names.error());
}

wal::Result<> removeObsolete(wal::Folder& folder, const NeededFiles& needed,
                             std::vector<std::string>& names) {
  wal::Result<> removed;
  std::erase_if(names, [&](const std::string& name) {
    if (!removed || whyObsolete(name, needed) == nullptr) return false;
    removed = folder.remove(name);
    return removed.has_value();
  });
  return removed;
}

}  // namespace raft::node
