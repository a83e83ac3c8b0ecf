// Experiments with single servers, which show from where a program takes the time.
#pragma once
#include <optional>
#include <string>

#include "autograder/cluster.h"

namespace raft::autograder {

// Whether a new server acts when `now` jumps past its timeout, and not before. One that counts its
// `time` lines does not.
bool readsNow(Program& program, const Traits& traits);

// A sentence with the evidence, if real time makes servers act while `now` does not. This may sleep
// for an election timeout and a half.
std::optional<std::string> readsRealClock(Program& program, const Traits& traits);

}  // namespace raft::autograder
