#include "node/directory/file_kinds.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

#include "raft/fields.h"
#include "wal/format.h"

namespace raft::node {

namespace file_table {
namespace {

using enum FileKind;
using enum FileRules::Sync;

// Kind, name, when it is synced, whether it bars a restore, purpose, when it appears, when it goes.
// A file NAME.tmp is unfinished: its writer renames or removes it, or else a start or its next
// writer. A store's mark is the raft::Mark of its last commit.
constexpr auto rows = std::to_array<FileRules>({
    {Member, "member", ByWriter, true, "the member's identity", "at the first start",
     "if the restore that has written it is rolled back"},
    {Segment, "log-NUMBER", ByWriter, true, "a WAL segment: term, vote and entries",
     "at a start or compaction, and when one is full",
     "when a checkpoint, a copy of the log after the snapshot, replaces it"},
    {Retired, "retired-NUMBER", AtStart, true, "entries for followers or a rewind",
     "when a checkpoint replaces a segment",
     "when no follower or history needs it, when it is corrupt, for lack of space, at a recovery, "
     "and at a start with `--history 0`, or of the library"},
    {Snapshot, "snapshot-NUMBER", AtStart, true, "the state after that entry",
     "when one is saved or fetched",
     "when no log, follower or history needs it; one of the history also when an earlier one and "
     "the log replace it, when it is corrupt, for lack of space, and at a recovery. One that "
     "the log has not named goes at a start, or if it is corrupt and its rewrite fails"},
    {Reserve, "reserve", ByWriter, false, "space reserved for a full disk", "after a start",
     "never, but copies may omit it"},
    {Lock, "lock", ByWriter, false, "a running member locks it", "at a start",
     "at a stop; one that a crash leaves is harmless"},
    {Damaged, "damaged-INDEX-NAME", ByWriter, true,
     "a segment or snapshot that a recovery has renamed",
     "when `recover` gives up the end of a corrupt log", "when you delete it"},
    {Addresses, "addresses", AtStart, true, "the last IP addresses of the peers",
     "when a peer with a host name connects", "never, but it is safe to delete"},
    {Predecessors, "predecessors", AtStart, true,
     "the members of the old clusters, which this one stops unless they had a quorum",
     "at a recovery or restore that retires them, or when a peer connects that has the list",
     "if that recovery fails"},
    {Replies, "replies", ByWriter, true, "the last reply of each client, for retries after a start",
     "when a class on disk applies a command with a `RequestId`", "never, but it is rewritten"},
    {Unconfirmed, "unconfirmed", OnRemoval, true,
     "marks a fetched state that no digest has confirmed", "with a fetched snapshot",
     "when digests agree, or the class has none"},
    {Moved, "moved", ByWriter, true, "marks a new address that the cluster has not confirmed",
     "at a start with a new address", "when the cluster has recorded that"},
    {CopiedTo, "copied-to-ID", OnChange, true, "names a cluster that was recovered from a copy",
     "when that cluster tries to retire this one, and its original still answers", "never"},
    {Cpu, "cpu-NAME-INDEX", OnChange, true,
     "records the CPU architecture that applied the entries after that one",
     "when the server starts on another architecture than the last file names; no file means "
     "x86-64",
     "only at the next such move, unless a later snapshot exists"},
    {History, "history-SECONDS-START", OnChange, false, "records `--history` of that start",
     "at a start of the server", "never, but each start renames it"},
    {MaxMemory, "max-memory-NUMBER", OnChange, false, "records the server's `--max-memory`",
     "at a start with more than the default, or with no limit",
     "at a start with another value, which may rename it"},
    {Initial, "initial-VERSION-HASH", ByWriter, true, "identifies the initial state",
     "at the first start of each version of a class in memory", "when you delete it"},
    {StoreFailed, "store-syncing", ByWriter, true, "marks a store that may have lost writes",
     "when `sync` fails, hangs or meets a stop, or `commit` or `load` throws; a running `sync` has "
     "it as `.tmp`",
     "after the next successful `sync`"},
    {StoreSpare, "store-spare", ByWriter, false, "lets a full disk record a failed `commit`",
     "at a start of a class on disk", "when it becomes `store-syncing`"},
    {StoreLoading, "store-loading", OnChange, true,
     "marks a store whose data comes from a `load`, whatever its mark says", "before each `load`",
     "after the `sync` that follows it"},
    {StoreFirst, "store-first-NUMBER", OnChange, true,
     "identifies the data on which a log without a snapshot began", "only in releases up to 0.17.0",
     "when you delete it, which is safe after a snapshot"},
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

static_assert(std::ranges::equal(file_table::rows, std::views::iota(0U, enumeratorCount<FileKind>),
                                 {}, [](const FileRules& row) -> unsigned {
                                   return std::to_underlying(row.kind);
                                 }));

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
