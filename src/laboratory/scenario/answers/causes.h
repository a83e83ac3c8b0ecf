// The causes of a fact: the story's reason, and the earlier facts behind that reason.
#pragma once
#include <cstddef>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "trace/fact.h"
#include "trace/notation.h"

namespace raft::scenario {

// Whether a leader crashes or steps down.
bool endsLeadership(const trace::Fact& fact);
// What happens, as a clause that may follow a comma: "A crashes", "the network is partitioned".
std::string clauseOf(const trace::Fact& fact, const trace::Names& names);
// The fact with its time, and with its reason if that is its cause.
std::string sentenceOf(const trace::Fact& fact, const trace::Names& names);

// Remembers the latest fact of each kind between each pair of servers. A value.
class Causes {
 public:
  explicit Causes(trace::Names names) : names_(std::move(names)) {}

  // Call it for each fact, in order. `others` are the fact's parties beside its server.
  void remember(const trace::Fact& fact, const ServerSet& others);
  // Sentences for the next fact, the nearest cause first. `before` is the log of its server before
  // the fact, and `step` the step that tells it, or null.
  std::vector<std::string> of(const trace::Fact& fact, const Log& before,
                              const trace::Step* step) const;
  // The fact itself and its causes, without the lost messages and candidacies in between.
  std::vector<std::string> briefly(const trace::Fact& fact, const Log& before,
                                   const trace::Step* step) const;

 private:
  struct Chain;
  using Key = std::tuple<std::size_t, ServerId, ServerId>;  // kind, server, other party or 0

  trace::Names names_;
  std::map<Key, trace::Fact> latest_ = {};
};

}  // namespace raft::scenario
