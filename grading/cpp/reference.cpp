// The sample solution in C++ is the Node that Raftlab ships in solution/node.h.
//   g++ -std=c++23 -O1 -o reference reference.cpp
//   raftlab grade --strict -- ./reference
// To grade a copy of that directory, run `make grade` in it.
#include "raftlab.h"

#define RAFTLAB_MODULE_IS_INCLUDED
#include "../../solution/grader/adapter.cpp"  // NOLINT(bugprone-suspicious-include)
