// The page's script and style, as the build has bundled them (cmake/RaftlabPage.cmake).
#pragma once
#include <string_view>

namespace raft::page {

extern const std::string_view script;
extern const std::string_view style;
// Their hashes for the content security policy.
extern const std::string_view scriptHash;
extern const std::string_view styleHash;

}  // namespace raft::page
