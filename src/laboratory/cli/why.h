// Prints the answer to a question, for `raftlab why` and `raftlab play`.
#pragma once
#include <string>

#include "cli/options.h"
#include "scenario/language/parse.h"

namespace raft::cli {

// `condition` is what the text `asked` was read as. Returns the exit code.
int printAnswer(const std::string& asked, const scenario::Cast& cast,
                const scenario::Condition& condition, const scenario::Explanation& is,
                const Options& options);

}  // namespace raft::cli
