// Finds state that a program has kept from the judge. A fair grading gives no point for such a run,
// since a rule applies only to what the program reports.
#pragma once
#include <string>

#include "autograder/record.h"

namespace raft::autograder {

// What the rules need and this run does not report, and what to do, as sentences. Empty if nothing
// is missing. With `challenge`, only the challenge's rules count.
std::string withheldIn(const Record& record, bool challenge);

}  // namespace raft::autograder
