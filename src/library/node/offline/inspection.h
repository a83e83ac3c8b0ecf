// Inspects a data folder: its contents, and whether a member could start with it.
#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "machine/machine.h"
#include "node/members/stored.h"
#include "wal/survey.h"

namespace raft::node {

struct LogSummary {
  Term term = 0;
  Index snapshotIndex = 0;
  Index lastIndex = 0;
  Term lastTerm = 0;

  static LogSummary of(const Persistent& state);
};

struct Inspection {
  enum class Verdict : std::uint8_t {
    Whole,    // a start accepts the folder
    Empty,    // the folder has no member, so a start makes a new one
    Damaged,  // a start refuses this and all below
    Unfinished,
    Stale,  // the member has gone on with another copy
    Removed,
    NeedsUpgrade,  // the folder has a version or a format that only a later program knows
  };

  std::optional<RosterFile> member = {};  // nothing if its file cannot be read
  std::optional<LogSummary> log = {};     // nothing if a start cannot read it
  wal::Survey survey = {};
  bool hasBareHeader = false;  // the snapshot is only a header; the machine stores the state

  Verdict verdict() const;
};

// Reads the folder as a start does, and surveys all files, without writing. Loads the snapshot into
// `machine`, which must keep its state in memory, and loses it. Fails only if the folder cannot be
// listed.
wal::Result<Inspection> inspect(wal::Folder& folder, machine::Machine& machine);
// For a folder in use, where a write may look like damage. If `first` has any, it inspects again,
// and keeps the damage that both have found.
wal::Result<Inspection> confirmDamage(wal::Folder& folder, machine::Machine& machine,
                                      Inspection first);

}  // namespace raft::node
