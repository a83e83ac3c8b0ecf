// `raftlab solution`: plays the small Raft of solution/.
#pragma once
#include "cli/options.h"

namespace raft::cli {

// The main() of solution/main.cpp. Only the program raftlab links it: its classes are global, and
// would clash with those of a program that links this library.
inline int (*solutionMain)(int argc, char** argv) = nullptr;

// Passes `options.files` to it, and returns its exit code.
int playSolution(const Options& options);

}  // namespace raft::cli
