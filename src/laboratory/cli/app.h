// The program `raftlab`: its subcommands and their flags.
#pragma once
#include "sim/rules.h"

namespace raft::cli {

// Runs the program and returns its exit code (terminal.h). Your own rules apply to hunts and runs,
// and must outlive the program.
int runProgram(int argc, char** argv, const sim::Rules* rules = nullptr);

}  // namespace raft::cli
