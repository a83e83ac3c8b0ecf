// The calls of a node's clients: their admission, their forwarding to the leader, and their expiry.
#include <algorithm>
#include <format>
#include <utility>

#include "node/calls/versions.h"
#include "node/limits.h"
#include "node/running/running_node.h"

namespace raft::node {

namespace {

std::unexpected<Error> refuse(const Reason& why) { return notDone(why.code, why.text); }

std::unexpected<Error> overloaded() {
  return notDone(Error::Code::Overloaded,
                 "Too many calls are pending at this member. Try again later.");
}

Callback<ServerId> withoutId(Callback<> done) {
  return [done = std::move(done)](const Result<ServerId>& result) {
    done(result ? Result<>() : Result<>(std::unexpected(result.error())));
  };
}

}  // namespace

void RunningNode::propose(std::string command, Time deadline, Callback<std::string> done) {
  addProposal({std::move(command), deadline, std::move(done)});
}

void RunningNode::proposeOnce(RequestId id, std::string command, Time deadline,
                              Callback<std::string> done) {
  if (id.client.empty() || id.client.size() > machine::maxClientIdBytes) {
    return done(
        notDone(Error::Code::BadOption,
                std::format("The client of a RequestId has 1 to {} bytes, and this one has {}.",
                            machine::maxClientIdBytes, id.client.size())));
  }
  addProposal(
      {std::move(command), deadline, std::move(done), std::make_unique<RequestId>(std::move(id))});
}

void RunningNode::addProposal(PendingProposal call) {
  const std::uint64_t size = call.command.size();
  if (const std::optional<Reason> why = whyNotServing()) return call.done(refuse(*why));
  if (size > maxCommandBytes) {
    return call.done(notDone(
        Error::Code::TooLarge,
        std::format("The command has {} bytes, and the limit is {}.", size, maxCommandBytes)));
  }
  if (!log_.problem().empty()) return call.done(refuse(reporter_.whyNotWriting()));
  if (calls_.proposals.bytes() + call.memory() > host_.budgets().waitingBytes + callOverheadBytes)
    return call.done(overloaded());
  calls_.proposals.add(std::move(call));
}

void RunningNode::read(Time deadline, Callback<> done) {
  if (const std::optional<Reason> why = whyNotServing()) return done(refuse(*why));
  addRead(deadline, std::move(done));
}

void RunningNode::readLocal(const ReadBounds& bounds, Time deadline, Callback<> done) {
  if (const std::optional<Reason> why = whyNotServing()) return done(refuse(*why));
  if (calls_.localReads.size() >= host_.budgets().pendingReads) return done(overloaded());
  calls_.localReads.add(bounds, deadline, std::move(done));
}

void RunningNode::readForBackup(Time deadline, Callback<> done) {
  addRead(deadline, std::move(done));
}

void RunningNode::addRead(Time deadline, Callback<> done) {
  if (phase_ != Phase::Running) return done(refuse(reporter_.whyStopped()));
  if (detector_.hasDiverged()) return done(refuse(reporter_.whyDiverged()));
  if (calls_.reads.size() >= host_.budgets().pendingReads) return done(overloaded());
  calls_.reads.add(deadline, std::move(done));
}

void RunningNode::add(std::string address, Time deadline, Callback<ServerId> done) {
  if (phase_ != Phase::Running) return done(refuse(reporter_.whyStopped()));
  if (!isPrintableAddress(address)) {
    return done(notDone(Error::Code::BadAddress, "An address is HOST:PORT."));
  }
  calls_.admin.add(std::move(address), deadline, std::move(done));
}

void RunningNode::remove(ServerId id, Time deadline, Callback<> done) {
  if (phase_ != Phase::Running) return done(refuse(reporter_.whyStopped()));
  calls_.admin.remove(id, deadline, withoutId(std::move(done)));
  tickAt_ = retryMembershipAt_ = {};
}

void RunningNode::promote(ServerId id, Time deadline, Callback<> done) {
  if (phase_ != Phase::Running) return done(refuse(reporter_.whyStopped()));
  calls_.admin.promote(id, deadline, withoutId(std::move(done)));
  tickAt_ = retryMembershipAt_ = {};
}

void RunningNode::transfer(std::optional<ServerId> to, Time deadline, Callback<ServerId> done) {
  if (phase_ != Phase::Running) return done(refuse(reporter_.whyStopped()));
  if (to && !ServerSet::canHold(*to)) {
    return done(notDone(Error::Code::NoSuchMember, std::format("There is no member {}.", *to)));
  }
  calls_.admin.transfer(to.value_or(0), deadline, std::move(done));
  tickAt_ = retryMembershipAt_ = {};
}

void RunningNode::snapshot(Time deadline, Callback<Index> done) {
  if (phase_ != Phase::Running) return done(refuse(reporter_.whyStopped()));
  if (!log_.problem().empty()) return done(refuse(reporter_.whyNotWriting()));
  if (calls_.snapshots.size() >= host_.budgets().snapshotRequests) return done(overloaded());
  applier_.requestSnapshot(applier_.lastApplied());
  calls_.snapshots.add(applier_.lastApplied(), deadline, std::move(done));
}

void RunningNode::setTime(Time deadline, Callback<> done) {
  if (phase_ != Phase::Running) return done(refuse(reporter_.whyStopped()));
  if (calls_.times.size() >= host_.budgets().timeRequests) return done(overloaded());
  calls_.times.add(deadline, std::move(done));
}

// A member whose state has diverged gives no reply that comes from it, and steps down.
void RunningNode::withdraw() {
  calls_.failClients(reporter_.whyDiverged());
  if (server_.isLeader()) inbox_.transferLeadership(0);
}

// The raise precedes a new leader's first commands. So if all founders are connected, no command
// runs under version 1.
void RunningNode::proposeRaise() {
  if (!server_.isLeader() || roster_.version >= links_.ownVersions().allowed) return;
  if (host_.now() < retryRaiseAt_) return;
  const std::optional<machine::RaiseVersion> raise = nextRaise(roster_, server_, links_);
  if (!raise) return;
  forwarder_.submit(*raise);
  retryRaiseAt_ = host_.now() + timeoutsUntilRaiseRetry * settings_.electionTimeout;
}

// Calls are resent only when the route changes, because nothing is lost on one route.
void RunningNode::forwardCalls() {
  const bool resend = forwarder_.updateRoute();
  if (!forwarder_.route().exists() || !isActive()) return;
  if (resend) retryMembershipAt_ = retryRaiseAt_ = {};
  proposeRaise();
  if (server_.isLeader() && clock_.mustSetBack()) inbox_.setTime(0);
  calls_.times.send(host_.now(), forwarder_);
  if (const std::optional<ServerId> older = links_.peerBefore(firstProtocolWithClients)) {
    calls_.proposals.refuseWithId(
        {Error::Code::NeedsUpgrade,
         std::format("Member {} cannot apply a command with a RequestId. Upgrade it first.",
                     *older)});
  }
  calls_.proposals.send(server_.id, roster_.starts, resend,
                        [this](const machine::Payload& batch) { forwarder_.submit(batch); });
  const std::optional<std::uint64_t> requestId = calls_.reads.nextRequestId(resend);
  if (!requestId) return;
  forwarder_.requestReadIndex(*requestId);
  // A single voter or a lease has confirmed the read already.
  const bool leads = forwarder_.route().link == 0;
  if (leads) serveReads();
}

bool RunningNode::canServeRead() const {
  return applier_.isMachineAvailable() &&
         (calls_.reads.canServe(applier_.lastApplied()) || calls_.localReads.canServe());
}

// Many short reads must not add up to a long turn.
void RunningNode::serveReads() {
  if (!canServeRead()) return;
  const Time until = host_.now() + applyTimeBudget;
  do {
    if (calls_.reads.canServe(applier_.lastApplied())) calls_.reads.serveNext();
    if (calls_.localReads.canServe()) calls_.localReads.serveNext();
  } while (canServeRead() && host_.now() < until);
}

}  // namespace raft::node
