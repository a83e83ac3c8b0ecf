// The latest status report of each other member.
#pragma once
#include <algorithm>
#include <map>
#include <optional>

#include "node/limits.h"
#include "node/links/links.h"

namespace raft::node {

class Reports {
 public:
  struct Received {
    LinkId link;
    StatusReport report;
    std::optional<std::uint64_t> unapplied;  // committed entries, when the report arrived
    Error::Code problemCode;
  };

  explicit Reports(const Links& links) : links_(links) {}

  void record(ServerId from, Received received) {
    std::string& problem = received.report.own.problem;
    problem.resize(std::min<std::uint64_t>(problem.size(), maxProblemBytes));
    reports_.insert_or_assign(from, std::move(received));
  }

  // Null if the member is silent, or if its connection is closed: it may have restarted.
  const Received* of(ServerId member) const {
    const auto found = reports_.find(member);
    return found != reports_.end() && links_.isOfAnsweringPeer(found->second.link) ? &found->second
                                                                                   : nullptr;
  }

  // Returns the lag from that leader's report.
  std::optional<std::uint64_t> lagOf(ServerId member, ServerId leader) const {
    const Received* received = of(leader);
    if (received == nullptr) return std::nullopt;
    const std::vector<Lag>& lags = received->report.lags;
    const auto lag = std::ranges::find(lags, member, &Lag::member);
    return lag == lags.end() ? std::nullopt : std::optional(lag->entries);
  }

 private:
  const Links& links_;
  std::map<ServerId, Received> reports_ = {};
};

}  // namespace raft::node
