// The small file that says whose data folder this is. node/ defines its contents.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "wal/folder.h"

namespace raft::wal {

// The formats differ only in the contents. A release refuses a format that it does not know.
constexpr std::uint64_t latestMemberFormat = 3;

// Returns the contents, or nothing if the folder has neither this file, nor a log, nor a snapshot.
// Refuses a damaged file, and a log or snapshot without it.
Result<std::optional<std::string>> readMemberFile(Folder& folder);
// Writes the file durably. A crash leaves the old contents or the new ones.
Result<> writeMemberFile(Folder& folder, std::string_view contents, std::uint64_t format = 1);
// Removes the file durably. Requires that the folder has neither a log nor a snapshot.
Result<> removeMemberFile(Folder& folder);

}  // namespace raft::wal
