#include "serve/admin/folder_text.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <ctime>
#include <format>

#include "node/storage/restore_points.h"
#include "runtime/posix_folder.h"
#include "serve/flags/subcommand.h"
#include "text/text.h"

namespace raft::serve {

std::string clusterIdText(std::uint64_t cluster) { return std::format("{:016x}", cluster); }

std::string rosterLines(const node::Roster& roster) {
  const node::MemberRecord& self = roster.self;
  std::string lines = self.id == ServerId{0}
                          ? std::format("Member:      not admitted yet, at {}\n", self.address)
                          : std::format("Member:      {} at {}\n", self.id.value, self.address);
  if (roster.cluster != 0) {
    lines += std::format(
        "Cluster:     {}{}\n", clusterIdText(roster.cluster),
        node::isRecoveredCluster(roster.cluster) ? ", from a recovery or a backup" : "");
  }
  std::string others;
  for (const node::MemberRecord& member : roster.members) {
    if (member.id == self.id || member.state == node::MemberRecord::State::Removed) continue;
    others +=
        std::format("{}{} at {}", others.empty() ? "" : ", ", member.id.value, member.address);
  }
  return lines + std::format("Others:      {}\nVersion:     {}\n", others.empty() ? "none" : others,
                             roster.version.value);
}

std::string warningOfWrongMember(const node::Roster& roster) {
  if (roster.divergedAt == Index{0}) return {};
  return std::format(
      "This member has diverged: after entry {}, its data differed from that of a majority. "
      "Replace it (docs/server/operating.md). For a recovery, prefer another survivor or a backup.",
      roster.divergedAt.value);
}

std::string logLines(const node::LogSummary& log) {
  const std::string last =
      log.lastIndex == Index{0}
          ? "none"
          : std::format("{}, of term {}", log.lastIndex.value, log.lastTerm.value);
  return std::format("Term:        {}\nLast entry:  {}\n", log.term.value, last);
}

std::string timeText(Duration since1970) {
  const auto seconds = static_cast<std::time_t>(since1970 / std::chrono::seconds(1));
  std::tm parts = {};
  if (::gmtime_r(&seconds, &parts) == nullptr) return "an unknown time";
  std::array<char, 64> text = {};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%SZ", &parts)};
}

std::string timeOfBackup(const wal::BackupHeader& header) {
  return timeText(std::chrono::milliseconds(std::min(header.milliseconds, farthest / 1000)));
}

std::string backupSummary(const wal::BackupHeader& header) {
  if (header.cluster == 0) {
    return text::counted(header.keys, "key") + ", imported at " + timeOfBackup(header);
  }
  return std::format("{} of cluster {}, taken at {}", text::counted(header.keys, "key"),
                     clusterIdText(header.cluster), timeOfBackup(header));
}

bool writeOutput(const std::string& lines) {
  if (std::fputs(text::printable(lines).c_str(), stdout) >= 0 && std::fflush(stdout) == 0) {
    return true;
  }
  printError("cannot write the output");
  return false;
}

std::string hintAtRewind(const std::string& data) {
  const auto folder = runtime::PosixFolder::openUnlocked(data);
  if (!folder) return {};
  const auto file = node::readRosterFile(**folder).value_or(std::nullopt);
  if (!file) return {};
  const auto logs = wal::listGenerations(**folder, file->roster.self.identity);
  if (!logs) return {};
  const auto points = node::findRestorePoints(**folder, *logs);
  if (!points || points->empty()) return {};
  const auto first =
      std::ranges::find(*logs, points->front().segment, &wal::Generation::firstSegment);
  if (first->segments.front().prefix != wal::retiredPrefix) return {};
  return " This directory has a history, so try `raftlab rewind` first: it saves a backup from the "
         "earlier files.";
}

}  // namespace raft::serve
