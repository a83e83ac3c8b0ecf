// Keeps the Raft server from taking a busy peer for a dead one.
//
// A peer's messages can be late although it is healthy: this member was too busy to read them, they
// wait behind a large frame, or the peer still applies a long entry that this member has applied.
// Then the server gets the peer's last AppendEntries, or its last response, once more. Raft
// tolerates a duplicate, since a network may make one, too. It restarts the timeouts, and confirms
// no read that the original has not confirmed. A follower also answers it, so a leader that sends a
// large entry hears of its followers, and does not send that entry again.
#pragma once
#include <functional>
#include <map>
#include <optional>

#include "node/host.h"
#include "node/links/links.h"
#include "node/settings.h"

namespace raft::node {

class Liveness {
 public:
  using Step = std::function<void(const Input&)>;

  Liveness(Host& host, const Settings& settings, const Server& server, Links& links, Step step);

  // Call it before the server gets the message.
  void onMessage(const Envelope& envelope);
  // Sends a message of the server.
  void send(const Envelope& envelope);
  // As Node::keepAlive(), for a follower: it repeats its last acknowledgement.
  void keepAlive();
  // More bytes of a large frame have arrived from that peer.
  void onLargeFrame(ServerId from);
  // These have crashed, so their silence has no excuse.
  void forget(const ServerSet& down) {
    for (const ServerId peer : down) peers_.erase(peer);
  }
  // This member has applied entries from `began` until now.
  void onApplied(Time began);
  // Call it before anything judges a peer's silence, and at least once in a heartbeat interval.
  void update();

 private:
  struct Peer {
    Envelope last;   // without entries
    Time heardAt;    // later by the time for which this member has stalled since
    Time steppedAt;  // when the server last got `last`
  };

  Duration heartbeatInterval() const;
  void repeat(Peer& peer, Time now);

  Host& host_;
  const Settings& settings_;
  const Server& server_;
  Links& links_;
  Step step_;
  std::map<ServerId, Peer> peers_ = {};
  std::optional<Envelope> acknowledgement_ = {};
  Time updatedAt_;
  // The slowest healthy peer may apply until then, and is silent for at most so long at a time.
  Time peersBusyUntil_ = {};
  Duration longestSilence_ = {};
};

}  // namespace raft::node
