#include "node/elections/liveness.h"

#include <algorithm>
#include <utility>

#include "node/limits.h"

namespace raft::node {

Liveness::Liveness(Host& host, const Settings& settings, const Server& server, Links& links,
                   Step step)
    : host_(host),
      settings_(settings),
      server_(server),
      links_(links),
      step_(std::move(step)),
      updatedAt_(host.now()) {}

Duration Liveness::heartbeatInterval() const {
  return settings_.electionTimeout / heartbeatsPerTimeout;
}

void Liveness::onMessage(const Envelope& envelope) {
  const bool isKept = std::holds_alternative<AppendEntries::Request>(envelope.message) ||
                      std::holds_alternative<AppendEntries::Response>(envelope.message);
  if (!isKept) return;
  Peer peer{envelope, updatedAt_, updatedAt_};
  if (auto* request = std::get_if<AppendEntries::Request>(&peer.last.message))
    request->entries = {};
  peers_.insert_or_assign(envelope.from, std::move(peer));
}

void Liveness::send(const Envelope& envelope) {
  const auto* response = std::get_if<AppendEntries::Response>(&envelope.message);
  if (response != nullptr && response->success) acknowledgement_ = envelope;
  links_.send(envelope);
}

void Liveness::keepAlive() {
  if (!acknowledgement_ || acknowledgement_->to != server_.leader()) return;
  links_.send(*acknowledgement_);
  links_.flush();
}

// Small frames do not count. A member that has stepped down, or hears nothing, still sends those.
void Liveness::onLargeFrame(ServerId from) {
  const auto found = peers_.find(from);
  if (found == peers_.end()) return;
  found->second.heardAt = updatedAt_;
  repeat(found->second, updatedAt_);
}

// The patience has a bound, since this member may only have been paused in that time.
void Liveness::onApplied(Time began) {
  const Duration atSlowest = slowestPeerFactor * (host_.now() - began);
  if (atSlowest < heartbeatInterval()) return;
  const Duration most = timeoutsOfPatience * settings_.electionTimeout;
  const Duration silence = std::min(atSlowest, most);
  longestSilence_ = began < peersBusyUntil_ ? std::max(longestSilence_, silence) : silence;
  peersBusyUntil_ = std::min(std::max(peersBusyUntil_, began) + atSlowest, host_.now() + most);
}

// A part of each stall counts as the peers' silence. Else a member whose turns are all long would
// never notice a dead peer.
void Liveness::update() {
  const Time now = host_.now();
  const Duration gap = now - std::exchange(updatedAt_, now);
  const Duration stall = gap - heartbeatsUntilStall * heartbeatInterval();
  const bool hasStalled = stall > Duration::zero();
  if (!hasStalled && now >= peersBusyUntil_) return;
  if (hasStalled) links_.excuseSilence(stall);
  const Duration patience = std::max(hasStalled ? settings_.electionTimeout : Duration::zero(),
                                     now < peersBusyUntil_ ? longestSilence_ : Duration::zero());
  for (auto& [id, peer] : peers_) {
    if (hasStalled) peer.heardAt += stall;
    if (now - peer.heardAt < patience) repeat(peer, now);
  }
}

void Liveness::repeat(Peer& peer, Time now) {
  const Term term = std::visit([](const auto& rpc) { return rpc.term; }, peer.last.message);
  const bool isRequest = std::holds_alternative<AppendEntries::Request>(peer.last.message);
  if (term != server_.currentTerm || isRequest == server_.isLeader()) return;
  if (now - peer.steppedAt < heartbeatInterval()) return;
  peer.steppedAt = now;
  step_(peer.last);
}

}  // namespace raft::node
