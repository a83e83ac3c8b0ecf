#include "serve/member/remembered_flags.h"

#include <algorithm>
#include <chrono>
#include <format>
#include <optional>

#include "node/directory/directory.h"
#include "node/members/stored.h"
#include "node/storage/retention.h"
#include "node/words.h"
#include "runtime/posix_folder.h"
#include "serve/admin/status_text.h"
#include "serve/member/log.h"
#include "text/text.h"
#include "wal/format.h"

namespace raft::serve {
namespace {

using node::FileKind;

// In the name of the last file of that kind.
std::optional<std::uint64_t> lastNumber(const node::Directory& directory, FileKind kind) {
  std::optional<std::uint64_t> last;
  for (const std::string& name : directory.namesOf(kind))
    last = std::max(last, wal::numberInName(node::fileName(kind), name));
  return last;
}

// The number of the start shows whether 0.17.0, which records nothing, has run there since.
std::string historyName(Duration history, const node::Roster& roster) {
  return std::format("{}{}-{}", node::fileName(FileKind::History),
                     std::chrono::ceil<std::chrono::seconds>(history).count(), roster.starts);
}

Duration historyIn(std::string_view name) {
  name.remove_prefix(node::fileName(FileKind::History).size());
  const std::uint64_t seconds = text::parseCount(name.substr(0, name.find('-'))).value_or(0);
  constexpr std::uint64_t most = maxHistory / std::chrono::seconds(1);
  return std::chrono::seconds(std::min(seconds, most));
}

// Without a record of the last start, only the longest time is sure to delete nothing. A record of
// 0 prevents that guess, since what a crash leaves of a compaction looks like a history.
Duration historyOf(const node::Directory& directory, const node::Roster& roster) {
  Duration recorded = {};
  for (const std::string& name : directory.namesOf(FileKind::History)) {
    if (name == historyName(historyIn(name), roster)) return historyIn(name);
    recorded = std::max(recorded, historyIn(name));
  }
  const Index snapshot = lastNumber(directory, FileKind::Snapshot).value_or(0);
  return node::hasHistory(directory, roster.self.identity, snapshot) ? maxHistory : recorded;
}

bool exceedsDefault(std::uint64_t memoryBytes) {
  return memoryBytes == 0 || memoryBytes > redis::Limits().memoryBytes;
}

void logRecalled(const std::string& message) { writeLog({"other", "flagRemembered", message}); }

wal::Result<> recallHistory(const node::Directory& directory, Duration& out) {
  const auto file = node::readRosterFile(directory.folder());
  // The start refuses a damaged file with better advice. Any other error may be gone by then.
  if (!file && file.error().code != wal::Error::Code::Damaged) return std::unexpected(file.error());
  if (const auto stored = file.value_or(std::nullopt)) out = historyOf(directory, stored->roster);
  if (out == Duration()) return {};
  logRecalled(
      std::format("This member has no --history, but its directory has a history. It keeps "
                  "that for {}, while the disk has room. Give --history TIME to change "
                  "that, or --history 0 to delete it.",
                  node::spanText(out)));
  return {};
}

void recallMaxMemory(const node::Directory& directory, std::uint64_t& out) {
  const std::optional<std::uint64_t> bytes = lastNumber(directory, FileKind::MaxMemory);
  if (!bytes) return;
  out = std::min(*bytes, redis::maxMemoryBytes);
  logRecalled(
      std::format("This member has no --max-memory, and keeps that of its last start: {}. "
                  "Give the flag to lower it.",
                  out == 0 ? "no limit" : formatBytes(out)));
}

wal::Result<> recordHistory(node::Directory& directory, Duration history) {
  const auto file = node::readRosterFile(directory.folder());
  if (!file) return std::unexpected(file.error());
  const std::optional<node::RosterFile>& stored = *file;
  return stored ? directory.replaceMarker(historyName(history, stored->roster)) : wal::Result<>();
}

wal::Result<> recordMaxMemory(node::Directory& directory, std::uint64_t bytes) {
  if (exceedsDefault(bytes))
    return directory.replaceMarker(wal::numberedName(node::fileName(FileKind::MaxMemory), bytes));
  for (const std::string& name : directory.namesOf(FileKind::MaxMemory)) {
    if (wal::Result<> removed = directory.setMarker(name, false); !removed) return removed;
  }
  return {};
}

wal::Result<> record(wal::Folder& folder, const ServerSettings& settings) {
  wal::Result<node::Directory> directory = node::Directory::list(folder);
  if (!directory) return std::unexpected(directory.error());
  if (wal::Result<> done = recordHistory(*directory, settings.history); !done) return done;
  return recordMaxMemory(*directory, settings.limits.memoryBytes);
}

}  // namespace

Result<> recallFlags(ServeFlags& flags) {
  ServerSettings& settings = flags.settings;
  const auto folder = runtime::PosixFolder::openUnlocked(settings.member.data);
  if (!folder) return {};  // the start creates the directory, or reports why it cannot
  const auto refuse = [](const wal::Error& error) {
    return notDone(node::codeOf(error), error.message + " Nothing was changed.");
  };
  const wal::Result<node::Directory> directory = node::Directory::list(**folder);
  if (!directory) return refuse(directory.error());
  if (!flags.hasMaxMemory) recallMaxMemory(*directory, settings.limits.memoryBytes);
  if (flags.hasHistory) return {};
  if (const auto read = recallHistory(*directory, settings.history); !read)
    return refuse(read.error());
  return {};
}

void rememberFlags(const ServerSettings& settings) {
  const auto folder = runtime::PosixFolder::openUnlocked(settings.member.data);
  const wal::Result<> recorded =
      folder ? record(**folder, settings) : std::unexpected(folder.error());
  if (recorded) return;
  writeLog(
      {"other", "flagsNotRecorded",
       recorded.error().message + " So give the next start --history and --max-memory again."});
}

}  // namespace raft::serve
