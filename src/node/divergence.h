// Detects state machines that have diverged. The leader proposes a CompareDigests entry now and
// then, and each member sends the others its digest as of that entry.
#pragma once
#include <map>
#include <optional>

#include "node/event.h"
#include "node/links.h"

namespace raft::node {

class DivergenceDetector {
 public:
  DivergenceDetector(Host& host, const Settings& settings, Links& links)
      : host_(host), settings_(settings), links_(links) {}

  void onCommandsApplied() { hasUncheckedCommands_ = true; }
  // Whether a leader should propose a comparison now. If so, the interval starts again.
  bool takeDueCheck(Time now);

  // These two report the first difference with each peer. The first also sends the digest to all
  // peers.
  void onOwnDigest(const Digest& digest);
  void onPeerDigest(ServerId peer, const Digest& digest);

  // The last difference that was found.
  const std::optional<event::StateDiverged>& divergence() const { return divergence_; }

 private:
  std::optional<event::StateDiverged> compare(ServerId peer, const Digest& theirs);

  Host& host_;
  const Settings& settings_;
  Links& links_;
  bool hasUncheckedCommands_ = false;
  Time nextCheckAt_ = {};
  std::map<Index, std::uint64_t> own_ = {};
  std::map<ServerId, Digest> latestOfPeers_ = {};
  ServerSet divergedPeers_ = {};
  std::optional<event::StateDiverged> divergence_ = {};
};

}  // namespace raft::node
