#include "node/simulator/excuses.h"

#include <algorithm>

#include "node/directory/file_kinds.h"
#include "node/offline/inspection.h"
#include "wal/format.h"

namespace raft::node::simulator {

namespace {

// A start needs no hint and no history, and only tries to sync them.
bool isAboutSpareFile(const SimulatedMember& member, const std::string& failure) {
  using enum FileKind;
  const auto isNamed = [&](FileKind kind) { return failure.contains("/" + fileName(kind)); };
  const Index needed = member.status().snapshotIndex;
  return std::ranges::any_of(std::array{Addresses, Retired, Snapshot}, isNamed) &&
         !failure.contains(wal::numberedName(wal::snapshotPrefix, needed.value));
}

}  // namespace

bool quotesAnyOf(const std::string& message, const std::set<std::string>& causes) {
  return std::ranges::any_of(causes, [&](const auto& cause) { return message.contains(cause); });
}

bool looksDamaged(const SimulatedMember& member) {
  wal::MemoryFolder copy;
  for (const auto& [name, bytes] : member.folder.files()) copy.put(name, bytes);
  const wal::Result<Inspection> found = inspect(copy, *member.blankMachine(member.knownVersion));
  return !found || found->verdict() == Inspection::Verdict::Damaged;
}

bool Excuses::hasCauseToStop(const SimulatedMember& member, const Status& last) const {
  // A running member outlives a failed write, and a full disk.
  if (last.problemCode == Error::Code::FolderUnusable || last.problemCode == Error::Code::DiskFull)
    return quotesAnyOf(last.problem, member.folder.failedReads());
  // The member itself checks the version, since the operator may have changed `knownVersion`.
  return last.problemCode != Error::Code::NeedsUpgrade &&
         explains(member, Error{.message = last.problem, .code = last.problemCode});
}

void Excuses::stepped(const SimulatedMember& member, const Effects&, const Server& server) {
  if (!member.isChecked) return;
  noteFlaw(member);
  voters_[server.id] = server.configuration.voters;
}

void Excuses::reported(const SimulatedMember& member, const Event& event) {
  if (!member.isChecked) return;
  noteFlaw(member);
  const auto* diverged = std::get_if<event::StateDiverged>(&event);
  const auto* alarm = std::get_if<event::AlarmRaised>(&event);
  if ((diverged && !explains(member.lastId(), *diverged)) || (alarm && !explains(member, *alarm)))
    timeline_.fail(member.name() + " reports without cause: " + sentenceOf(event));
}

void Excuses::beforeStart(SimulatedMember& member) {
  if (!member.isChecked) return;
  member.hasCauseToStop = [this, &member](const Status& last) {
    return hasCauseToStop(member, last);
  };
  member.mayRot = false;
  member.folder.forgetFailures();
  if (member.folder.flippedFiles().empty()) {
    std::erase_if(damaged_,
                  [&](const auto& it) { return it.starts_with(member.folder.pathOf("")); });
  }
  // A power cut may have brought a removed one back.
  for (const std::string& name : member.folder.flippedFiles())
    damaged_.insert(member.folder.pathOf(name));
  if (member.folder.flippedFiles().empty() && timeline_.oneIn(4) && looksDamaged(member))
    timeline_.fail("an inspection finds damage in the undamaged folder of " + member.name());
}

void Excuses::afterStart(const SimulatedMember& member, const Result<>& started) {
  if (!member.isChecked) return;
  for (const std::string& failure : member.folder.failedReads()) {
    if (isAboutSpareFile(member, failure)) continue;
    ++timeline_.counters["starts that cannot read"];
    if (started) timeline_.fail(member.name() + " starts, and ignores an error: " + failure);
  }
  if (started || started.error().code == Error::Code::Stopped) return;  // the latter is a crash
  if (!explains(member, started.error()))
    timeline_.fail(member.name() + " refuses an undamaged folder: " + started.error().message);
  if (started.error().code != Error::Code::Damaged) return;
  ++timeline_.counters["damaged folders refused"];
  if (!looksDamaged(member)) timeline_.fail("an inspection misses the damage of " + member.name());
}

void Excuses::noteFlaw(const SimulatedMember& member) {
  if (member.contents.flaw != 0 && member.lastId() != ServerId{0}) flawed_.insert(member.lastId());
}

bool Excuses::explains(const SimulatedMember& member, const Error& error) const {
  const wal::MemoryFolder& folder = member.folder;
  const auto isNamed = [&](const auto& file) {
    return error.message.contains(folder.pathOf(file));
  };
  switch (error.code) {
    case Error::Code::NeedsUpgrade: return member.knownVersion < checks_.highestRaise();
    case Error::Code::Removed: return removals_.contains(member.lastId());
    case Error::Code::Damaged: return std::ranges::any_of(folder.flippedFiles(), isNamed);
    case Error::Code::DiskFull:
    case Error::Code::FolderUnusable:
      return quotesAnyOf(error.message, folder.failedWrites()) ||
             quotesAnyOf(error.message, folder.failedReads());
    default: return false;
  }
}

// A flawed majority outvotes a member that is right, and that verdict outlasts the majority.
bool Excuses::explains(ServerId reporter, const event::StateDiverged& report) {
  using enum event::StateDiverged::Verdict;
  const ServerSet blamed = report.verdict == SelfWrong ? ServerSet{reporter} : report.members;
  const ServerSet voters = report.verdict == SelfWrong ? report.members : voters_[reporter];
  if (report.verdict != NoMajority && 2 * (voters & flawed_).size() > voters.size())
    outvoted_ = outvoted_ | blamed;
  return flawed_.contains(reporter) || (blamed - flawed_ - outvoted_).empty();
}

bool Excuses::explains(const SimulatedMember& member, const event::AlarmRaised& alarm) const {
  return alarm.code != Error::Code::FilesLost || quotesAnyOf(alarm.cause, damaged_) ||
         quotesAnyOf(alarm.cause, member.folder.failedReads());
}

}  // namespace raft::node::simulator
