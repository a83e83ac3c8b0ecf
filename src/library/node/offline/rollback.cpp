#include "node/offline/rollback.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "wal/format.h"
#include "wal/member_file.h"

namespace raft::node {

wal::Result<std::string> memberFileBytes(wal::Folder& folder) {
  const auto names = folder.list();
  if (!names) return std::unexpected(names.error());
  if (std::ranges::count(*names, wal::memberFileName) == 0) return std::string();
  return wal::readFile(folder, wal::memberFileName);
}

bool isUnchanged(wal::Folder& folder, const wal::Result<std::string>& before) {
  const wal::Result<std::string> now = memberFileBytes(folder);
  return before && now && *before == *now && folder.sync();
}

wal::Result<std::unique_ptr<Rollback>> Rollback::begin(wal::Folder& folder, Removes removes) {
  auto names = folder.list();
  if (!names) return std::unexpected(names.error());
  auto bytes = memberFileBytes(folder);
  if (!bytes) return std::unexpected(bytes.error());
  std::unique_ptr<Rollback> rollback(new Rollback(folder, removes));
  rollback->names_ = std::move(*names);
  rollback->memberFile_ = std::move(*bytes);
  return rollback;
}

Rollback::~Rollback() {
  if (!isDismissed_ && isSafe() && revertNames()) std::ignore = revertMemberFile();
}

wal::Result<> Rollback::rename(const std::string& from, const std::string& to) {
  wal::Result<> result = folder_.rename(from, to);
  if (result) renamed_[from] = to;
  return result;
}

// The new log goes first, because it needs the new snapshot.
bool Rollback::revertNames() {
  for (const auto& [from, to] : renamed_) {
    if (!folder_.rename(to, from)) return false;
  }
  const auto isLost = [&](const std::string& name) {
    return wal::numberInName(wal::segmentPrefix, name) && !folder_.openToRead(name);
  };
  return std::ranges::none_of(names_, isLost) && removeNewFiles(wal::segmentPrefix) &&
         removeNewFiles(removes_ == Removes::AllNewFiles ? "" : wal::snapshotPrefix);
}

bool Rollback::removeNewFiles(std::string_view prefix) {
  const auto names = folder_.list();
  if (!names) return false;
  for (const std::string& name : *names) {
    if (name == wal::memberFileName || std::ranges::count(names_, name) != 0) continue;
    if ((prefix.empty() || wal::numberInName(prefix, name)) && !folder_.remove(name)) return false;
  }
  return folder_.sync().has_value();
}

wal::Result<> Rollback::revertMemberFile() {
  if (isUnchanged(folder_, memberFile_)) return {};
  if (memberFile_.empty()) return wal::removeMemberFile(folder_);
  const auto file = wal::NewFile::create(folder_, wal::memberFileName);
  if (!file) return std::unexpected(file.error());
  const wal::Result<> written = (*file)->file().write(0, memberFile_);
  return written ? (*file)->publish(wal::memberFileName) : written;
}

}  // namespace raft::node
