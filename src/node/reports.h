// The latest status report of each other member. Only operators use these; no decision does.
#pragma once
#include <algorithm>
#include <map>
#include <optional>

#include "node/limits.h"
#include "node/protocol.h"

namespace raft::node {

class Reports {
 public:
  void record(ServerId from, StatusReport report) {
    report.own.problem.resize(std::min<std::uint64_t>(report.own.problem.size(), maxProblemBytes));
    reports_[from] = std::move(report);
  }

  // Drops the reports of all others. A member may restart with a release that sends none, and its
  // last report would stay for ever.
  void keepOnly(const ServerSet& members) {
    std::erase_if(reports_, [&](const auto& each) { return !members.contains(each.first); });
  }

  std::optional<MemberReport> of(ServerId member) const {
    const auto found = reports_.find(member);
    return found == reports_.end() ? std::nullopt : std::optional(found->second.own);
  }

  // Returns the lag from that leader's report.
  std::optional<std::uint64_t> lagOf(ServerId member, ServerId leader) const {
    const auto found = reports_.find(leader);
    if (found == reports_.end()) return std::nullopt;
    const auto lag = std::ranges::find(found->second.lags, member, &Lag::member);
    return lag == found->second.lags.end() ? std::nullopt : std::optional(lag->entries);
  }

 private:
  std::map<ServerId, StatusReport> reports_ = {};
};

}  // namespace raft::node
