// Finds what is whole in a folder whose log is damaged or missing. It changes nothing.
#pragma once
#include <memory>
#include <optional>
#include <string_view>

#include "node/members/stored.h"

namespace raft::node {

struct SalvagedLog {
  std::unique_ptr<wal::Folder> view;  // the log's folder, which lists no unusable segment
  wal::Log log;                       // the records before the damage; there may be none
  std::optional<wal::Error> damage;
};

// Fails only for another cause than damage. After damage, move all segments away before an append.
wal::Result<SalvagedLog> salvageLog(wal::Folder& folder, const Roster& roster);

// Lets the log begin at the newest whole snapshot, if that reaches as far as the log, or if the
// log's own is gone. A snapshot does not store its term, so the base term may be wrong then.
wal::Result<> skipToNewestSnapshot(wal::Folder& folder, Log& log);

}  // namespace raft::node
