// Judges each lease by what the whole cluster has done, so it needs no read at the right moment.
#pragma once
#include <algorithm>
#include <cstdint>
#include <format>
#include <functional>
#include <map>
#include <utility>

#include "node/simulator/timeline.h"
#include "raft/server.h"

namespace raft::node::simulator {

class LeaseChecks {
 public:
  explicit LeaseChecks(Timeline& timeline) : timeline_(timeline) {}

  // `holder` returns the member's server while that holds a lease, also in a pause, and else null.
  void watch(std::uint32_t member, std::function<const Server*()> holder) {
    holders_[member] = std::move(holder);
  }
  void stepped(const Server& server) {
    if (server.isLeader()) ledTerm_ = std::max(ledTerm_, server.currentTerm);
    committed_ = std::max(committed_, server.commitIndex);
    check();
  }
  // Call it whenever a lease may have begun.
  void check() {
    for (const auto& [member, holder] : holders_) {
      const Server* server = holder();
      if (server == nullptr) continue;
      ++timeline_.counters["leases checked"];
      if (server->currentTerm < ledTerm_)
        timeline_.fail(
            std::format("m{} holds a lease, and term {} has a leader", member, ledTerm_));
      if (server->commitIndex < committed_)
        timeline_.fail(
            std::format("m{} holds a lease without the commit of {}", member, committed_));
    }
  }

 private:
  Timeline& timeline_;
  std::map<std::uint32_t, std::function<const Server*()>> holders_ = {};
  Term ledTerm_ = 0;
  Index committed_ = 0;
};

}  // namespace raft::node::simulator
