#include "node/elections/elections.h"

#include <algorithm>
#include <utility>

#include "node/limits.h"
#include "raft/drawn_term.h"

namespace raft::node {

namespace {

bool asksForVote(const Message& message) {
  return std::holds_alternative<PreVote::Request>(message) ||
         std::holds_alternative<RequestVote::Request>(message);
}

// For a pre-vote, termOf() gives its sender's term, which is one less.
Term electionTermOf(const Message& request) {
  const auto* preVote = std::get_if<PreVote::Request>(&request);
  return preVote ? preVote->term : termOf(request);
}

}  // namespace

Elections::Elections(const NodeParts& node, const IdentityGuard& identity,
                     const DivergenceDetector& detector, const ClusterHealth& health)
    : lease(node.host, node.settings, node.roster, node.server, node.links),
      liveness(node.host, node.settings, node.server, node.links, node.step),
      timing(node.settings, node.server, node.links),
      handover(node, health, timing),
      host_(node.host),
      settings_(node.settings),
      server_(node.server),
      identity_(identity),
      detector_(detector),
      health_(health),
      log_(node.log),
      step_(node.step),
      crashes_(node.host, node.roster, node.server, node.links) {}

void Elections::actOnCrashes(Time now) {
  handover.abandonLostTransfer(now);
  const std::optional<Timeout> hint = crashes_.turn();
  if (!hint || now < lease.promisedUntil()) return;
  liveness.forget(hint->down);
  step_(*hint);
}

void Elections::standIfDue(Time now) {
  timing.turn(now);
  if (server_.leader()) hadLeaderAt_ = now;
  if (heldTimeoutNow_ && !log_.isTestingDisk()) {
    const Envelope held = std::move(*heldTimeoutNow_);
    heldTimeoutNow_.reset();
    if (now < heldUntil_ && mayReceive(held)) step_(held);
  }
  if (now >= timerDueAt()) step_(Timeout{});
}

Time Elections::timerDueAt() const {
  if (server_.id == ServerId{0} || !identity_.bootstrapper.mayStand()) return Time::max();
  return std::max({server_.deadline(), ties_.standsBackUntil(), timing.timerWaitsUntil(),
                   lease.promisedUntil()});
}

void Elections::tick(Time now, Duration syncTime) {
  timing.tick(now, syncTime);
  lease.tick();
  handover.tick(now);
}

// The others may need a diverged member's vote, and lack entries of its log. That log is right,
// so as a last resort the member wins an election, passes the entries on, and withdraws.
bool Elections::maySend(const Envelope& envelope) const {
  if (!asksForVote(envelope.message)) return true;
  if (identity_.history.withOtherHistory().contains(envelope.to)) return false;
  return !detector_.hasDiverged() ||
         host_.now() - hadLeaderAt_ >= timeoutsUntilDivergedStands * settings_.electionTimeout;
}

// The last term in which this member has voted, or has had a leader.
Term Elections::boundTerm() const {
  return server_.votedFor || server_.leader() ? server_.currentTerm : boundTerm_;
}

// Two candidates may draw terms with one number. People take that number for the term, and use it
// as a fencing token, so it must not get two leaders.
bool Elections::isSecondVote(const Message& message) const {
  const auto* request = std::get_if<RequestVote::Request>(&message);
  return request != nullptr && request->term > boundTerm() &&
         numberOf(request->term) <= numberOf(boundTerm());
}

// In a term that it cannot store, a member would follow no leader, and serve not even a backup.
bool Elections::mayReceive(const Envelope& envelope) const {
  const Message& message = envelope.message;
  if (lease.forbids(message)) return false;
  if (asksForVote(message)) {
    return identity_.bootstrapper.mayVoteIn(electionTermOf(message)) && !isSecondVote(message) &&
           !identity_.history.withOtherHistory().contains(envelope.from);
  }
  return !std::holds_alternative<TimeoutNow::Request>(message) ||
         (log_.problem().empty() && !detector_.hasDiverged());
}

void Elections::deliver(Envelope envelope) {
  boundTerm_ = boundTerm();
  if (server_.id != ServerId{0}) liveness.onMessage(envelope);
  forgetLeaderIfItStands(envelope);
  // With `askFirst`, the server tests the disk itself, and keeps its term.
  const auto* order = std::get_if<TimeoutNow::Request>(&envelope.message);
  if (order != nullptr && !order->askFirst) return onTimeoutNow(std::move(envelope));
  if (const auto* request = std::get_if<PreVote::Request>(&envelope.message))
    return ties_.onAnswered(*request, step_(envelope));
  const bool isAnswer = std::holds_alternative<PreVote::Response>(envelope.message);
  if (!isAnswer || host_.now() >= ties_.standsBackUntil()) step_(std::move(envelope));
}

// Only a write shows that the member can store a term. Under load it has just made one, so clients
// wait for no other, unless the leader has a fault that may have hit this member, too.
void Elections::onTimeoutNow(Envelope envelope) {
  const bool isInDoubt = log_.isIdle() || health_.of(envelope.from) != MemberHealth::Healthy;
  if (isInDoubt && !heldTimeoutNow_) log_.testDisk();
  if (isInDoubt || heldTimeoutNow_) {
    heldTimeoutNow_ = std::move(envelope);
    heldUntil_ = host_.now() + server_.settings.electionTimeoutMax;
  } else {
    step_(std::move(envelope));
  }
}

// A leader that asks for pre-votes has stepped down, or has restarted too quickly for the
// CrashDetector.
void Elections::forgetLeaderIfItStands(const Envelope& envelope) {
  const auto* request = std::get_if<PreVote::Request>(&envelope.message);
  if (!request || envelope.from != server_.leader() || request->term <= server_.currentTerm) return;
  liveness.forget({envelope.from});
  step_(Timeout{{envelope.from}});
}

void Elections::describe(Status& status) const {
  lease.describe(status);
  handover.describe(status);
  status.electionTimeout =
      server_.id == ServerId{0} ? settings_.electionTimeout : server_.settings.electionTimeoutMin;
  for (MemberStatus& member : status.members) {
    if (member.answers) member.roundTrip = timing.roundTripTo(member.id);
  }
}

}  // namespace raft::node
