// The member file holds the Roster (raft/wire.h). A Marker may follow it. A release that does not
// know the marker cannot parse such a file, so it does not start either.
#include "node/members/stored.h"

#include <algorithm>
#include <array>
#include <format>
#include <utility>

#include "node/words.h"
#include "raft/fields.h"
#include "raft/wire.h"
#include "wal/member_file.h"
#include "wal/segment.h"

namespace raft::node {

namespace {

// In the order of Marker.
constexpr auto markers = std::to_array<std::string_view>({"", "RECOVERY", "RESTORE", "STALE"});
static_assert(std::size(markers) == enumeratorCount<Marker>);

std::unexpected<wal::Error> damagedFolder(const wal::Folder& folder, std::string_view what) {
  return std::unexpected(
      wal::Error(wal::Error::Code::Damaged, std::format("{}: {}.", folder.pathOf(""), what)));
}

// The lowest format that holds all.
std::uint8_t formatOf(const Roster& roster) {
  if (roster.promiseMicros != 0) return 3;
  return roster.hasRaise || roster.divergedAt != Index{0} ? 2 : 1;
}

std::optional<Roster> rosterIn(std::string_view bytes, std::uint8_t format) {
  wire::Reader reader{.rest = bytes, .version = format};
  Roster roster;
  reader.take(roster);
  if (reader.problem != nullptr || !reader.rest.empty()) return std::nullopt;
  return roster;
}

}  // namespace

wal::Result<std::optional<RosterFile>> readRosterFile(wal::Folder& folder) {
  const auto file = wal::readMemberFile(folder);
  if (!file) return std::unexpected(file.error());
  const std::optional<std::string>& contents = *file;
  if (!contents) return std::nullopt;
  for (const Marker kind : {Marker::None, Marker::Recovery, Marker::Restore, Marker::Stale}) {
    std::string_view bytes = *contents;
    const std::string_view mark = markers.at(std::to_underlying(kind));
    if (!bytes.ends_with(mark)) continue;
    bytes.remove_suffix(mark.size());
    for (const std::uint8_t format : {1, 2, 3}) {
      if (auto roster = rosterIn(bytes, format)) return RosterFile{std::move(*roster), kind};
    }
  }
  return damagedFolder(folder, "the member file cannot be read");
}

std::optional<std::uint64_t> identityWithoutMemberFile(wal::Folder& folder) {
  const auto names = folder.list();
  if (!names || std::ranges::count(*names, wal::memberFileName) != 0) return std::nullopt;
  for (const std::string& name : *names) {
    if (wal::numberInName(wal::segmentPrefix, name)) return wal::identityOfSegment(folder, name);
  }
  return std::nullopt;
}

wal::Error withHintAtRecovery(const wal::Error& error, wal::Folder& folder,
                              const OptionNames& names) {
  if (!identityWithoutMemberFile(folder)) return error;
  return error.followedBy(std::format(
      "If the other members have no quorum, run {} on this directory, which keeps its data.",
      names.recover));
}

wal::Error withHintAtSalvage(const wal::Error& error, const OptionNames& names) {
  if (!error.isDamage()) return error;
  return error.followedBy(std::format(
      "If the other members have no quorum, {} says which data is intact, and keeps that with {}.",
      names.recover, names.stopBefore));
}

wal::Result<> writeRosterFile(wal::Folder& folder, const RosterFile& file) {
  const std::string_view mark = markers.at(std::to_underlying(file.marker));
  const std::uint8_t format = formatOf(file.roster);
  std::string bytes;
  wire::Writer{bytes, format}.put(file.roster);
  return wal::writeMemberFile(folder, bytes.append(mark), format);
}

std::string whyNoStart(const wal::Folder& folder, const RosterFile& file,
                       const OptionNames& names) {
  const std::string path = folder.pathOf("");
  if (file.marker == Marker::Recovery) {
    return std::format("{}: a recovery was interrupted. Run {} again.", path, names.recover);
  }
  if (file.marker == Marker::Restore) {
    return std::format("{}: a restore was interrupted. Run {} again.", path, names.restore);
  }
  if (file.marker == Marker::Stale) {
    return std::format(
        "{}: this is a stale copy of the data directory of member {}, or its cluster has gone back "
        "to earlier data, or was retired by a recovery. {}",
        path, file.roster.self.id, howToUseCopy(names));
  }
  if (file.roster.self.state != MemberRecord::State::Removed) return {};
  if (hasYieldedId(file.roster)) {
    return std::format(
        "{}: this directory has bootstrapped its cluster a second time, and other members know "
        "another directory as member 1. {}",
        path, howToResolveSecondFounding(names));
  }
  return std::format(
      "{}: member {} was removed from its cluster. To return, let it join with an empty directory.",
      path, file.roster.self.id);
}

wal::Result<> checkVersion(const wal::Folder& folder, const Roster& roster, MachineVersion known) {
  if (roster.version <= known) return {};
  return std::unexpected(
      wal::Error(wal::Error::Code::TooNew, needsVersion(folder.pathOf(""), roster.version, known)));
}

wal::Result<wal::Log> readLog(wal::Folder& folder, const Roster& roster, std::uint64_t segmentBytes,
                              wal::ShortSegments shortSegments, wal::OnDamage onDamage,
                              std::uint64_t windowBytes) {
  wal::Result<wal::Log> log = wal::Log::read(folder, roster.self.identity, roster.starts == 0,
                                             segmentBytes, shortSegments, onDamage, windowBytes);
  if (!log) return log;
  const ServerId id = std::max(roster.self.id, ServerId{1});
  const char* brokenRule = problem(id, ServerSet::firstServers(roster.founders), log->state());
  if (brokenRule == nullptr) return log;
  return damagedFolder(folder, std::format("the log breaks the rule that {}", brokenRule));
}

}  // namespace raft::node
