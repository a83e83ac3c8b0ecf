// The subcommand `recover`: it makes the data directory of a survivor a new cluster of one.
#include <algorithm>
#include <array>
#include <cstdio>
#include <format>
#include <utility>

#include <unistd.h>

#include "node/directory/file_kinds.h"
#include "node/offline/rescue.h"
#include "node/offline/rollback.h"
#include "node/offline/salvage.h"
#include "node/words.h"
#include "redis/lua/self_check.h"
#include "redis/protocol/words.h"
#include "runtime/rescue.h"
#include "runtime/threads.h"
#include "serve/admin/folder_text.h"
#include "serve/admin/way_back.h"
#include "serve/flags/subcommand.h"
#include "serve/member/checked_store.h"
#include "text/text.h"

namespace raft::serve {
namespace {

constexpr const char* recoverFooter = R"(
For disaster recovery only, when quorum is permanently lost. Stop all survivors, and compare them.

Examples:
  raftlab inspect raftlab-data              on each survivor
  raftlab recover --data raftlab-data       on the one with the newest last entry

More: docs/server/recovering.md.
Exit codes: 0 recovered, 1 declined, corrupt or failed, 2 a bad flag, a data directory that is
missing or in use, or neither a terminal nor --yes.)";

constexpr const char* recoveryWarning = R"(
This makes the data directory a new cluster of one, with a new ID.
- Writes that only the other members had are lost, even if they were acknowledged.
- If a log file of this directory is cut short, the writes after the cut are lost, too.
- All entries that it keeps take effect, even those that were never acknowledged.
- The history ends. For an earlier state, or beside a corrupt log, try `raftlab rewind` first.
- The other members can never join with their old data. Stop them first: if a majority of them
  returns, and cannot reach the new cluster, it serves its old data. Once the two meet, one refuses
  clients. With --retire-old-cluster, the old one stops, unless it has a quorum at the first start.

If the others can return, start them instead: that loses nothing. If several members survive, run
`raftlab inspect` on each. The best is the one whose last entry has the highest term and, among
those, the highest index (§5.4.1).

)";

struct RecoverFlags {
  std::string data = {};
  bool yes = false;
  std::uint64_t stopBefore = 0;
  bool retires = false;
};

bool askForConfirmation() {
  if (!writeOutput("Type yes to recover from this directory: ")) return false;
  std::array<char, 256> line = {};
  const bool hasLine = std::fgets(line.data(), line.size(), stdin) != nullptr;
  return hasLine && redis::equalsIgnoreCase(text::trimmed(line.data()), "yes");
}

int failToRecover(const std::string& sentence) {
  printError(sentence);
  return exitFailure;
}

// Empty if no entry is left out. Only a survey reads the records after damage.
std::string warningOfLoss(wal::Folder& folder, const node::Survivor& survivor) {
  Index end = std::max(survivor.last, survivor.log.state().log.lastIndex());
  if (survivor.damage) {
    const auto survey = wal::survey(folder, survivor.roster.self.identity).value_or(wal::Survey());
    for (const wal::SurveyedFile& file : survey.files) end = std::max(end, file.last);
  } else if (survivor.last == end) {
    return {};
  }
  const std::string ofDamage =
      survivor.damage ? std::format(
                            "{}\nThe log may have had more entries. What is "
                            "left of the log stays in files named {}*.\n",
                            survivor.damage->message, node::fileName(node::FileKind::Damaged))
                      : "";
  return std::format(
      "\nEntry {} and all later ones are lost, even if they were acknowledged.\n"
      "The last entry that can be read is {}.\n{}",
      survivor.last.value + 1, end.value, ofDamage);
}

std::string lastWriteLine(const node::Survivor& survivor) {
  const Duration time = survivor.state.time();
  const Duration age =
      std::chrono::floor<Duration>(std::chrono::system_clock::now().time_since_epoch()) - time;
  return std::format("Last write:  {}, {}\n", timeText(time),
                     age < Duration() ? "after this machine's time" : node::spanText(age) + " ago");
}

int askAndRecover(const RecoverFlags& flags, wal::Folder& folder, node::Survivor survivor,
                  std::uint64_t keys, const std::string& ofWayBack) {
  const node::MemberRecord self = survivor.roster.self;
  const bool isRemoved = node::isRemoved(self);
  const std::string ofWrongMember = warningOfWrongMember(survivor.roster);
  const auto log = node::LogSummary::of(survivor.log.state());
  const std::string summary = std::format(
      "Directory:   {}\n{}{}{}Keys:        {}\n{}{}{}{}", flags.data, rosterLines(survivor.roster),
      survivor.last > log.lastIndex
          ? std::format("Last entry:  {}, in a snapshot\n", survivor.last.value)
          : logLines(log),
      lastWriteLine(survivor), keys, warningOfLoss(folder, survivor),
      isRemoved ? "\nThis member was removed, so it lacks all later writes.\n" : "",
      ofWrongMember.empty() ? "" : "\n" + text::wrapped(ofWrongMember, 100), recoveryWarning);
  if (!writeOutput(summary + ofWayBack + "\n")) return exitBadInput;
  if (!flags.yes && ::isatty(STDIN_FILENO) == 0) {
    return reportBadInput(
        "Nothing was changed: there is no terminal to ask for confirmation. Give --yes to "
        "continue.");
  }
  if (!flags.yes && !askForConfirmation()) return failToRecover("Nothing was changed.");
  const auto cluster =
      runtime::recoverSurvivor(folder, std::move(survivor), flagNames(), flags.retires);
  if (!cluster) return failToRecover(cluster.error().message);
  writeOutput(std::format(
      "Recovered: member {} is the only member of the new cluster {}.\n"
      "Start it as before. Then start each new member with an empty directory, and with\n"
      "--bootstrap or --join {} in place of --cluster.\n",
      self.id.value, clusterIdText(*cluster), self.address));
  return exitSuccess;
}

// The way back comes before the question, so that the operator knows whether there is one.
int recoverWithWayBack(const RecoverFlags& flags, wal::Folder& folder, node::Survivor survivor,
                       std::uint64_t keys) {
  const auto before = node::memberFileBytes(folder);
  const auto file = node::readRosterFile(folder).value_or(std::nullopt);
  if (file && file->marker == node::Marker::Recovery) {
    return askAndRecover(flags, folder, std::move(survivor), keys,
                         "An interrupted recovery has changed the files, so they are not kept.\n");
  }
  const auto wayBack = keepWayBack(flags.data);
  const std::string sentence =
      wayBack ? std::format(
                    "The present files stay, with the history, in {}.\n"
                    "Delete that directory once you trust the data, to free its space.\n",
                    wayBack->string())
              : std::format(
                    "There is no way back: the present files cannot stay as hard links. {}\n"
                    "To keep them and the history, copy the directory first.\n",
                    wayBack.error().message);
  const int exitCode = askAndRecover(flags, folder, std::move(survivor), keys, sentence);
  if (exitCode != exitSuccess && wayBack && node::isUnchanged(folder, before)) {
    std::error_code ignored;  // it only takes a name
    std::filesystem::remove_all(*wayBack, ignored);
  }
  return exitCode;
}

int runRecover(const RecoverFlags& flags) {
  if (flags.data.empty())
    return reportBadInput("`recover` needs --data, the data directory of a survivor");
  if (const auto problem = redis::checkLua()) return reportBadInput(*problem);
  const auto folder = runtime::openSurvivor(flags.data);
  if (!folder) return reportBadInput(folder.error().message);
  if (const auto file = node::readRosterFile(**folder); file && !*file) {
    return reportBadInput(flags.data +
                          " is not a data directory: it has no member file, log or snapshot.");
  }
  auto cpus = CpuHistory::read(**folder);
  if (!cpus) return reportBadInput(cpus.error().message);
  CheckedStore store(*cpus);
  auto survivor = runtime::loadSurvivor(**folder, store, flagNames(), flags.stopBefore);
  if (const auto& refusal = cpus->refusal()) return reportBadInput(*refusal);
  if (!survivor) {
    const bool isNewer = survivor.error().code == Error::Code::NeedsUpgrade;
    return failToRecover(
        survivor.error().message +
        (isNewer ? ""
                 : " Recover another survivor, or restore a backup." + hintAtRewind(flags.data)));
  }
  if (store.isForeign()) {
    return reportBadInput(
        flags.data +
        " has the data of another program, not of raftlab-server. Nothing was changed.");
  }
  return recoverWithWayBack(flags, **folder, std::move(*survivor), store.keys());
}

}  // namespace

Subcommand recoverSubcommand() {
  const auto flags = std::make_shared<RecoverFlags>();
  return {
      .name = "recover",
      .summary = "Force a new cluster from one member after quorum is lost",
      .footer = recoverFooter,
      .flags = {pathFlag("data", "DIR", flags->data, "Data directory of a stopped member"),
                switchFlag("yes", flags->yes, "Do not ask for confirmation"),
                switchFlag("retire-old-cluster", flags->retires,
                           "Stop the old members if they return; never use it on a test copy"),
                countFlag("stop-before", flags->stopBefore, {0, farthest},
                          "Discard the entry at this index and all later ones; 0 keeps all")},
      .run = [flags] { return runtime::callWithFullStack([&] { return runRecover(*flags); }); }};
}

}  // namespace raft::serve
