// Judges the history of the clerks of a key-value lab, and names the likely cause of a violation.
#pragma once
#include <cstddef>
#include <optional>

#include "autograder/record.h"

namespace raft::autograder {

// The violation that shows with this event of the record, if there was none before it.
std::optional<Finding> judgeClerks(const Record& record, std::size_t event);

}  // namespace raft::autograder
