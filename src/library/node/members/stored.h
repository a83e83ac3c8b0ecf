// Reads the member file and the log, for a start, an inspection and a recovery alike.
#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "node/limits.h"
#include "node/members/roster.h"
#include "wal/log.h"

namespace raft::node {

// No member starts with a marker in its file.
enum class Marker : std::uint8_t {
  None,
  Recovery,  // these two operations of rescue.h were interrupted
  Restore,
  Stale,  // the member has gone on with another copy of this folder, or its cluster is retired
};

struct RosterFile {
  Roster roster;
  Marker marker = Marker::None;
};

// Returns nothing if the folder has no member file, log or snapshot.
wal::Result<std::optional<RosterFile>> readRosterFile(wal::Folder& folder);
// The identity in the log of a folder that has lost its member file. Nothing for any other folder.
std::optional<std::uint64_t> identityWithoutMemberFile(wal::Folder& folder);
// Adds to an error of readRosterFile() that a recovery accepts the folder, if that may be so.
wal::Error withHintAtRecovery(const wal::Error& error, wal::Folder& folder,
                              const OptionNames& names);
// The same for an error of readLog().
wal::Error withHintAtSalvage(const wal::Error& error, const OptionNames& names);
// Writes it durably and atomically.
wal::Result<> writeRosterFile(wal::Folder& folder, const RosterFile& file);
// Returns why a member must not start with this undamaged file, and what to do. Empty if it may.
std::string whyNoStart(const wal::Folder& folder, const RosterFile& file, const OptionNames& names);

// Refuses a folder that has seen a version in force which the program does not know.
wal::Result<> checkVersion(const wal::Folder& folder, const Roster& roster, MachineVersion known);

// Refuses a log with which the member's server cannot start.
wal::Result<wal::Log> readLog(wal::Folder& folder, const Roster& roster, std::uint64_t segmentBytes,
                              wal::ShortSegments shortSegments = wal::ShortSegments::Refuse,
                              wal::OnDamage onDamage = wal::OnDamage::Refuse,
                              std::uint64_t windowBytes = maxUnappliedBytes);

}  // namespace raft::node
