// Facts and state cannot drift apart: each change of a server is accounted for by what its step
// told, and what a step told is so.
#pragma once
#include <string>

#include "raft/server.h"

namespace raft {

// The first difference between what the step from `before` to `after` told and what it did:
// "commitIndex has changed, and no fact says so". Empty if there is none. Requires that the step's
// effects were listening.
std::string unaccounted(const Server& before, const Input& input, const Effects& effects,
                        const Server& after);

}  // namespace raft
