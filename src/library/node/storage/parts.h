// What the owners of a running node's decisions share.
#pragma once
#include <functional>

#include "node/alarms.h"
#include "node/directory/directory.h"
#include "node/links/links.h"
#include "node/state/applier.h"
#include "node/storage/log_queue.h"
#include "node/words.h"

namespace raft::node {

struct NodeParts {
  Host& host;
  const Settings& settings;
  wal::Folder& folder;
  const Directory& atStart;
  Roster& roster;
  const ServerSet& standbys;
  Server& server;
  Links& links;
  Applier& applier;
  LogQueue& log;
  Alarms& alarms;
  std::function<const Effects&(const Input&)> step;
  std::function<void(const Reason&)> close;
  std::function<bool()> isActive;  // false once it is closed
};

}  // namespace raft::node
