// The subcommand `restore`: it makes a backup the data directory of a new cluster of one.
#include <charconv>
#include <format>

#include "redis/lua/self_check.h"
#include "redis/store.h"
#include "runtime/backup_path.h"
#include "runtime/rescue.h"
#include "runtime/threads.h"
#include "serve/admin/folder_text.h"
#include "serve/flags/subcommand.h"
#include "text/text.h"

namespace raft::serve {
namespace {

constexpr const char* restoreFooter = R"(
Operand: FILE, a backup. No member runs meanwhile, so no key is evicted, and the version stays.

Examples:
  raftlab restore --data raftlab-data monday.backup
  raftlab restore --data raftlab-data --retire-old-cluster monday.backup      after a disaster

It needs as much memory as the member. If it is interrupted, run it again.
More: docs/server/recovering.md.
Exit codes: 0 restored, 1 corrupt or failed, or a directory that is not empty, 2 a bad flag, or a
file whose header or size is not that of a backup.)";

// The first start replaces it.
constexpr const char* addressUntilStart = "127.0.0.1:8001";

struct RestoreFlags {
  std::string data = {};
  bool retires = false;
  std::uint64_t oldCluster = 0;
  std::vector<std::string> operands = {};
};

Flag oldClusterFlag(std::uint64_t& out) {
  const auto set = [&out](const std::string& given) -> Result<> {
    std::from_chars(given.data(), given.data() + given.size(), out, 16);
    if (out != 0 && clusterIdText(out) == given) return {};
    return notDone(text::quoted(given) +
                   " is not the ID of a cluster: expected 16 digits, such as 5c1f0e9a7b3d2c41");
  };
  return {"old-cluster", "ID", "The cluster to retire (default: that of the backup)", set};
}

int restoreInto(const RestoreFlags& flags, std::uint64_t retired) {
  Options member{.data = flags.data, .address = addressUntilStart};
  member.names = flagNames();
  member.names.withoutRestore = "as it is";
  machine::MachineOf<redis::Store> store;
  const auto restored =
      runtime::restoreBackup(flags.operands[0], member, [&]() -> auto& { return store; }, retired);
  if (!restored) {
    printError(restored.error().message);
    return exitFailure;
  }
  writeOutput(std::format(
      "Restored: member 1 is the only member of the new cluster {}.\n{}"
      "Start it with its usual settings. Then start each other member with an empty directory.\n",
      clusterIdText(restored->cluster),
      retired == 0 ? ""
                   : "It retires cluster " + clusterIdText(retired) +
                         ". Its first start looks for that one, usually for 11 s.\n"));
  return exitSuccess;
}

int runRestore(const RestoreFlags& flags) {
  if (flags.data.empty() || flags.operands.size() != 1)
    return reportBadInput("`restore` needs --data, an empty directory, and then the backup file");
  if (flags.oldCluster != 0 && !flags.retires)
    return reportBadInput("--old-cluster applies only to --retire-old-cluster: add that");
  if (const auto problem = redis::checkLua()) return reportBadInput(*problem);
  const auto place = runtime::BackupPath::of(flags.operands[0]);
  if (!place) return reportBadInput(place.error().message);
  const auto backup = wal::openBackup(*place->folder, place->name);
  if (!backup) return reportBadInput(backup.error().message);
  const std::uint64_t old = flags.oldCluster != 0 ? flags.oldCluster : backup->header.cluster;
  if (flags.retires && old == 0) {
    return reportBadInput(flags.operands[0] +
                          " comes from an import, so it names no cluster. Give --old-cluster, or "
                          "leave --retire-old-cluster out.");
  }
  writeOutput("Restoring " + backupSummary(backup->header) + ".\n");
  return restoreInto(flags, flags.retires ? old : 0);
}

}  // namespace

Subcommand restoreSubcommand() {
  const auto flags = std::make_shared<RestoreFlags>();
  return {.name = "restore",
          .summary = "Make a backup the data directory of a new cluster",
          .footer = restoreFooter,
          .flags = {pathFlag("data", "DIR", flags->data, "Empty or missing data directory"),
                    switchFlag("retire-old-cluster", flags->retires,
                               "Stop the old members if they return; never use it on a test copy"),
                    oldClusterFlag(flags->oldCluster)},
          .run = [flags] { return runtime::callWithFullStack([&] { return runRestore(*flags); }); },
          .operands = &flags->operands};
}

}  // namespace raft::serve
