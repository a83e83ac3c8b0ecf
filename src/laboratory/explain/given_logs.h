// Whether an entry is committed, judged by the logs that a cluster starts with.
#pragma once
#include <string>

#include "explain/why.h"

namespace raft::explain {

struct Commitment {
  bool isSafe = false;  // a majority has it, and no leader can overwrite it
  std::string verdict;
  Answer answer;
};
// No server has a commit index yet, so this infers what an earlier leader can have committed.
// Requires that no server leads or has a snapshot, and that one has the entry. The verdict
// follows the entry's name: "is not committed".
Commitment judgeGivenEntry(const View& view, Index index, Term term);
// The same for the last entry that is safe, with a whole clause as the verdict. Requires that the
// authority's log has an entry.
Commitment judgeGivenLogs(const View& view);

}  // namespace raft::explain
