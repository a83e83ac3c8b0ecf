// The story of a member: its elections and failures, in the sentences of trace/.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "runtime/options.h"
#include "trace/fact.h"

namespace raft::serve {

// Calls `report` with each fact that an operator wants to know, on the member's loop. Commands and
// heartbeats have none. A member that finds no majority reports each kind of attempt only once.
std::shared_ptr<StepListener> listenForStory(std::function<void(const trace::Fact&)> report);

// "Member 1 votes for member 2 in term 3: ... (§5.2)."
std::string storySentence(const trace::Fact& fact);
// In the log: "role" if the member's role changes, else "election".
std::string_view storyKind(const trace::Fact& fact);

}  // namespace raft::serve
