// The commit from which the program was built. cmake/RaftlabCommit.cmake writes the source.
#pragma once

namespace raft::cli {

extern const char* const commit;      // "d635894" or "d635894 with changes"; empty if unknown
extern const char* const commitDate;  // "2026-12-16"; empty if unknown

}  // namespace raft::cli
