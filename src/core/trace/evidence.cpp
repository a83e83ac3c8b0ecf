#include "trace/evidence.h"

#include <algorithm>

namespace raft::trace {

namespace {

constexpr std::uint32_t mostKept = 300;  // facts of all servers
constexpr std::uint32_t mostLed = 12;    // facts of the servers concerned

// Whether it changes a server's state or the network.
bool isChange(const Fact& fact) {
  return fact
      .is<Started, Crashed, Paused, Resumed, BecameCandidate, VoteGranted, BecameLeader,
          TermAdopted, BecameFollower, EntriesAppended, EntriesTruncated, CommitAdvanced, Applied,
          Partitioned, LinkChanged, Healed, SteppedDown, WriteFailure, DiskStalled, WritesFail,
          DiskWorks, TornTailDropped, BitFlipped, StartRefused, DiskLost, InvariantBroken>();
}

}  // namespace

void Evidence::told(const Fact& fact) {
  if (next_) next_->told(fact);
  const auto* violated = fact.as<PropertyViolated>();
  closed_ = closed_ || (violated && std::ranges::count(expected_, violated->property) == 0);
  if (closed_ || !isChange(fact)) return;
  latest_.push_back(fact);
  if (latest_.size() > mostKept) latest_.pop_front();
}

std::vector<Fact> Evidence::of(Time time, const std::vector<ServerId>& servers) const {
  std::vector<Fact> facts;
  for (auto fact = latest_.rbegin(); fact != latest_.rend() && facts.size() < mostLed; ++fact) {
    const bool concerned = fact->server == ServerId{0} || servers.empty() ||
                           std::ranges::count(servers, fact->server) != 0;
    if (fact->time <= time && concerned) facts.push_back(*fact);
  }
  std::ranges::reverse(facts);
  return facts;
}

}  // namespace raft::trace
