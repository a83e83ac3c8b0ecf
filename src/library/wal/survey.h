// Lists the files of a data folder and all their damage, for `raftlab inspect`. A member that
// starts stops at the first damage.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "raft/types.h"
#include "wal/block_reader.h"
#include "wal/folder.h"

namespace raft::wal {

struct Damage {
  std::string file = {};  // the file's name; empty if the damage is not that of one file
  std::optional<std::uint64_t> offset = {};
  std::string sentence = {};
  bool isHarmless = false;  // a start does not read those bytes
  Error::Code code = Error::Code::Other;

  // Requires that the error is about this folder, or a file in it.
  static Damage of(const Folder& folder, const Error& error);
};

struct SurveyedFile {
  enum class Kind : std::uint8_t { Member, Segment, Snapshot, Unfinished, Other, Reserve };
  std::string name = {};
  Kind kind = Kind::Other;
  std::uint64_t bytes = 0;  // 0 for Other, which is not opened
  bool isNeeded = false;    // a member reads it when it starts
  // The lowest and the last entry that a segment writes, or the last one of a snapshot. 0: none.
  Index first = 0;
  Index last = 0;
  bool hasCheckpoint = false;
  // The offset of a last record that a start leaves out, or repairs.
  std::optional<std::uint64_t> tornAt = {};
  std::optional<std::uint64_t> repairedAt = {};
};

struct Survey {
  std::vector<SurveyedFile> files = {};  // by name
  std::vector<Damage> damage = {};       // in the order of their discovery

  // Does nothing if that place is known already.
  void add(Damage found);
};

// Changes nothing. It checks the bytes of segments and snapshots, and not what they mean. Without
// the member's `identity`, it takes that of a segment. Fails if the folder cannot be listed.
Result<Survey> survey(Folder& folder, std::optional<std::uint64_t> identity);

// Returns an error for each damaged block.
std::vector<Error> damagedBlocks(BlockReader& reader);
// Reads all blocks of a snapshot, and returns the first error.
Result<> verifySnapshot(Folder& folder, Index index);

}  // namespace raft::wal
