// The subcommand `inspect`: it verifies a data folder or a backup, and changes nothing.
#include <algorithm>
#include <array>
#include <filesystem>
#include <format>
#include <tuple>
#include <utility>

#include "node/directory/file_kinds.h"
#include "node/offline/rescue.h"
#include "node/offline/salvage.h"
#include "node/state/snapshot_stream.h"
#include "raft/fields.h"
#include "runtime/backup_path.h"
#include "runtime/posix_folder.h"
#include "runtime/threads.h"
#include "serve/admin/folder_text.h"
#include "serve/admin/status_text.h"
#include "serve/admin/way_back.h"
#include "serve/flags/subcommand.h"
#include "serve/json.h"
#include "serve/member/checked_store.h"
#include "serve/member/cpu_history.h"
#include "text/text.h"
#include "wal/format.h"

namespace raft::serve {
namespace {

using FolderVerdict = node::Inspection::Verdict;
using wal::SurveyedFile;

constexpr const char* inspectFooter = R"(
Examples:
  raftlab inspect raftlab-data              the member, its files, and any corruption
  raftlab inspect --json monday.backup      the same for a backup, as JSON

More: docs/server/operating.md.
Exit codes: 0 intact, 1 corrupt, or `serve` would reject it for another reason, 2 unreadable, or
neither a data directory nor a backup.)";

constexpr const char* adviceOnDamage =
    "Damaged: a member cannot start from this directory. Do not edit or delete single files. If a "
    "quorum runs, remove this member with `raftlab admin remove`, and let it join with an empty "
    "data directory. Otherwise restore a backup, or run `raftlab recover` on an intact data "
    "directory. It also accepts one that lacks only its member file, or whose log merely ends "
    "early, as after a power failure on ZFS. With --stop-before, it keeps the entries before a "
    "damaged one, or an intact snapshot whose log is damaged or missing. Without that flag, it "
    "names the index.";

// The result, as JSON and as text.
struct InspectionReport {
  Json json = Json::object();
  std::string lines = {};
  int code = exitSuccess;

  void addNote(const std::string& sentence) {
    json["notes"].push_back(sentence);
    lines += "\n" + text::wrapped(sentence, 100);
    if (!lines.ends_with('\n')) lines += "\n";
  }
  void conclude(const char* verdict, int exitCode, const std::string& sentence) {
    json["verdict"] = verdict;
    code = exitCode;
    addNote(sentence);
  }
};

InspectionReport unreadable(const std::string& sentence) {
  return {{{"verdict", "none"}, {"error", sentence}}, sentence, exitBadInput};
}

Json numberOrNull(std::optional<std::uint64_t> number) { return number ? Json(*number) : Json(); }

Json entryOrNull(Index index) { return index == Index{0} ? Json() : Json(index.value); }

void listDamage(InspectionReport& out, const std::vector<wal::Damage>& all) {
  out.json["damage"] = Json::array();
  if (!all.empty()) out.lines += "\n";
  for (const wal::Damage& each : all) {
    out.lines += each.sentence + (each.isHarmless ? " It is not read at startup.\n" : "\n");
    if (each.code == wal::Error::Code::TooNew) continue;  // a newer format is no damage
    out.json["damage"].push_back({{"file", each.file},
                                  {"offset", numberOrNull(each.offset)},
                                  {"harmless", each.isHarmless},
                                  {"message", each.sentence}});
  }
}

std::string contentsOfSegment(const SurveyedFile& file) {
  std::string description = file.hasCheckpoint ? "a checkpoint, " : "";
  if (file.last == Index{0}) return description + "no entries";
  if (file.first == file.last) return description + std::format("entry {}", file.last.value);
  return description + std::format("entries {} to {}", file.first.value, file.last.value);
}

std::string contentsOfFile(const SurveyedFile& file) {
  using enum SurveyedFile::Kind;
  if (file.kind == Unfinished) return "unfinished; not read at startup";
  const node::FileRules* rules = node::rulesOf(file.name);
  if (rules != nullptr && rules->kind != node::FileKind::Segment && file.kind != Snapshot)
    return std::string(rules->purpose);
  if (file.name.starts_with(wayBackPrefix)) return "the directory as it was before a recovery";
  if (file.kind == Other) return "unknown file";
  std::string description = file.kind == Segment
                                ? contentsOfSegment(file)
                                : std::format("the state up to entry {}", file.last.value);
  if (!file.isNeeded && file.kind != Segment) return description + "; not read at startup";
  if (!file.isNeeded) return description + "; no longer needed";
  if (file.tornAt) {
    description +=
        std::format("; a torn tail at offset {}, which is ignored at startup", *file.tornAt);
  }
  if (file.repairedAt) {
    description +=
        std::format("; the next start repairs the last record, at offset {}", *file.repairedAt);
  }
  return description;
}

// A clean stop leaves a log without entries. Scripts expect numbers, so it has an empty range.
std::pair<Index, Index> entriesOf(const SurveyedFile& file, const node::Inspection& found) {
  const bool isEmptyLog = file.isNeeded && file.hasCheckpoint && file.last == Index{0};
  if (!isEmptyLog || !found.log || found.log->snapshotIndex == Index{0})
    return {file.first, file.last};
  return {found.log->snapshotIndex + 1, found.log->snapshotIndex};
}

void listFiles(InspectionReport& out, const node::Inspection& found) {
  const std::vector<SurveyedFile>& files = found.survey.files;
  constexpr std::array kinds = {"member", "segment", "snapshot", "unfinished", "other", "reserve"};
  static_assert(std::size(kinds) == enumeratorCount<SurveyedFile::Kind>);
  std::size_t width = 0;
  for (const SurveyedFile& file : files) width = std::max(width, file.name.size());
  out.lines += std::format("\n{:{}}  {:>10}  contents\n", "file", width, "size");
  for (const SurveyedFile& file : files) {
    const bool hasSize = file.kind != SurveyedFile::Kind::Other;
    const auto [first, last] = entriesOf(file, found);
    out.json["files"].push_back({{"name", file.name},
                                 {"kind", kinds.at(std::to_underlying(file.kind))},
                                 {"bytes", hasSize ? Json(file.bytes) : Json()},
                                 {"needed", file.isNeeded},
                                 {"checkpoint", file.hasCheckpoint},
                                 {"firstEntry", entryOrNull(first)},
                                 {"lastEntry", entryOrNull(last)},
                                 {"tornAt", numberOrNull(file.tornAt)},
                                 {"repairedAt", numberOrNull(file.repairedAt)}});
    std::string name = file.name;
    std::ranges::replace(name, '\n', '?');
    out.lines += std::format("{:{}}  {:>10}  {}\n", name, width,
                             hasSize ? formatBytes(file.bytes) : "", contentsOfFile(file));
  }
}

void describeMember(InspectionReport& out, const node::Inspection& found) {
  for (const char* key : {"member", "address", "cluster", "members", "term", "lastEntry",
                          "lastEntryTerm", "snapshot", "version", "divergedAt"}) {
    out.json[key] = nullptr;
  }
  out.json["knownVersion"] = redis::Store::machineVersion;
  if (found.member) {
    const node::Roster& roster = found.member->roster;
    out.lines += rosterLines(roster);
    out.json["member"] = roster.self.id.value;
    out.json["address"] = roster.self.address;
    out.json["cluster"] = clusterIdText(roster.cluster);
    out.json["version"] = roster.version.value;
    out.json["divergedAt"] = entryOrNull(roster.divergedAt);
    out.json["members"] = Json::array();
    for (const node::MemberRecord& each : roster.members) {
      if (each.state == node::MemberRecord::State::Removed) continue;
      out.json["members"].push_back({{"id", each.id.value}, {"address", each.address}});
    }
  }
  if (!found.log) return;
  out.lines += logLines(*found.log);
  out.json["term"] = found.log->term.value;
  out.json["lastEntry"] = found.log->lastIndex.value;
  out.json["lastEntryTerm"] = found.log->lastTerm.value;
  out.json["snapshot"] = entryOrNull(found.log->snapshotIndex);
}

void concludeNewer(InspectionReport& out, std::string_view refusal) {
  out.conclude("newer", exitFailure,
               std::format("Newer: a later release has written this, so {}. This is {}, which "
                           "supports versions up to {}. Use the later release.",
                           refusal, programVersion(), redis::Store::machineVersion));
}

void addVerdict(InspectionReport& out, const node::Inspection& found, const wal::Folder& folder) {
  const FolderVerdict verdict = found.verdict();
  if (verdict == FolderVerdict::NeedsUpgrade) {
    concludeNewer(out, "a member cannot start from this directory");
  } else if (verdict == FolderVerdict::Damaged || !found.member) {
    out.conclude("damaged", exitFailure, adviceOnDamage + hintAtRewind(folder.pathOf("")));
  } else if (verdict == FolderVerdict::Whole) {
    out.conclude("whole", exitSuccess, "Whole: a member can start from this directory.");
  } else {
    const char* word = verdict == FolderVerdict::Removed ? "removed" : "unfinished";
    out.conclude(
        verdict == FolderVerdict::Stale ? "stale" : word, exitFailure,
        "A member cannot start from " + node::whyNoStart(folder, *found.member, flagNames()));
  }
}

// The versions of another program say nothing about the server's releases. So this inspects its
// folder again, without a limit. Returns whether it is such a one.
bool reviseIfForeign(node::Inspection& found, wal::Folder& folder, bool isInUse) {
  if (found.verdict() != FolderVerdict::NeedsUpgrade) return false;
  ProgramProbe probe;
  wal::Result<node::Inspection> again = node::inspect(folder, probe);
  if (again && isInUse) again = node::confirmDamage(folder, probe, std::move(*again));
  if (!again) return false;
  if (again->log.value_or(node::LogSummary()).snapshotIndex == Index{0})
    std::ignore = node::readSurvivor(folder, probe);  // only the commands can tell
  const bool isForeign = probe.isForeign() || again->hasBareHeader;
  if (isForeign) found = std::move(*again);
  return isForeign;
}

InspectionReport inspectFolder(const std::string& path) {
  const auto folder = runtime::PosixFolder::openUnlocked(path);
  if (!folder) return unreadable(folder.error().message);
  const bool wasInUse = (*folder)->isLockedByAnother();
  CheckedStore store(!wasInUse);  // a running member needs the machine's memory itself
  wal::Result<node::Inspection> found = node::inspect(**folder, store);
  const bool isInUse = wasInUse || (*folder)->isLockedByAnother();
  if (found && isInUse) found = node::confirmDamage(**folder, store, std::move(*found));
  if (!found) return unreadable(found.error().message);
  const bool isForeign =
      reviseIfForeign(*found, **folder, isInUse) || store.isForeign() || found->hasBareHeader;
  for (const wal::Damage& each : found->survey.damage) {
    if (each.code != wal::Error::Code::PermissionDenied) continue;
    return unreadable(each.sentence + " Run this as the member's user.");
  }
  if (found->verdict() == FolderVerdict::Empty) {
    return unreadable(path + " is not a data directory: it has no member file, log or snapshot.");
  }
  InspectionReport out = {{{"path", path}, {"kind", "folder"}, {"inUse", isInUse}},
                          std::format("Directory:   {}\n", path)};
  describeMember(out, *found);
  listFiles(out, *found);
  listDamage(out, found->survey.damage);
  if (isInUse) out.addNote("The directory is in use, so its files may have changed since.");
  if ((*folder)->isReadOnly())
    out.addNote("The directory is read-only here. A member needs write access.");
  if (isForeign) {
    out.addNote("Its data belongs to another program, so raftlab-server cannot start from it.");
  } else if (const auto cpus = CpuHistory::read(**folder); cpus && cpus->hasMoved()) {
    out.addNote("Its log may be of another CPU architecture, so a start here checks its scripts.");
  }
  const std::optional<node::RosterFile>& member = found->member;
  const std::string warning = member ? warningOfWrongMember(member->roster) : "";
  if (!warning.empty()) out.addNote(warning);
  addVerdict(out, *found, **folder);
  return out;
}

// For a backup of a later version or another program, only the checksums are verified.
std::vector<wal::Error> damageOfBackup(const wal::BackupFile& backup, const std::string& path,
                                       bool& isForeign) {
  CheckedStore store;
  ProgramProbe probe;
  const wal::Result<bool> isLoaded = node::loadBlocks(*backup.blocks, [&](SnapshotSource& source) {
    source.version = backup.header.version;
    return source.version > store.knownVersion() ? probe.load(source) : store.load(source);
  });
  isForeign = store.isForeign() || probe.isForeign();
  if (isLoaded && *isLoaded) return {};
  if (isLoaded) return {path + " has data that this program cannot read."};
  std::vector<wal::Error> all = wal::damagedBlocks(*backup.blocks);
  return all.empty() ? std::vector{isLoaded.error()} : all;
}

InspectionReport inspectBackup(const std::string& path) {
  const auto place = runtime::BackupPath::of(path);
  if (!place) return unreadable(place.error().message);
  const wal::Result<bool> isBackup = wal::isBackup(*place->folder, place->name);
  if (!isBackup) return unreadable(isBackup.error().message);
  if (!*isBackup) return unreadable(path + " is neither a backup nor a data directory.");
  InspectionReport out = {
      {{"path", path}, {"kind", "backup"}, {"knownVersion", redis::Store::machineVersion}},
      std::format("Backup:      {}\n", path)};
  const wal::Result<wal::BackupFile> backup = wal::openBackup(*place->folder, place->name);
  if (backup) {
    const wal::BackupHeader& header = backup->header;
    out.json["cluster"] = clusterIdText(header.cluster);
    out.json["taken"] = timeOfBackup(header);
    out.json["keys"] = header.keys;
    out.json["bytes"] = header.fileBytes();
    out.json["version"] = header.version;
    out.lines +=
        std::format("Contents:    {}\nSize:        {}\nVersion:     {}\n", backupSummary(header),
                    formatBytes(header.fileBytes()), header.version);
  }
  std::vector<wal::Damage> all;
  bool isForeign = false;
  for (const wal::Error& each :
       backup ? damageOfBackup(*backup, path, isForeign) : std::vector{backup.error()}) {
    all.push_back(wal::Damage::of(*place->folder, each));
    all.back().file = place->name;
  }
  listDamage(out, all);
  const bool isNewer = backup ? all.empty() && backup->header.version > redis::Store::machineVersion
                              : backup.error().code == wal::Error::Code::TooNew;
  if (isForeign && all.empty()) {
    out.conclude("whole", exitSuccess,
                 "Whole, but it belongs to another program, so raftlab-server cannot restore it.");
  } else if (isNewer) {
    concludeNewer(out, "this file cannot be restored");
  } else if (all.empty()) {
    out.conclude("whole", exitSuccess, "Whole: `raftlab restore` accepts this file.");
  } else {
    out.conclude("damaged", exitFailure,
                 "Damaged: this file cannot be restored. Use another copy.");
  }
  return out;
}

InspectionReport inspectPath(const std::string& path) {
  std::error_code error;
  const std::filesystem::file_status status = std::filesystem::status(path, error);
  if (is_regular_file(status)) return inspectBackup(path);
  if (status.type() != std::filesystem::file_type::not_found) return inspectFolder(path);
  return unreadable(text::quoted(path) + " does not exist. Name a member's --data, or a backup.");
}

struct InspectFlags {
  bool json = false;
  std::vector<std::string> paths = {};
};

int runInspect(const InspectFlags& flags) {
  if (flags.paths.size() != 1)
    return reportBadInput("`inspect` takes one data directory or backup file");
  const InspectionReport found =
      runtime::callWithFullStack([&] { return inspectPath(flags.paths[0]); });
  if (!flags.json && found.code == exitBadInput) return reportBadInput(found.lines);
  const std::string output = flags.json ? toAsciiJson(found.json) + "\n" : found.lines;
  return writeOutput(output) ? found.code : exitBadInput;
}

}  // namespace

Subcommand inspectSubcommand() {
  const auto flags = std::make_shared<InspectFlags>();
  return {.name = "inspect",
          .summary = "Verify a data directory or a backup (read-only)",
          .footer = inspectFooter,
          .flags = {switchFlag("json", flags->json, "Print the result as one JSON object")},
          .run = [flags] { return runInspect(*flags); },
          .operands = &flags->paths};
}

}  // namespace raft::serve
