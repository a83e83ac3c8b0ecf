// The invariants of one server: in each state, and from one state to the next, whatever the inputs.
//
// Figure 3's properties, which concern all servers, rely on them. To check a step, take
// Vitals::of() before it and call brokenInvariant() after it.
#pragma once
#include <optional>

#include "raft/server.h"

namespace raft {

// The part of a server's state that the next state is compared with. It is small and cheap to copy.
struct Vitals {
  Term currentTerm;
  std::optional<ServerId> votedFor;
  Index lastIndex;
  Term lastTerm;  // with lastIndex it stands for the whole log (Log Matching)
  Index commitIndex;
  Index lastApplied;
  WriteId lastWrite;
  Index snapshot;  // its last included index
  Index configurationIndex;
  bool isJoint;  // its configuration
  RoleName role;

  static Vitals of(const Server& server);
};

// Null if all invariants hold, otherwise a sentence that should be true and is not. `effects` are
// those of the step from `before` to `after`. Takes time linear in the number of servers and of
// entries written.
const char* brokenInvariant(const Vitals& before, const Server& after, const Effects& effects);

}  // namespace raft
