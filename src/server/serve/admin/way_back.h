// Keeps a data directory as it was before a recovery, in a directory within it.
//
// The files are hard links, which take no time and no free space. That is enough, since a recovery
// and a member write only files that they have created themselves.
#pragma once
#include <filesystem>
#include <string_view>

#include "node/result.h"

namespace raft::serve {

constexpr std::string_view wayBackPrefix = "before-recovery-";

// Returns the path of that directory.
Result<std::filesystem::path> keepWayBack(const std::filesystem::path& data);

}  // namespace raft::serve
