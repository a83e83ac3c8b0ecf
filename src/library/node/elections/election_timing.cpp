#include "node/elections/election_timing.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "node/limits.h"
#include "raft/quorum.h"

namespace raft::node {

// An answer that has waited behind the blocks of a snapshot says nothing about an election.
void ElectionTiming::onRoundTrip(ServerId peer, Duration roundTrip) {
  const Leader* leader = server_.as<Leader>();
  const bool isFetching = leader && server_.configuration.contains(peer) &&
                          leader->of(peer).nextIndex <= server_.log.baseIndex();
  if (isFetching) return;
  std::optional<RecentTimes>& recent = peers_[peer].roundTrips;
  const LinkId link = links_.to(peer);
  if (std::exchange(peers_[peer].measuredOn, link) != link || !recent) recent.emplace(roundTrip);
  recent->add(roundTrip);
}

void ElectionTiming::onReport(ServerId from, const SyncReport& report) {
  peers_[from].syncTime =
      Duration(std::min<std::uint64_t>(report.microseconds, maxAdaptedTimeout.count()));
}

// The least is the one that has waited behind the fewest bytes.
std::optional<Duration> ElectionTiming::roundTripTo(ServerId peer) const {
  const auto found = peers_.find(peer);
  if (found == peers_.end() || found->second.measuredOn != links_.to(peer)) return std::nullopt;
  return lastRoundTripTo(peer);
}

std::optional<Duration> ElectionTiming::lastRoundTripTo(ServerId peer) const {
  const auto found = peers_.find(peer);
  if (found == peers_.end()) return std::nullopt;
  return found->second.roundTrips.transform(&RecentTimes::least);
}

Duration ElectionTiming::syncTimeOf(ServerId peer) const {
  const auto found = peers_.find(peer);
  return found == peers_.end() ? Duration() : found->second.syncTime.value_or(Duration());
}

// Some answers to a leader wait for a write, so the leader must hear at once that one takes long.
void ElectionTiming::tick(Time now, Duration syncTime) {
  const Duration writing = server_.writing.empty() ? Duration() : now - server_.writing[0].asked;
  report(std::max(syncTime, std::min(writing, maxVoteTime)));
  syncTime_ = syncTime;
  if (std::exchange(lastIndex_, server_.log.lastIndex()) != server_.log.lastIndex())
    idleSince_ = now;
  const Term term = server_.currentTerm;
  const Term led = server_.leader() ? term : lastLedTerm_.value_or(term);
  lastLedTerm_ = led;
  const Duration least = settings_.electionTimeout;
  const int backoff = 1 << std::min(term.value - led.value, maxElectionDoublings);
  // The timeout falls slowly, since a quick member that has just connected has not answered yet.
  const Duration wanted = std::min(timeForElection(syncTime), maxAdaptedTimeout);
  const Duration decay =
      std::max(server_.settings.heartbeatInterval, measured_ / timeoutDecayDivisor);
  measured_ = std::max({least, wanted, measured_ - decay});
  if (isIsolatedLeader()) measured_ = least;
  const Duration needed = backoff * measured_;
  server_.settings.electionTimeoutMin = std::max(least, std::min(needed, maxAdaptedTimeout));
  server_.settings.electionTimeoutMax = 2 * server_.settings.electionTimeoutMin;
  shortenTimer(now);
}

bool ElectionTiming::takeDueProbe(Time now, const ServerSet& members) {
  if (now - idleSince_ < timeoutsUntilRemeasuring * settings_.electionTimeout) return false;
  const auto isIdleAndSlow = [&](ServerId id) {
    const Duration sync = id == server_.id ? syncTime_ : peers_[id].syncTime.value_or(Duration());
    return sync >= settings_.electionTimeout &&
           server_.as<Leader>()->of(id).matchIndex == lastIndex_;
  };
  if (those(members, isIdleAndSlow).empty()) return false;
  idleSince_ = now;
  return true;
}

bool ElectionTiming::isBeingPromoted(ServerId learner) const {
  const Leader* leader = server_.as<Leader>();
  return leader && leader->beyond.catchUp && server_.configuration.learners.contains(learner) &&
         leader->beyond.catchUp->target.isVoter(learner);
}

// Pings wait for no disk. So such a leader has no reason to keep its clients waiting.
bool ElectionTiming::isIsolatedLeader() const {
  const ServerSet voters = server_.configuration.voters;
  return server_.isLeader() &&
         (voters & (links_.answering() | ServerSet{server_.id})).size() < majority(voters.size());
}

// The timer may have been set while a disk was slower.
void ElectionTiming::shortenTimer(Time now) {
  const Time latest = now + server_.settings.electionTimeoutMax;
  if (Candidate* candidate = server_.as<Candidate>()) {
    candidate->electionDeadline = std::min(candidate->electionDeadline, latest);
  } else if (Follower* follower = server_.as<Follower>()) {
    follower->electionDeadline = std::min(follower->electionDeadline, latest);
    Time& withheld = follower->beyond.withholdVotesUntil;
    withheld = std::min(withheld, now + server_.settings.electionTimeoutMin);
  }
}

// After its own write, a member waits for those of the voters, which may be slower. A stall says
// nothing about their disks, but they still need time, since its messages leave only after it.
void ElectionTiming::turn(Time now) {
  const auto vote = std::ranges::find_if(server_.writing, &Server::Writing::promise);
  if (vote != server_.writing.end()) {
    votingSince_ = vote->asked;
    waitsUntil_ = vote->asked + server_.settings.beyond.writeTimeout;
  } else if (const std::optional<Time> since = std::exchange(votingSince_, std::nullopt)) {
    const Duration took = now - *since;
    waitsUntil_ = now + (took < maxVoteTime ? slowestVoteFactor * took : maxVoteTime);
  } else if (server_.leader()) {
    waitsUntil_ = {};  // that election is over
  }
}

// A follower counts on the quickest majority without its leader. A leader may need any voter. Each
// of the two syncs may have to wait for one that has begun. A learner gets its vote only if it
// catches up within the timeout (thesis §4.2.1), so it counts then, with a margin.
Duration ElectionTiming::timeForElection(Duration syncTime) const {
  const ServerSet voters = server_.configuration.allVoters();
  std::vector<Duration> times;
  for (const auto& [id, peer] : peers_) {
    const bool isNew = isBeingPromoted(id);
    if (!(voters.contains(id) || isNew) || id == server_.leader() || links_.to(id) == 0) continue;
    const Duration roundTrip = roundTripTo(id).value_or(Duration::zero());
    const Duration time = 2 * (syncTime + roundTrip + peer.syncTime.value_or(syncTime));
    times.push_back(isNew ? 2 * time : time);
  }
  std::ranges::sort(times);
  if (!server_.isLeader() && times.size() >= majority(voters.size()))
    times.resize(majority(voters.size()) - 1);
  return times.empty() ? Duration::zero() : times.back();
}

void ElectionTiming::report(Duration syncTime) {
  for (const ServerId id : links_.connected()) {
    Peer& peer = peers_[id];
    const Duration change = std::chrono::abs(syncTime - peer.toldSyncTime);
    if (peer.toldOn == links_.to(id) && change < settings_.electionTimeout / syncReportDivisor)
      continue;
    peer.toldOn = links_.to(id);
    peer.toldSyncTime = syncTime;
    links_.send(peer.toldOn, SyncReport{static_cast<std::uint64_t>(syncTime.count())});
  }
}

}  // namespace raft::node
