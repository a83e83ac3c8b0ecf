// The kinds of file in a data directory. Their names are stored data.
#pragma once
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace raft::node {

enum class FileKind : std::uint8_t {
  Member,
  Segment,
  Retired,
  Snapshot,
  Reserve,
  Lock,
  Damaged,
  Addresses,
  Predecessors,
  Replies,
  // Markers are empty, so they need no block of the disk.
  Unconfirmed,
  Moved,
  CopiedTo,
  Cpu,
  History,
  MaxMemory,
  Initial,
  StoreFailed,  // 0.16.0 made it before each sync, hence its name
  StoreSpare,
  StoreLoading,
  StoreFirst,
};

struct FileRules {
  enum class Sync : std::uint8_t {
    ByWriter,   // or, for a marker, with the next sync of the directory
    AtStart,    // too, since an operator may just have copied it
    OnRemoval,  // a marker that must not return
    OnChange,   // a marker that must neither return nor vanish
  };

  FileKind kind;
  std::string_view pattern;  // capitals stand for the parts that vary
  Sync sync;
  bool barsRestore;  // it shows that the directory is not new
  // For `inspect` and the manual.
  std::string_view purpose;
  std::string_view appears;
  std::string_view goes;
};

std::span<const FileRules> fileTable();
const FileRules& rulesOf(FileKind kind);
// Null for an unfinished file, and for one of another program.
const FileRules* rulesOf(std::string_view name);
// The name, or its beginning if it varies.
std::string fileName(FileKind kind);

}  // namespace raft::node
