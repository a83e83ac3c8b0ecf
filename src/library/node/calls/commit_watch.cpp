#include "node/calls/commit_watch.h"

#include <algorithm>
#include <format>
#include <utility>

#include "node/limits.h"
#include "node/words.h"
#include "raft/evicted.h"

namespace raft::node {

// While this member is paused or busy, the others are not to blame.
void CommitWatch::tick() {
  const Time now = host_.now();
  const Duration passed =
      std::min(now - std::exchange(lastTickAt_, now), settings_.electionTimeout);
  const bool hasCommitted = std::exchange(commitIndex_, server_.commitIndex) != server_.commitIndex;
  const bool waits = server_.isLeader() && !hasCommitted && commitIndex_ < server_.log.lastIndex();
  waited_ = waits ? waited_ + passed : Duration::zero();
  alarms_.set(Error::Code::CommitStalled, waited_ >= maxCommitTime ? sentence() : "");
}

std::string CommitWatch::sentence() const {
  const Index next = commitIndex_ + 1;
  return std::format(
      "This leader has committed nothing for {}: no majority has stored entry {} yet, which has {} "
      "bytes. Check this member's network link, and the other members' disks.",
      spanText(waited_), next, commandBytes(server_.log[next]));
}

}  // namespace raft::node
