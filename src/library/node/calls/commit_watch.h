// Raises an alarm at a leader whose entries do not commit, as on a link that is too slow for them.
#pragma once
#include "node/alarms.h"
#include "node/settings.h"

namespace raft::node {

class CommitWatch {
 public:
  CommitWatch(Host& host, const Settings& settings, const Server& server, Alarms& alarms)
      : host_(host), settings_(settings), server_(server), alarms_(alarms) {}

  void tick();

 private:
  std::string sentence() const;

  Host& host_;
  const Settings& settings_;
  const Server& server_;
  Alarms& alarms_;
  Time lastTickAt_ = host_.now();
  Index commitIndex_ = 0;
  Duration waited_ = {};
};

}  // namespace raft::node
