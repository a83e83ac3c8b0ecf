// Not in Figure 2: a leader or candidate becomes a follower in the same term, for example because
// it has lost its majority (check quorum, thesis §6.2).
#include "raft/beyond_figure2.h"
#include "raft/quorum.h"
#include "raft/tell.h"

namespace raft {

// The server keeps its term and its vote for itself. So it cannot vote for another server or lead
// again in that term, and the next leader has a newer term. The others need no message.
void BeyondFigure2::stepDown(StepDownCause why, Time now, Effects& out) {
  out.tell([&] {
    return SteppedDown{
        .was = roleOf(*this),
        .why = why,
        .heard = why == StepDownCause::NoMajority ? heardWithinTimeout(now) : ServerSet{}};
  });
  const bool forDisk = why == StepDownCause::WriteFailed || why == StepDownCause::DiskStalls;
  if (forDisk && !is<Follower>()) noteSetback(now);
  loseLeadership(out);
  role = Follower{.electionDeadline = electionDeadline(now, out)};
}

// Reports the outcome of work that ends with the leader's role.
void BeyondFigure2::loseLeadership(Effects& out) {
  const Leader* leader = as<Leader>();
  if (!leader || !leader->beyond.changeAsked) return;
  const Rare<CatchUp>& catchUp = leader->beyond.catchUp;
  const ServerSet newcomers = catchUp ? catchUp->target.voters - configuration.voters : ServerSet{};
  endChange(newcomers.empty() ? Change::Outcome::Unknown : Change::Outcome::Lost, newcomers, out);
}

// A leader steps down if an election timeout elapses without a successful round of heartbeats to a
// majority of its cluster; this allows clients to retry their requests with another server (thesis
// §6.2). Called at each heartbeat. A refusal in this term counts, too: its sender follows no other
// leader. Only voters count, in both halves of a joint configuration.
bool BeyondFigure2::lostQuorum(Time now) const {
  return !isMajority(heardWithinTimeout(now), configuration);
}

// The voters that have answered this leader within an election timeout, itself included.
ServerSet BeyondFigure2::heardWithinTimeout(Time now) const {
  const auto hasAnswered = [&](ServerId peer) {
    return now < as<Leader>()->of(peer).beyond.heardAt + settings.electionTimeoutMin;
  };
  return ServerSet{id} | those(configuration.allVoters(), hasAnswered);
}

}  // namespace raft
