// What `inspect`, `recover` and the backups say of a data folder or a backup file.
#pragma once
#include <cstdint>
#include <string>

#include "node/offline/inspection.h"
#include "wal/backup_file.h"

namespace raft::serve {

// Sixteen hexadecimal digits, as the status has them.
std::string clusterIdText(std::uint64_t cluster);
// Lines that say who the member is, and which members it knows, and its version.
std::string rosterLines(const node::Roster& roster);
// What to say of the folder of a member that was found wrong. Empty for any other.
std::string warningOfWrongMember(const node::Roster& roster);
// A sentence with a leading space if the directory at that path has a history. Empty otherwise.
std::string hintAtRewind(const std::string& data);
// Lines with the term and the last entry.
std::string logLines(const node::LogSummary& log);
// "2030-01-31T23:59:59Z".
std::string timeText(Duration since1970);
std::string timeOfBackup(const wal::BackupHeader& header);
// "3 keys of cluster …, taken at …". The backup of an import names no cluster.
std::string backupSummary(const wal::BackupHeader& header);

// Writes to standard output, with control characters as \xNN. Complains if it cannot.
bool writeOutput(const std::string& lines);

}  // namespace raft::serve
