// Beyond Figure 2: a follower whose host knows that the leader has crashed does not wait for its
// election timeout.
//
// That is only a hint. Safety does not depend on timing (§5.6), so a false one costs at most an
// election. With pre-vote it costs none, unless a majority has it.
#include <algorithm>
#include <utility>

#include "raft/beyond_figure2.h"

namespace raft {

// A follower without a leader takes the hint, too, so a host can repeat it after a failed pre-vote.
void BeyondFigure2::forgetLeader(const ServerSet& down, Time now, Effects& out) {
  Follower* follower = as<Follower>();
  if (!follower || (follower->leaderId && !down.contains(*follower->leaderId))) return;
  // A lease rests on the promise to vote for nobody, itself included (thesis §6.4.1).
  Time& promised = follower->beyond.withholdVotesUntil;
  if (!settings.beyond.leases) promised = std::min(promised, now);
  // All followers get the hint at once. They take turns, so that they do not split the vote.
  const ServerSet before =
      those(configuration.allVoters() - down, [&](ServerId it) { return it < id; });
  const Time turn = std::max(now, promised) + delayAfterHint(settings, before.size());
  follower->electionDeadline = std::min(follower->electionDeadline, turn);
  const std::optional<ServerId> forgotten = std::exchange(follower->leaderId, std::nullopt);
  out.tell([&] { return ElectionTimerSet{follower->electionDeadline, down, forgotten}; });
}

// The first part lets the hint reach all. Each further one has room for an election.
Duration delayAfterHint(const Settings& settings, std::uint32_t votersBefore) {
  const Duration part = std::max(settings.electionTimeoutMin / 100, Duration(1));
  return part * (1 + (4 * std::int64_t{votersBefore}));
}

}  // namespace raft
