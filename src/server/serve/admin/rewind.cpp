// The subcommand `rewind`: it writes a backup of an earlier state from a data directory.
#include "node/offline/rewind.h"

#include <chrono>
#include <filesystem>
#include <format>

#include "redis/lua/self_check.h"
#include "runtime/callback_sink.h"
#include "runtime/posix_folder.h"
#include "runtime/threads.h"
#include "serve/admin/folder_text.h"
#include "serve/admin/timestamp.h"
#include "serve/admin/unfinished_backup.h"
#include "serve/flags/subcommand.h"
#include "serve/limits.h"
#include "serve/member/checked_store.h"
#include "text/text.h"

namespace raft::serve {
namespace {

constexpr const char* rewindFooter = R"(
Operand: FILE, a new file for the backup. The directory is only read, and its member may run.

Examples:
  raftlab rewind --data raftlab-data latest.backup
  raftlab rewind --data raftlab-data --index 4710 good.backup     before an accident in entry 4711
  raftlab rewind --data raftlab-data --time 2030-01-31T14:05:00Z good.backup

It reaches back to the member's last snapshot, or as far as `serve --history` keeps older ones.
It needs as much memory as the member. More: docs/server/undoing.md.
Exit codes: 0 saved, 1 that state cannot be read or saved, 2 a bad flag or path, 130 interrupted.)";

// A running member may replace a file that is being read.
constexpr int rewindAttempts = 3;
constexpr std::chrono::seconds rewindProgressInterval(5);

struct RewindFlags {
  std::string data = {};
  std::uint64_t index = 0;
  Duration time = Duration::max();
  std::vector<std::string> operands = {};
};

Flag timestampFlag(Duration& out) {
  const auto set = [&out](const std::string& given) -> Result<> {
    const std::optional<Duration> time = parseTimestamp(given);
    out = time.value_or(out);
    if (time) return {};
    return notDone(text::quoted(given) +
                   " is not a time with a zone: expected one like 2030-01-31T14:05:00Z or "
                   "2030-01-31T15:05+01:00");
  };
  return {"time", "TIMESTAMP", "Leave out entries after this time, in ISO 8601 with a zone", set};
}

Flag entryFlag(std::uint64_t& out) {
  Flag flag = countFlag("index", out, {1, farthest}, "");
  flag.help = "The last entry to include (default: the last of the log)";
  return flag;
}

wal::Result<node::Rewound> rewindWithProgress(wal::Folder& folder, CheckedStore& store,
                                              const RewindFlags& flags) {
  using std::chrono::steady_clock;
  node::RewindTarget target = {.time = flags.time};
  if (flags.index != 0) target.index = flags.index;
  auto shownAt = steady_clock::now();
  return node::rewind(folder, store, target, [&](Index index) {
    if (steady_clock::now() < shownAt + rewindProgressInterval) return;
    shownAt = steady_clock::now();
    writeError(std::format("Replaying entry {}.\n", index.value));
  });
}

std::string describeRewound(const node::Rewound& state) {
  std::string lines =
      std::format("It has the state after entry {}. This member's log ends at entry {}.\n",
                  state.last.value, state.logEnd.value);
  if (state.last <= state.committed) {
    lines += "All of its entries are committed.\n";
  } else if (state.committed == Index{0}) {
    lines += "All of its entries may be uncommitted.\n";
  } else {
    lines += std::format(
        "Its entries from {} on may be uncommitted. To leave them out, give --index {}.\n",
        state.committed.value + 1, state.committed.value);
  }
  if (state.member.marker == node::Marker::Stale) {
    lines += "This directory is stale: its cluster has gone on without it.\n";
  } else if (state.last == state.logEnd) {
    lines += "No entry is left out. If this member was behind, another has later ones.\n";
  }
  const std::string warning = warningOfWrongMember(state.member.roster);
  return warning.empty() ? lines : lines + text::wrapped(warning, 100);
}

int failToRewind(const wal::Error& error) {
  printError("No backup was saved. " + error.message);
  return exitFailure;
}

int saveRewound(const std::string& path, const runtime::BackupPath& place,
                const CheckedStore& store, const node::Rewound& state) {
  const auto time = std::chrono::floor<std::chrono::milliseconds>(state.time);
  wal::BackupHeader header = {.cluster = state.member.roster.cluster,
                              .milliseconds = static_cast<std::uint64_t>(time.count()),
                              .keys = store.keys(),
                              .blockBytes = backupBlockBytes,
                              .version = store.version.value};
  runtime::CallbackSink counter([&](std::string_view bytes) { header.size += bytes.size(); });
  store.save(counter);
  const auto saved = writeBackupFile(place, header, [&](SnapshotSink& sink) { store.save(sink); });
  if (!saved) return failToRewind(saved.error());
  writeOutput(
      std::format("Saved {}: {}.\n{}", path, backupSummary(header), describeRewound(state)));
  return exitSuccess;
}

int runRewind(const RewindFlags& flags) {
  if (flags.data.empty() || flags.operands.size() != 1)
    return reportBadInput("`rewind` needs --data, a data directory, and then the file to write");
  if (flags.index != 0 && flags.time != Duration::max())
    return reportBadInput("--index cannot be combined with --time");
  if (const auto problem = redis::checkLua()) return reportBadInput(*problem);
  const std::string& path = flags.operands[0];
  const auto folder = runtime::PosixFolder::openUnlocked(flags.data);
  if (!folder) return reportBadInput(folder.error().message);
  const auto place = runtime::BackupPath::of(path);
  if (!place) return reportBadInput(place.error().message);
  if (std::error_code ignored;
      std::filesystem::equivalent(flags.data, place->folder->pathOf("."), ignored))
    return reportBadInput(path + " is in the data directory. Write the backup elsewhere.");
  std::error_code error;
  const bool exists = std::filesystem::exists(place->folder->pathOf(place->name), error);
  if (error) return reportBadInput("Cannot look for " + path + ": " + error.message() + ".");
  if (exists)  // it may be the last copy of another state
    return reportBadInput(path + " exists already. Choose another name, or remove it.");
  for (int attempt = 1;; ++attempt) {
    auto cpus = CpuHistory::read(**folder);
    if (!cpus) return reportBadInput(cpus.error().message);
    CheckedStore store(*cpus);
    const wal::Result<node::Rewound> state = rewindWithProgress(**folder, store, flags);
    if (store.isForeign())
      return reportBadInput(flags.data +
                            " has the data of another program, not of raftlab-server.");
    if (const auto& refusal = cpus->refusal()) return reportBadInput(*refusal);
    if (state) return saveRewound(path, *place, store, *state);
    if (attempt == rewindAttempts || !(*folder)->isLockedByAnother())
      return failToRewind(state.error());
  }
}

}  // namespace

Subcommand rewindSubcommand() {
  const auto flags = std::make_shared<RewindFlags>();
  return {.name = "rewind",
          .summary = "Write a backup of an earlier state from a data directory (read-only)",
          .footer = rewindFooter,
          .flags = {pathFlag("data", "DIR", flags->data, "Data directory of any member"),
                    entryFlag(flags->index), timestampFlag(flags->time)},
          .run = [flags] { return runtime::callWithFullStack([&] { return runRewind(*flags); }); },
          .operands = &flags->operands};
}

}  // namespace raft::serve
