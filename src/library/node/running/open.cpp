// The start of a member. It reads all of its folder before it changes anything.
//
// A new folder gets its member file, then its log, and then the member file again with the number
// of its start. So a missing log is either a first start that crashed, or a loss.
#include <format>
#include <utility>

#include "node/directory/obsolete_files.h"
#include "node/limits.h"
#include "node/members/stored.h"
#include "node/running/running_node.h"
#include "node/state/first_state.h"
#include "node/state/resume.h"
#include "node/state/store_files.h"
#include "node/words.h"
#include "raft/random.h"
#include "wal/format.h"

namespace raft::node {

namespace {

std::unexpected<Error> cannotRead(const wal::Error& error, const OptionNames& names) {
  const Reason why = withRemedy(
      {.message = error.message + " Nothing was changed.", .code = codeOf(error)}, names);
  return notDone(why.code, why.text);
}

Result<> checkSettings(const Settings& settings) {
  std::set<std::string> addresses = contactsOf(settings);
  addresses.insert(settings.address);
  if (!std::ranges::all_of(addresses, isPrintableAddress)) {
    return notDone(
        Error::Code::BadAddress,
        std::format("An address is HOST:PORT, without spaces, and has at most {} characters.",
                    maxAddressBytes));
  }
  if (settings.electionTimeout < minElectionTimeout ||
      settings.electionTimeout > maxElectionTimeout) {
    return notDone(Error::Code::BadOption, "The election timeout must be from 1 ms to 1 hour.");
  }
  if (settings.snapshotAfterBytes > maxSnapshotAfterBytes) {
    return notDone(Error::Code::BadOption, "snapshotAfterBytes must be at most 2^40.");
  }
  if (settings.metadata.size() > maxMetadataBytes) {
    return notDone(Error::Code::BadOption,
                   std::format("The option `metadata` has at most {} bytes.", maxMetadataBytes));
  }
  if (settings.maxVersion == MachineVersion{0}) {
    return notDone(Error::Code::BadOption,
                   std::format("{} must be 1 or more.", settings.names.maxVersion));
  }
  return {};
}

Result<Roster> readRoster(const Settings& settings, std::uint64_t seed, wal::Folder& folder) {
  const auto file = readRosterFile(folder);
  if (!file)
    return cannotRead(withHintAtRecovery(file.error(), folder, settings.names), settings.names);
  const std::uint64_t identity = Random::stream(seed, 0, 0).next() | 1;
  const std::optional<RosterFile>& stored = *file;
  if (!stored) {
    const auto first = initialRoster(settings, identity);
    return first ? Result<Roster>(*first) : notDone(Error::Code::BadOption, first.error());
  }
  if (std::string why = whyNoStart(folder, *stored, settings.names); !why.empty()) {
    if (stored->marker == Marker::Stale) return notDone(Error::Code::Stale, why);
    if (stored->marker != Marker::None) return notDone(Error::Code::Unfinished, why);
    return notDone(hasYieldedId(stored->roster) ? Error::Code::Replaced : Error::Code::Removed,
                   why);
  }
  return stored->roster;
}

// Returns whether an admitted member has changed its address.
bool takeAddress(Roster& roster, const std::string& address) {
  const bool isNew = std::exchange(roster.self.address, address) != address;
  MemberRecord* listed = machine::find(roster.members, roster.self.id);
  if (listed != nullptr) *listed = roster.self;
  return isNew && listed != nullptr;
}

Result<Recovered> recover(const Settings& settings, std::uint64_t seed, wal::Folder& folder,
                          machine::Machine& machine, std::uint64_t windowBytes) {
  Result<Roster> roster = readRoster(settings, seed, folder);
  if (!roster) return std::unexpected(roster.error());
  const bool hasNewAddress = takeAddress(*roster, settings.address);
  if (const wal::Result<> known = checkVersion(folder, *roster, machine.knownVersion()); !known) {
    return cannotRead(known.error(), settings.names);
  }
  auto logFolder = std::make_unique<wal::ReservedFolder>(
      folder, wal::ReservedFolder::Use::Log, settings.reserveBytes / reserveStepDivisor);
  wal::Result<wal::Log> log =
      readLog(*logFolder, *roster, settings.segmentBytes, wal::ShortSegments::Refuse,
              wal::OnDamage::Refuse, windowBytes);
  if (!log) return cannotRead(withHintAtSalvage(log.error(), settings.names), settings.names);
  wal::Result<Directory> directory = Directory::list(folder);
  if (!directory) return cannotRead(directory.error(), settings.names);
  wal::Result<Predecessors> predecessors = readPredecessors(*directory, roster->cluster);
  if (!predecessors) return cannotRead(predecessors.error(), settings.names);
  return Recovered{std::move(logFolder),
                   std::move(*roster),
                   std::move(*log),
                   machine::ReplicatedState(machine),
                   {},
                   hasNewAddress,
                   std::move(*directory),
                   std::move(*predecessors)};
}

Result<> resumeStore(const Settings& settings, Host& host, Recovered& it) {
  const Persistent& stored = it.log.state();
  const bool isLoneFounder = it.roster.founders == 1 && stored.currentTerm == Term{0};
  const auto resumed = resume(it.directory, it.roster, stored.log, it.log.index(), it.state,
                              {settings.names, isLoneFounder, host.diskUsage()});
  if (!resumed) {
    const Error error{.message = resumed.error().message, .code = codeOf(resumed.error())};
    return notDone(error.code, withRemedy(error, settings.names).text);
  }
  it.resumed = *resumed;
  return {};
}

// Files that an operator has just copied here may be in the page cache alone. Log::reopen() sees to
// the log. Only its snapshot is worth a refusal: the member can serve without the rest.
wal::Result<> syncKeptFiles(wal::Folder& folder, Index snapshot) {
  const wal::Result<Directory> directory = Directory::list(folder);  // with the newly retired
  if (!directory) return std::unexpected(directory.error());
  for (const FileRules& rules : fileTable()) {
    if (rules.sync != FileRules::Sync::AtStart) continue;
    for (const std::string& name : directory->namesOf(rules.kind)) {
      const std::optional<std::uint64_t> index = wal::numberInName(wal::snapshotPrefix, name);
      if (index > snapshot.value) continue;  // the start removes it
      const auto file = folder.openToRead(name);
      wal::Result<> synced = file ? (*file)->sync() : std::unexpected(file.error());
      if (!synced && index == snapshot.value) return synced;
    }
  }
  return {};
}

// With a mere count, a restored folder would repeat a session, and take its replies for its own.
// The clock prevents that, or chance if the clock has gone back.
std::uint64_t nextSession(const Recovered& it, Duration wallTime, std::uint64_t seed) {
  const std::uint64_t now = std::max(wallTime, Duration()) / std::chrono::milliseconds(1);
  const std::uint64_t last =
      std::max(it.roster.starts, it.state.lastBatchOf(it.roster.self.id).incarnation);
  const bool hasGoneBack = last > now + 1000;
  return std::max(last, now) + 1 + (hasGoneBack ? hashWith(seed, last) % maxSessionStep : 0);
}

// What was read may have come from the page cache, so it is written again before the member relies
// on it. Until then, the disk may still name an older snapshot.
wal::Result<> persistStart(Recovered& recovered, std::uint64_t session, bool keepsHistory) {
  wal::Folder& folder = *recovered.logFolder;
  Roster& roster = recovered.roster;
  // Their room may be all that the disk has.
  wal::Result<> result = removeObsolete(
      folder, {.firstRetired = keepsHistory ? 0 : UINT64_MAX, .keepsUnfinished = false});
  const Index snapshot = recovered.log.state().snapshot.lastIncludedIndex;
  if (keepsHistory) recovered.log.enableRetiring();
  if (result && roster.starts == 0) result = writeRosterFile(folder, {roster});
  if (result && recovered.hasNewAddress) result = recovered.directory.setMarker(FileKind::Moved);
  if (result) result = recovered.log.reopen();
  if (result) result = syncKeptFiles(folder, snapshot);
  roster.starts = session;
  if (result) result = writeRosterFile(folder, {roster});
  // Earlier snapshots are not worth a refusal, so the running member removes them.
  return result ? removeObsolete(folder, {.lastSnapshot = snapshot}) : result;
}

// On a full disk, the history gives way as far as needed.
wal::Result<> persistStart(Recovered& recovered, Host& host, std::uint64_t session) {
  const bool keepsHistory = host.serviceSettings.history != Duration();
  const std::uint64_t identity = recovered.roster.self.identity;
  const Index snapshot = recovered.log.state().snapshot.lastIncludedIndex;
  if (!keepsHistory && hasHistory(recovered.directory, identity, snapshot))
    host.serviceSettings.onHistoryLost({HistoryLoss::Cause::SwitchedOff, snapshot});
  for (Index reported = 0;;) {
    wal::Result<> result = persistStart(recovered, session, keepsHistory);
    if (result || result.error().code != wal::Error::Code::DiskFull) return result;
    const std::optional<Index> kept = removeOldestHistory(*recovered.logFolder, identity);
    if (!kept) return result;
    if (keepsHistory && std::exchange(reported, *kept) != *kept)
      host.serviceSettings.onHistoryLost({HistoryLoss::Cause::NoRoom, *kept});
    if (*kept >= snapshot) return persistStart(recovered, session, false);
  }
}

// Requires that the member file is durable.
wal::Result<> beginStore(const Settings& settings, Recovered& it) {
  if (!it.state.machine().keepsState()) return {};
  if (wal::Result<> ready = prepareForFailedSync(it.directory); !ready) return ready;
  if (it.resumed.isFirstState) {
    const auto saved = saveFirstState(it.directory, settings, it.roster, it.log, it.state);
    if (!saved) return std::unexpected(saved.error());
    it.resumed = *saved;
  }
  if (it.resumed.applied.index != Index{0}) it.state.commit(it.resumed.applied);  // after a load
  return {};
}

}  // namespace

Result<std::unique_ptr<Node>> Node::open(const Settings& settings, std::uint64_t seed, Host& host,
                                         wal::Folder& folder, machine::Machine& machine) {
  if (Result<> valid = checkSettings(settings); !valid) return std::unexpected(valid.error());
  const std::uint64_t windowBytes =
      host.serviceSettings.keepsWholeLog ? UINT64_MAX : host.budgets().unappliedBytes;
  Result<Recovered> recovered = recover(settings, seed, folder, machine, windowBytes);
  if (!recovered) return std::unexpected(recovered.error());
  if (const Result<> resumed = resumeStore(settings, host, *recovered); !resumed)
    return std::unexpected(resumed.error());
  Lease::recordPromises(settings, recovered->roster);
  wal::Result<> begun =
      persistStart(*recovered, host, nextSession(*recovered, host.wallTime(), seed));
  if (begun) recordIfThrows(folder, machine, [&] { begun = beginStore(settings, *recovered); });
  if (!begun) return notDone(codeOf(begun.error()), begun.error().message);
  return std::make_unique<RunningNode>(settings, seed, host, folder, std::move(*recovered));
}

}  // namespace raft::node
