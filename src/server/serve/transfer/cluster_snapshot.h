// The data of a source that is a Raftlab cluster, at one moment.
#pragma once
#include <optional>

#include "serve/transfer/backup_items.h"
#include "serve/transfer/progress.h"
#include "serve/transfer/remote.h"
#include "wal/folder.h"

namespace raft::serve::transfer {

// Fetches a backup into a temporary file of the folder. Returns nothing if this user may not take
// one. Throws a Failure.
std::optional<BackupItems> fetchSnapshot(Remote& remote, wal::Folder& folder, Progress& progress);

}  // namespace raft::serve::transfer
