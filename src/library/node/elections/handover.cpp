#include "node/elections/handover.h"

#include <algorithm>
#include <utility>

#include "node/limits.h"
#include "raft/drawn_term.h"
#include "raft/quorum.h"

namespace raft::node {

void Handover::tick(Time now) {
  if (now >= sampleAt_) {
    settledCommit_ = std::exchange(sampledCommit_, server_.commitIndex);
    sampleAt_ = now + server_.settings.electionTimeoutMin;
  }
  const bool couldWin =
      server_.configuration.isVoter(server_.id) &&
      isMajority(node_.links.answering() | ServerSet{server_.id}, server_.configuration);
  if (!couldWin || health_.of(server_.id) != MemberHealth::Healthy) unfitAt_ = now;
  tell({.priority = own_.priority,
        .isStopping = own_.isStopping,
        .isReady = couldWin && node_.applier.isMachineAvailable(),
        .isSteady = now - unfitAt_ >= timeoutsUntilSteady * server_.settings.electionTimeoutMin,
        .overruledPriority = overruledPriority()});
}

void Handover::onStopping() {
  stoppingSince_ = node_.host.now();
  tell({.priority = own_.priority, .isStopping = true});
}

void Handover::tell(const Candidacy& own) {
  const bool isNews = std::exchange(own_, own) != own;
  for (const ServerId id : node_.links.connected()) {
    const LinkId link = node_.links.to(id);
    if (std::exchange(peers_[id].toldOn, link) != link || isNews) node_.links.send(link, own);
  }
}

void Handover::receive(LinkId link, ServerId from, const Candidacy& candidacy) {
  Peer& peer = peers_[from];
  if (candidacy.isStopping) peer = {.toldOn = peer.toldOn};  // a clean stop is no trouble
  peer.candidacy = candidacy;
  peer.heardOn = link;
}

void Handover::receive(LinkId, ServerId, const TransferNotice& notice) { notice_ = notice; }

void Handover::abandonLostTransfer(Time now) {
  Leader* leader = node_.server.as<Leader>();
  if (leader == nullptr) return;
  std::optional<Transfer>& transfer = leader->beyond.transfer;
  if (!transfer || node_.links.to(transfer->to) != 0) return;
  transfer->deadline = now;
  // The successor may return before the transfer ends. The leader must not tell it to stand then:
  // the leader soon takes commands again, and the successor's log would be too short to win.
  transfer->told = true;
}

// Only the priority outlasts a connection, since the member may have restarted.
Candidacy Handover::candidacyOf(ServerId member) const {
  if (member == server_.id) return own_;
  const auto found = peers_.find(member);
  if (found == peers_.end()) return {};
  const Peer& peer = found->second;
  if (node_.links.isOfAnsweringPeer(peer.heardOn)) return peer.candidacy;
  return {.priority = peer.candidacy.priority, .isReady = false};
}

std::uint32_t Handover::overruledPriority() const {
  const bool follows = numberOf(server_.currentTerm) == numberOf(notice_.term) + 1;
  return server_.isLeader() && follows ? notice_.overruledPriority : 0;
}

void Handover::announce(ServerId to, Initiator initiator) {
  const bool isByOperator = initiator == Initiator::Operator;
  TransferNotice notice{server_.currentTerm};
  for (const ServerId voter : isByOperator ? server_.configuration.allVoters() : ServerSet())
    notice.overruledPriority = std::max(notice.overruledPriority, candidacyOf(voter).priority);
  if (to == server_.id)
    notice_ = {numberOf(notice.term) - 1, notice.overruledPriority};  // as from its predecessor
  node_.links.send(node_.links.to(to), notice);
}

ServerSet Handover::candidates() const {
  const ServerSet voters = server_.configuration.allVoters() & node_.links.connected();
  const ServerSet healthy = voters & health_.healthy();
  return healthy.empty() ? voters & health_.usable() : healthy;
}

bool Handover::isLeaving(ServerId member) const {
  const MemberRecord* listed = machine::find(node_.roster.members, member);
  return candidacyOf(member).isStopping ||
         (listed && listed->state != MemberRecord::State::Present);
}

bool Handover::isReady(ServerId voter) const {
  const Progress& progress = server_.as<Leader>()->of(voter);
  const auto peer = peers_.find(voter);
  return peer != peers_.end() && candidacyOf(voter).isReady && !isLeaving(voter) &&
         std::min(progress.matchIndex, peer->second.lastApplied) >=
             std::max(settledCommit_, Index{1}) &&
         node_.host.now() - progress.beyond.heardAt < server_.settings.electionTimeoutMin;
}

// A candidate whose disk is much slower than the others' may lose its election.
ServerSet Handover::withQuickDisks(const ServerSet& voters) const {
  Duration least = maxClockTime;
  for (const ServerId id : voters) least = std::min(least, timing_.syncTimeOf(id));
  const Duration margin = node_.settings.electionTimeout / slowerDiskDivisor;
  return those(voters, [&](ServerId id) { return timing_.syncTimeOf(id) <= least + margin; });
}

// The nearest of those with the highest priority and a quick disk.
ServerSet Handover::bestPlaced(const ServerSet& voters) const {
  std::uint32_t highest = 0;
  for (const ServerId id : voters) highest = std::max(highest, candidacyOf(id).priority);
  const ServerSet preferred = withQuickDisks(
      those(voters, [&](ServerId id) { return candidacyOf(id).priority == highest; }));
  const auto distance = [&](ServerId id) {
    return timing_.lastRoundTripTo(id).value_or(assumedRoundTrip);
  };
  Duration least = maxClockTime;
  for (const ServerId id : preferred) least = std::min(least, distance(id));
  return those(preferred,
               [&](ServerId id) { return distance(id) <= (nearFactor * least) + nearMargin; });
}

// If none is ready, only the longest log keeps the transfer short.
std::optional<ServerId> Handover::bestOf(const ServerSet& voters) const {
  const ServerSet ready = those(voters, [&](ServerId id) { return isReady(id); });
  const Leader& leader = *server_.as<Leader>();
  const auto rank = [&](ServerId id) {
    return std::tuple(!isLeaving(id), leader.of(id).matchIndex.value, leader.of(id).beyond.heardAt);
  };
  std::optional<ServerId> best;
  for (const ServerId id : ready.empty() ? voters : bestPlaced(ready)) {
    if (!best || rank(id) > rank(*best)) best = id;
  }
  return best;
}

std::optional<ServerId> Handover::successor() const { return bestOf(candidates()); }

std::optional<ServerId> Handover::successorWith(Index entry) const {
  const ServerSet whole =
      health_.substitutesFor(server_.id) - health_.with(MemberHealth::FilesLost);
  return bestOf(
      those(whole, [&](ServerId id) { return server_.as<Leader>()->of(id).matchIndex >= entry; }));
}

// In a rolling restart, the near member has only just returned.
bool Handover::awaitsBetterSuccessor() const {
  const ServerSet staying = those(candidates(), [&](ServerId id) { return !isLeaving(id); });
  return !staying.empty() && !bestPlaced(staying).contains(successor().value_or(0)) &&
         node_.host.now() - stoppingSince_ < node_.settings.electionTimeout;
}

// A transfer that fails blocks all commands for a while, so the next one waits, unless the last
// successor's health explains the failure.
std::optional<ServerId> Handover::takeDueSuccessor(Time now) {
  const Leader& leader = *server_.as<Leader>();
  if (leader.beyond.transfer || own_.isStopping || !server_.configuration.isVoter(server_.id))
    return std::nullopt;
  const bool isUsable = health_.usable().contains(server_.id);
  if (isUsable && !isLeaving(server_.id)) return takePreferred(now);
  const std::optional<ServerId> next = successor();
  if (!next || (now < yieldNotBefore_ && health_.usable().contains(yieldedTo_)))
    return std::nullopt;
  if (!isReady(*next) && (isUsable || leader.of(*next).matchIndex < server_.commitIndex))
    return std::nullopt;
  yieldedTo_ = *next;
  yieldNotBefore_ = now + timeoutsBetweenHandovers * node_.settings.electionTimeout;
  return next;
}

std::optional<ServerId> Handover::takePreferred(Time now) {
  const auto isPreferred = [&](ServerId id) {
    const Candidacy its = candidacyOf(id);
    return its.priority > std::max(own_.priority, overruledPriority()) && its.isSteady &&
           health_.of(id) == MemberHealth::Healthy && isReady(id) && now >= peers_[id].retryAt;
  };
  const std::optional<ServerId> next =
      bestOf(those(server_.configuration.allVoters(), isPreferred));
  const bool hasCommitted = server_.log.term(server_.commitIndex) == server_.currentTerm;
  if (!next || !hasCommitted || server_.as<Leader>()->beyond.changing) return std::nullopt;
  const auto pauseAfter = [&](int attempts) {
    return (timeoutsBetweenHandovers << std::min(attempts, maxHandoverDoublings)) *
           node_.settings.electionTimeout;
  };
  Peer& peer = peers_[*next];
  if (now > peer.retryAt + pauseAfter(maxHandoverDoublings)) peer.attempts = 0;
  peer.retryAt = now + pauseAfter(peer.attempts++);
  node_.host.report(event::PriorityTransfer{*next, peer.candidacy.priority});
  return next;
}

void Handover::describe(Status& status) const {
  const Candidacy leader = candidacyOf(status.leader.value_or(0));
  for (MemberStatus& member : status.members) {
    member.priority = candidacyOf(member.id).priority;
    status.isPriorityOverruled |= member.isVoter && leader.priority < member.priority &&
                                  member.priority <= leader.overruledPriority;
  }
}

}  // namespace raft::node
