#include "node/divergence.h"

#include "node/limits.h"

namespace raft::node {

bool DivergenceDetector::takeDueCheck(Time now) {
  if (!hasUncheckedCommands_ || now < nextCheckAt_) return false;
  nextCheckAt_ = now + timeoutsBetweenDigests * settings_.electionTimeout;
  return true;
}

void DivergenceDetector::onOwnDigest(const Digest& digest) {
  hasUncheckedCommands_ = false;
  for (const ServerId peer : links_.connected()) links_.send(links_.to(peer), digest);
  own_[digest.index] = digest.value;
  if (own_.size() > maxKeptDigests) own_.erase(own_.begin());
  std::optional<event::StateDiverged> last;
  for (const auto& [peer, theirs] : latestOfPeers_) {
    if (const auto found = compare(peer, theirs)) last = found;
  }
  if (last) host_.report(*last);
}

void DivergenceDetector::onPeerDigest(ServerId peer, const Digest& digest) {
  latestOfPeers_[peer] = digest;
  if (const auto found = compare(peer, digest)) host_.report(*found);
}

// Records and returns a difference, if it is the first with that peer.
std::optional<event::StateDiverged> DivergenceDetector::compare(ServerId peer,
                                                                const Digest& theirs) {
  const auto own = own_.find(theirs.index);
  if (own == own_.end() || own->second == theirs.value || divergedPeers_.contains(peer)) {
    return std::nullopt;
  }
  divergedPeers_.insert(peer);
  divergence_ = {peer, theirs.index};
  return divergence_;
}

}  // namespace raft::node
