#include "node/elections/lease.h"

#include <algorithm>
#include <utility>

#include "node/limits.h"
#include "raft/quorum.h"

namespace raft::node {

namespace {

Duration promiseOf(std::uint64_t microseconds) {
  return Duration(std::min<std::uint64_t>(microseconds, maxPromise.count()));
}

std::uint64_t microsecondsToPromise(const Settings& settings) {
  return settings.leaseReads ? std::min(settings.electionTimeout, maxPromise).count() : 0;
}

}  // namespace

void Lease::recordPromises(const Settings& settings, Roster& roster) {
  roster.promiseMicros = std::max(roster.promiseMicros, microsecondsToPromise(settings));
}

Lease::Lease(Host& host, const Settings& settings, Roster& roster, const Server& server,
             Links& links)
    : host_(host),
      settings_(settings),
      roster_(roster),
      server_(server),
      links_(links),
      inheritedUntil_(host.now() + promiseOf(roster.promiseMicros)),
      promisedUntil_(inheritedUntil_) {}

void Lease::tick() {
  if (host_.now() >= inheritedUntil_) roster_.promiseMicros = microsecondsToPromise(settings_);
  if (!settings_.leaseReads || !server_.isLeader()) return;
  // A new member may get the id of a removed one.
  std::erase_if(grants_, [&](const auto& it) { return !server_.configuration.contains(it.first); });
  const auto now = static_cast<std::uint64_t>(host_.bootTime().count());
  links_.broadcast(LeaseRequest{server_.currentTerm, now});
}

// A follower that knows its leader has voted in no later term, and asks for no votes. Its clock may
// stand still in a suspend, which only lengthens the promise.
void Lease::receive(ServerId from, const LeaseRequest& request) {
  const std::uint64_t length = microsecondsToPromise(settings_);
  if (length == 0) return;
  if (request.term != server_.currentTerm || server_.leader() != from) return;
  promisedUntil_ = std::max(promisedUntil_, host_.now() + promiseOf(length));
  links_.send(links_.to(from), LeaseGrant{request, length});
}

// The promise began at some time after the request, so the lease counts from the request.
void Lease::receive(ServerId from, const LeaseGrant& grant) {
  if (std::cmp_greater(grant.request.sentAt, host_.bootTime().count())) return;
  const Time asked = Duration(grant.request.sentAt);
  const Duration promise = promiseOf(grant.microseconds);
  const Duration margin = promise / leaseMarginDivisor;
  grants_.insert_or_assign(from, Grant{grant.request.term, asked + (promise - margin)});
}

// The leader has given up its lease before it tells a successor to stand.
bool Lease::forbids(const Message& message) const {
  const auto* vote = std::get_if<RequestVote::Request>(&message);
  const bool isElection =
      vote ? !vote->leadershipTransfer : std::holds_alternative<PreVote::Request>(message);
  return isElection && host_.now() < promisedUntil();
}

// A TimeoutNow may arrive long after its transfer was aborted, so it ends the leases of its term.
// The leader needs no promise of its own, since it steps down before it votes.
bool Lease::isHeld() const {
  const Leader* leader = server_.as<Leader>();
  if (!settings_.leaseReads || leader == nullptr) return false;
  if (leader->beyond.mayBeReplaced) return false;
  if (server_.log.term(server_.commitIndex) != server_.currentTerm) return false;
  const Time now = host_.bootTime();
  ServerSet bound{server_.id};
  for (const auto& [id, grant] : grants_) {
    if (grant.term == server_.currentTerm && now < grant.until) bound.insert(id);
  }
  return isMajority(bound, server_.configuration);
}

bool Lease::confirmRead() {
  const bool isConfirmed = bypasses_ == 0 && isHeld();
  ++(isConfirmed ? readsByLease_ : readsByQuorum_);
  return isConfirmed;
}

Callback<> Lease::bypassUntil(Callback<> done) {
  ++bypasses_;
  return [this, done = std::move(done)](Result<> result) {
    --bypasses_;
    done(std::move(result));
  };
}

void Lease::describe(Status& status) const {
  status.readsByLease = readsByLease_;
  status.readsByQuorum = readsByQuorum_;
}

}  // namespace raft::node
