// Not in the thesis: a leader transfers its leadership to a server that is preferred, because that
// has a higher priority or the leader only stands in (can_lead.cpp).
//
// Each transfer costs an election, so none begins unless it is likely to last. A leader forgets all
// with its term. So the preferred server itself remembers its troubles, and claims no priority
// until they are over.
#include <algorithm>

#include "raft/beyond_figure2.h"
#include "raft/quorum.h"

namespace raft {

namespace {

constexpr std::uint32_t mostDoublings = 6;

// The time between two attempts, doubled for each setback. A year keeps the sums from overflowing.
Duration pauseAfter(std::uint32_t setbacks, const Settings& settings) {
  const Duration timeout = std::min<Duration>(settings.electionTimeoutMax, std::chrono::years(1));
  return timeout * (10 << std::min(setbacks, mostDoublings));
}

}  // namespace

// Called when a preferred follower has answered.
//
// The leader transfers leadership only to a server that could win. The follower must have all
// committed entries. It asks the others for pre-votes and reports the result in its responses to
// heartbeats. The leader asks each preferred follower once in ten election timeouts, and waits as
// long after a transfer that failed. Then the others go first. During a membership change it does
// not transfer for priority: the next leader would not know what the operator asked for.
void BeyondFigure2::yield(ServerId to, bool couldWin, Time now, Effects& out) {
  LeaderExtensions& leader = as<Leader>()->beyond;
  const bool fit = mayBeElected(to) && as<Leader>()->of(to).matchIndex >= commitIndex;
  const Duration headStart = leader.givenUp == to ? settings.electionTimeoutMax : Duration(0);
  if (leader.transfer || leader.changing || !fit || now < leader.yieldNotBefore + headStart) return;
  if (now >= leader.askNotBefore) {
    leader.askNotBefore = now + pauseAfter(0, settings);
    leader.asked = {};
  }
  if (!leader.asked.contains(to)) {
    leader.asked.insert(to);
    out.tell(ToldToStand{.to = to, .askFirst = true});
    send(to, TimeoutNow::Request{.term = currentTerm, .leaderId = id, .askFirst = true}, out);
  } else if (couldWin) {
    out.tell(TransferBegun{.to = to, .forPriority = true});
    beginTransfer(to, now, out);
  }
}

// An idle server cannot know how its disk is. So it writes its term and vote once more, and its
// requests for pre-votes wait for that write.
void BeyondFigure2::findOutWhetherItCouldWin(Time now, Effects& out) {
  if (!mayStand()) return;
  out.write.emplace();
  askForPreVotes({.retryDeadline = Time::max(), .leadershipTransfer = true}, now, out);
}

void BeyondFigure2::tellPreference(AppendEntries::Response& response) const {
  if (!settings.beyond.canLead || clock.latest < preference.from) return;
  response.priority = settings.beyond.priority;
  response.couldWin = couldWin();
}

// Whether a majority would vote for this server, according to the pre-vote for its leader.
bool BeyondFigure2::couldWin() const {
  const Follower* follower = as<Follower>();
  const bool asked =
      follower && follower->beyond.canvass && follower->beyond.canvass->leadershipTransfer;
  return asked && isMajority(follower->beyond.canvass->granted, configuration);
}

// The oldest write is durable. A candidate that waits for it longer than a timeout cannot win.
void BeyondFigure2::noteWriteTime(Time now) {
  const bool slow = now - writing.front().asked >= settings.electionTimeoutMin || diskStalls(now);
  if (slow) postponePreference(now);
}

// A write has failed or was slow. What this server has found out for its leader no longer holds.
// Setbacks are forgotten after the longest pause without trouble.
void BeyondFigure2::postponePreference(Time now) {
  Follower* follower = as<Follower>();
  if (follower && follower->leaderId) endCanvass(*follower);
  if (now > preference.from + pauseAfter(mostDoublings, settings)) preference.setbacks = 0;
  preference.from = now + pauseAfter(preference.setbacks, settings);
}

// This server costs the cluster an election: its disk ends its role, or it tries to take over.
void BeyondFigure2::noteSetback(Time now) {
  postponePreference(now);
  preference.setbacks = std::min(preference.setbacks + 1, mostDoublings);
}

// An attempt to take over is no setback if it succeeds.
void BeyondFigure2::noteVictory(Time now) {
  if (now >= preference.from) return;
  preference.from = now;
  if (preference.setbacks > 0) --preference.setbacks;
}

}  // namespace raft
