#include "node/simulator/time_checks.h"

#include <algorithm>
#include <format>

#include "machine/replicated.h"
#include "node/limits.h"
#include "node/words.h"
#include "raft/quorum.h"
#include "raft/wire.h"

namespace raft::node::simulator {

void TimeChecks::clockIsAhead(ServerId member) {
  if (member != ServerId{0}) everAhead_.insert(member);
  noteMisledMajority();
}

void TimeChecks::led(const Server& leader) {
  voters_ = leader.configuration.allVoters();
  noteMisledMajority();
}

void TimeChecks::noteMisledMajority() {
  hasMisledMajority_ |= (everAhead_ & voters_).size() >= majority(voters_.size());
}

void TimeChecks::proposed(const Propose& propose, const Server& leader) {
  for (const Command& entry : propose.commands) {
    if (machine::holds<machine::SetTime>(entry.bytes()))
      setTimeEntries_.insert(leader.log.lastIndex());
    const auto stamp = wire::valueOf<machine::StampedPayload>(entry.bytes());
    if (stamp) lastStamp_ = Duration(stamp->time);
    if (!stamp || hasMisledMajority_) continue;
    if (!everAhead_.empty()) ++timeline_.counters["stamps despite a wrong clock"];
    const Duration lead = lastStamp_ - std::max(trueTime(), latestReading_);
    if (lead <= (everAhead_.empty() ? 0s : maxClockSkew)) continue;
    timeline_.fail(std::format(
        "member {} stamps a time that is {} ahead, although no majority's clocks have been",
        leader.id, spanText(lead)));
  }
}

void TimeChecks::applied(const Context& context) {
  if (context.time < last_.time) {
    const auto set = setTimeEntries_.upper_bound(last_.index);
    if (set == setTimeEntries_.end() || *set >= context.index) {
      timeline_.fail(std::format("the time falls at entry {}", context.index));
    }
    ++timeline_.counters["times set back"];
  }
  last_ = context;
}

}  // namespace raft::node::simulator
