// Writes a backup so that a signal leaves no temporary file behind.
#pragma once
#include <functional>
#include <string>

#include "machine/state_machine.h"
#include "runtime/backup_path.h"
#include "wal/backup_file.h"

namespace raft::serve {

// From now on, a signal to stop removes that file and ends the program at once, since a sync may
// take long. A write beyond the limit for a file's size fails, and raises no signal.
void removeOnSignal(const std::string& path);
// Replaces the file in one step. `save` must write exactly header.size bytes.
wal::Result<> writeBackupFile(const runtime::BackupPath& place, const wal::BackupHeader& header,
                              const std::function<void(SnapshotSink&)>& save);

}  // namespace raft::serve
