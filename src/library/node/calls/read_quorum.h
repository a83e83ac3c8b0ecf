// Confirms a leader's reads with a bare majority, while that answers promptly.
//
// The server asks all followers. The heartbeats for the others are held back, and dropped once the
// read is confirmed. To Raft they are late or lost, so no clock decides whether a read is safe.
#pragma once
#include <vector>

#include "node/links/links.h"

namespace raft::node {

class ReadQuorum {
 public:
  ReadQuorum(Host& host, const Server& server, Links& links)
      : host_(host), server_(server), links_(links) {}

  // Call it after each step, and then hold() with each message of that step.
  void onStep();
  // Returns whether it has taken the message.
  bool hold(const Envelope& envelope);
  // Sends the held messages, from deadline() on.
  void turn(Time now);
  Time deadline() const { return held_.empty() ? Time::max() : askAllAt_; }

 private:
  Host& host_;
  const Server& server_;
  Links& links_;
  Round round_ = 0;        // that waits for its confirmation
  ServerSet chosen_ = {};  // the first to confirm the last round that asked all
  Time chooseAt_ = {};     // the next round asks all from then on
  Time askAllAt_ = {};
  bool isHolding_ = false;  // in this step
  std::vector<Envelope> held_ = {};
};

}  // namespace raft::node
