#include "node/simulator/local_read_judge.h"

#include <algorithm>
#include <format>
#include <iterator>
#include <utility>

namespace raft::node::simulator {

// The reads end, since the last checks of a run need idle members. They come one at a time, so
// that a small budget has room for the clients.
void LocalReadJudge::beforeStart(SimulatedMember& member) {
  isLeader_[&member] = false;
  keepReading(member, 30);
}

void LocalReadJudge::keepReading(SimulatedMember& member, int left) {
  if (left == 0) return;
  member.post(timeline_.now() + timeline_.upTo(timeline_.oneIn(3) ? 2ms : 600ms),
              [this, &member, left] { read(member, left); });
}

void LocalReadJudge::stepped(const SimulatedMember& member, const Effects&, const Server& server) {
  // The step that commits a leader's removal also deposes it.
  const bool wasLeader = std::exchange(isLeader_[&member], server.isLeader());
  if (member.isChecked && (wasLeader || server.isLeader()) &&
      server.commitIndex > committedAt(Time::max()))
    commits_[timeline_.now()] = server.commitIndex;
}

Index LocalReadJudge::committedAt(Time time) const {
  const auto later = commits_.lower_bound(time);
  return later == commits_.begin() ? Index{0} : std::prev(later)->second;
}

void LocalReadJudge::read(SimulatedMember& member, int left) {
  ReadBounds bounds;
  if (timeline_.oneIn(3)) {
    const Status other = timeline_.oneOf(cluster_.members).status();
    bounds.after = {other.cluster, other.lastApplied};
  }
  Index least = bounds.after.index;
  if (timeline_.oneIn(2)) {
    bounds.maxAge = timeline_.upTo(1s);
    // A member's clock may run at 90 %.
    least = std::max(least, committedAt(timeline_.now() - (*bounds.maxAge * 10 / 9) - 1ms));
  }
  const Duration timeout = timeline_.upTo(500ms);
  const Time deadline = member.ownTime(timeline_.now() + timeout);
  member.readLocal(bounds, timeout, [=, this, &member](const Result<>& done) {
    keepReading(member, left - 1);
    if (done) return checkState(member, least);
    const Status status = member.status();
    const Error::Code code = done.error().code;
    const bool isNew =
        status.lastApplied == Index{0} || member.settings.cluster.empty() || !member.isChecked;
    if (code == Error::Code::NoState && isNew) return;
    if (code == Error::Code::OtherCluster && bounds.after.cluster != status.cluster) return;
    member.noteFailure(done.error(), deadline);
  });
}

void LocalReadJudge::checkState(const SimulatedMember& member, Index least) {
  const Status status = member.status();
  const auto demand = [&](bool holds, const char* otherwise) {
    if (!holds) timeline_.fail(std::format("a local read at {} {}", member.name(), otherwise));
  };
  ++timeline_
        .counters[status.leader ? "local reads with a leader" : "local reads without a leader"];
  demand(member.runningNode()->hasMachine(), "runs without its machine");
  demand(!member.knowsItIsWrong(), "sees a wrong state");
  demand(status.lastApplied != Index{0}, "sees an empty member");
  if (!member.isChecked) return;
  demand(status.lastApplied >= least, "is older than its bounds");
  // The founders' first state is entry 1, which no leader commits.
  demand(status.lastApplied <= std::max(committedAt(Time::max()), Index{1}),
         "sees an uncommitted entry");
  demand(member.contents.commands == cluster_.checks.commandsUpTo(status.lastApplied),
         "sees no prefix of the log");
}

}  // namespace raft::node::simulator
