// The work that a node does once in each heartbeat interval.
#include <algorithm>

#include "node/running_node.h"

namespace raft::node {

namespace {

constexpr int timeoutsBetweenDigests = 10;
constexpr int timeoutsToCompact = 10;

}  // namespace

void RunningNode::tick() {
  const Time now = host_.now();
  tickAt_ = now + settings_.electionTimeout / 6;
  links_.tick(wishes_.invited());
  if (server_.id == ServerId{0} || !isActive()) return;
  transfers_.tick();
  if (now >= reportAt_) sendReport();
  compact();
  removeOldSnapshots();
  tendMembers();
  if (server_.isLeader() && hasUncompared_ && now >= compareAt_ && applier_.isFree()) {
    compareAt_ = now + timeoutsBetweenDigests * settings_.electionTimeout;
    if (applier_.state().machine().digest()) submit(machine::Compare{});
  }
}

void RunningNode::tendMembers() {
  if (const std::optional<ChangeConfiguration> change = nextChange(view())) step(*change);
  forward();  // that step may have ended the route
  const Time now = host_.now();
  if (now < askAgainAt_ || !route_.exists()) return;
  const std::optional<machine::Request> registration = nextRegistration(view());
  const std::optional<machine::Forget> forget = nextToForget(view());
  if (registration) submit(*registration);
  if (forget) submit(*forget);
  if (registration || forget || !wishes_.empty()) askAgainAt_ = now + settings_.electionTimeout;
  const Wishes::Actions actions{.submit = std::bind_front(&RunningNode::submit, this),
                                .handOver = std::bind_front(&RunningNode::askToHandOver, this)};
  wishes_.pursue(view(), &actions);
}

// A leader waits a while for followers that are a little behind: they would need the whole
// snapshot.
void RunningNode::compact() {
  const Index saved = applier_.lastSaved();
  if (saved <= server_.log.baseIndex()) return;
  if (const Leader* leader = server_.as<Leader>()) {
    const auto isBehind = [&](ServerId peer) {
      const Index has = leader->of(peer).matchIndex;
      return server_.log.baseIndex() <= has && has < saved;
    };
    const Time now = host_.now();
    compactAt_ = std::min(compactAt_, now + timeoutsToCompact * settings_.electionTimeout);
    const ServerSet followers = server_.configuration.members() & links_.connected();
    if (now < compactAt_ && !those(followers, isBehind).empty()) return;
  }
  compactAt_ = Time::max();
  step(Compact{saved});
}

// A file goes only after the log on the disk names a newer one. The lane of the machine removes it,
// so that no load is ahead of it.
void RunningNode::removeOldSnapshots() {
  Index oldest = log_.durableSnapshot();
  if (const Leader* leader = server_.as<Leader>()) {
    for (const SnapshotTransfer& transfer : leader->beyond.transfers) {
      oldest = std::min(oldest, transfer.snapshot.lastIncludedIndex);
    }
  }
  if (oldest <= removedBefore_) return;
  removedBefore_ = oldest;
  const auto result = std::make_shared<wal::Result<>>();
  const auto then = [this, result] {
    if (*result) return;
    reportDiskFailure(host_, event::DiskFailed::Operation::RemoveSnapshot, result->error().message);
  };
  host_.run(
      Lane::Machine,
      [this, result, oldest] { *result = wal::removeSnapshotsBefore(folder_, oldest); }, then);
}

// Whether a follower depends on this member's file of that snapshot.
bool RunningNode::needsFile(Index snapshot) const {
  const Leader* leader = server_.as<Leader>();
  return leader && std::ranges::any_of(leader->beyond.transfers, [&](const SnapshotTransfer& each) {
           return each.snapshot.lastIncludedIndex == snapshot;
         });
}

}  // namespace raft::node
