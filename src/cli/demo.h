// `raftlab demo`: short stories for somebody who is new to Raft, the challenge's requirements that
// they have shown, and what to try next.
#pragma once
#include "cli/options.h"

namespace raft::cli {

// The options with which `raftlab run` plays the demo's stories.
Options withDemoStories(Options options);
// Prints the demo. Returns the exit code, which is exitFails if a requirement is not shown.
int tellDemo(const Options& options);

}  // namespace raft::cli
