#include "node/directory/file_kinds.h"

#include <array>
#include <utility>

#include "wal/format.h"

namespace raft::node {

namespace file_table {
namespace {

using enum FileKind;
using enum FileRules::Sync;

constexpr auto rows = std::to_array<FileRules>({
    {Member, "member", ByWriter, true, "the member's identity", "at the first start", "never"},
    {Segment, "log-NUMBER", ByWriter, true, "a WAL segment: term, vote and entries",
     "at a start or compaction, and when one is full", "when a checkpoint replaces it"},
    {Retired, "retired-NUMBER", AtStart, true,
     "entries for followers or a rewind; not read at startup",
     "when a checkpoint replaces a segment", "when no follower or history needs it"},
    {Snapshot, "snapshot-NUMBER", AtStart, true, "the state after that entry",
     "when one is saved or fetched", "when no log, follower or history needs it"},
    {Reserve, "reserve", ByWriter, false, "space reserved for a full disk", "after a start",
     "never, but copies may omit it"},
    {Lock, "lock", ByWriter, false, "a running member locks it", "at a start",
     "at a stop; one that a crash leaves is harmless"},
    {Damaged, "damaged-INDEX-NAME", ByWriter, true, "set aside by a recovery",
     "when `recover` finds a corrupt file", "when you delete it"},
    {Addresses, "addresses", AtStart, true, "the last IP addresses of the peers",
     "when a peer with a host name connects", "never, but it is safe to delete"},
    {Predecessors, "predecessors", AtStart, true,
     "the members of the clusters that this one retires",
     "at a recovery that retires them, or from a peer", "never"},
    {StoreCopy, "store-copy-NUMBER", AtStart, false, "a backup of what the store had before",
     "before a store with other data is used", "when you delete it"},
    {Unconfirmed, "unconfirmed", OnRemoval, true,
     "marks a fetched state that no digest has confirmed", "with a fetched snapshot",
     "when digests agree"},
    {Moved, "moved", ByWriter, true, "marks a new address that the cluster has not confirmed",
     "at a start with a new address", "when the cluster has recorded that"},
    {CopiedTo, "copied-to-ID", OnChange, true, "names a cluster that was recovered from a copy",
     "when that cluster tries to retire this one", "never"},
    {Cpu, "cpu-NAME-INDEX", OnChange, true, "records the CPU architecture that applied the entries",
     "when the server starts on another architecture", "when a later move replaces it"},
    {Initial, "initial-VERSION-HASH", ByWriter, true, "identifies the initial state",
     "at the first start of each version of a class", "when you delete it"},
    {StoreFailed, "store-syncing", ByWriter, true, "marks a store that may have lost writes",
     "when `sync` fails or hangs, or a write of that store throws",
     "after the next successful `sync`"},
    {StoreSeeded, "store-seeded", OnChange, true, "marks a log that began on a store with data",
     "when a new member's store has data", "if that member begins again without data"},
    {StoreUncopied, "store-uncopied", OnChange, true, "marks a store whose copy is still due",
     "when a new member cannot copy its store", "before the first `load`"},
    {StoreMarked, "store-marked", OnRemoval, true,
     "shows that no load has left the store without a mark",
     "at the first start, after a `sync`, and after a `load` that leaves a mark",
     "before each `load`"},
    {StoreFirst, "store-first-NUMBER", OnChange, true, "identifies the store's first state",
     "before the store's first commit", "when you delete it"},
});

std::string_view fixedPartOf(const FileRules& rules) {
  return rules.pattern.substr(0, rules.pattern.find_first_not_of("abcdefghijklmnopqrstuvwxyz-"));
}

bool fits(const FileRules& rules, std::string_view name) {
  const std::string_view fixed = fixedPartOf(rules);
  if (rules.pattern.ends_with("NUMBER")) return wal::numberInName(fixed, name).has_value();
  return fixed == rules.pattern ? name == fixed : name.starts_with(fixed);
}

}  // namespace
}  // namespace file_table

std::span<const FileRules> fileTable() { return file_table::rows; }

const FileRules& rulesOf(FileKind kind) { return fileTable()[std::to_underlying(kind)]; }

const FileRules* rulesOf(std::string_view name) {
  for (const FileRules& rules : fileTable()) {
    if (file_table::fits(rules, name)) return &rules;
  }
  return nullptr;
}

std::string fileName(FileKind kind) { return std::string(file_table::fixedPartOf(rulesOf(kind))); }

}  // namespace raft::node
