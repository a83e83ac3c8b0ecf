// The passages that a story must have, because they explain its finding.
#pragma once
#include <cstddef>
#include <set>

#include "autograder/story/passages.h"

namespace raft::autograder::story {

// Indexes of Narration::passages. They may be routine: a stale message can change what a server
// does not report, such as its count of votes.
std::set<std::size_t> evidenceOf(const Record& record, const Narration& narration);

}  // namespace raft::autograder::story
