// The member file and the log, as a start, an inspection and a recovery all read them.
#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "node/roster.h"
#include "wal/log.h"

namespace raft::node {

// Work on the folder that has begun and not ended (node/rescue.h).
enum class Unfinished : std::uint8_t { Nothing, Recovery, Restore };

struct RosterFile {
  Roster roster;
  Unfinished unfinished = Unfinished::Nothing;
};

// Nothing if the folder has no member file, log or snapshot.
wal::Result<std::optional<RosterFile>> readRosterFile(wal::Folder& folder);
// Durably. A crash leaves the old contents or the new ones.
wal::Result<> writeRosterFile(wal::Folder& folder, const RosterFile& file);
// Why no member starts with this whole file, and what to do. Empty if one does.
std::string whyNoStart(const wal::Folder& folder, const RosterFile& file);

// Refuses a log with which the member's server cannot start.
wal::Result<wal::Log> readLog(wal::Folder& folder, const Roster& roster,
                              std::uint64_t segmentBytes);

}  // namespace raft::node
