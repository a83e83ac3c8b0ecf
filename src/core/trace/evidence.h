// The facts that led to a violation, for the report of a failed run.
#pragma once
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "trace/fact.h"

namespace raft::trace {

// Keeps the latest facts of a run, without messages and heartbeats, until the first unexpected
// violation.
class Evidence : public FactSink {
 public:
  explicit Evidence(FactSink* next = nullptr) : next_(next) {}  // `next` also gets all facts

  // Continues after a violation of the property with this name.
  void expect(std::string property) { expected_.push_back(std::move(property)); }
  void told(const Fact& fact) override;
  // The last dozen facts up to `time`, of `servers` and of the network, in order. An empty list
  // means all servers.
  std::vector<Fact> of(Time time, const std::vector<ServerId>& servers) const;

 private:
  FactSink* next_;
  std::vector<std::string> expected_;
  std::deque<Fact> latest_;
  bool closed_ = false;
};

}  // namespace raft::trace
