// The kinds of events in a member's log. docs/monitoring.md lists them.
#pragma once
#include <string_view>

namespace raft::serve {

// The runtime reports sentences alone, so their beginnings tell the kind. "other" if none fits.
std::string_view kindOfSentence(std::string_view sentence);

}  // namespace raft::serve
