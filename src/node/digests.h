// Compares this member's digests with those of the others, at the entries that ask for it.
#pragma once
#include <map>
#include <optional>

#include "node/event.h"
#include "node/protocol.h"

namespace raft::node {

// Both functions return a difference that they have found, if it is the first with that member.
class Digests {
 public:
  std::optional<event::StateDiverged> noteOwn(const Digest& digest) {
    own_[digest.index] = digest.value;
    if (own_.size() > kept) own_.erase(own_.begin());
    bool differs = false;
    for (const auto& [peer, its] : latest_) differs |= compare(peer, its);
    return differs ? divergence_ : std::nullopt;
  }
  std::optional<event::StateDiverged> noteOf(ServerId peer, const Digest& digest) {
    return compare(peer, latest_[peer] = digest) ? divergence_ : std::nullopt;
  }

  // The last difference that was found.
  const std::optional<event::StateDiverged>& divergence() const { return divergence_; }

 private:
  static constexpr std::uint64_t kept = 16;

  bool compare(ServerId peer, const Digest& its) {
    const auto own = own_.find(its.index);
    if (own == own_.end() || own->second == its.value || differing_.contains(peer)) return false;
    differing_.insert(peer);
    divergence_ = {peer, its.index};
    return true;
  }

  std::map<Index, std::uint64_t> own_ = {};
  std::map<ServerId, Digest> latest_ = {};
  ServerSet differing_ = {};
  std::optional<event::StateDiverged> divergence_ = {};
};

}  // namespace raft::node
