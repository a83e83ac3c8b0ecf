// Keeps all facts of a run, for tests to look up.
#pragma once
#include <vector>

#include "trace/fact.h"

namespace raft::trace {

struct FactList : FactSink {
  void told(const Fact& fact) override { facts.push_back(fact); }
  std::vector<Fact> facts;
};

}  // namespace raft::trace
