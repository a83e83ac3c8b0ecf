// The start of a member. It reads all of its folder before it changes anything.
//
// A new folder gets its member file, then its log, and then the member file again with the number
// of its start. So a missing log is either a first start that crashed, or a loss.
#include <utility>

#include "node/limits.h"
#include "node/members/stored.h"
#include "node/running/running_node.h"
#include "node/state/first_state.h"
#include "node/state/resume.h"
#include "node/state/store_guard.h"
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
    return notDone(Error::Code::BadAddress,
                   words("An address is HOST:PORT, without spaces, and has at most ",
                         maxAddressBytes, " characters."));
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
                   words("The option `metadata` has at most ", maxMetadataBytes, " bytes."));
  }
  if (settings.maxVersion == MachineVersion{0}) {
    return notDone(Error::Code::BadOption, words(settings.names.maxVersion, " must be 1 or more."));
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
  Recovered recovered{std::move(logFolder),
                      std::move(*roster),
                      std::move(*log),
                      machine::ReplicatedState(machine),
                      {},
                      hasNewAddress};
  const wal::Result<bool> brings =
      bringsFirstState(folder, settings, recovered.log.state(), recovered.state, recovered.roster);
  if (!brings) return notDone(codeOf(brings.error()), brings.error().message);
  recovered.bringsFirstState = *brings;
  if (*brings) return recovered;
  const auto resumed = resume(folder, recovered.roster, recovered.log.state().log,
                              recovered.log.index(), recovered.state);
  if (!resumed) {
    const Error error{.message = resumed.error().message, .code = codeOf(resumed.error())};
    return notDone(error.code, withRemedy(error, settings.names).text);
  }
  recovered.resumed = *resumed;
  return recovered;
}

// Files that an operator has just copied here may be in the page cache alone. Log::reopen() sees to
// the log. Only its snapshot is worth a refusal: the member can serve without the rest.
wal::Result<> syncKeptFiles(wal::Folder& folder, Index snapshot) {
  const auto names = folder.list();
  if (!names) return std::unexpected(names.error());
  for (const std::string& name : *names) {
    const auto index = wal::numberInName(wal::snapshotPrefix, name);
    if (!index && !wal::numberInName(wal::retiredPrefix, name) && !isStoreCopy(name) &&
        name != predecessorsFileName && name != wal::addressesFileName)
      continue;
    const auto file = folder.openToRead(name);
    wal::Result<> synced = file ? (*file)->sync() : std::unexpected(file.error());
    if (!synced && index == snapshot.value) return synced;
  }
  return {};
}

// What was read may have come from the page cache, so it is written again before the member relies
// on it. Until then, the disk may still name an older snapshot.
wal::Result<> persistStart(Recovered& recovered, Duration wallTime, bool keepsHistory) {
  wal::Folder& folder = *recovered.logFolder;
  Roster& roster = recovered.roster;
  wal::Result<> result = wal::removeUnfinishedSnapshots(folder);
  const Index snapshot = recovered.log.state().snapshot.lastIncludedIndex;
  if (keepsHistory) recovered.log.enableRetiring();
  if (result && !keepsHistory)
    result = wal::removeNumbersBelow(folder, wal::retiredPrefix, UINT64_MAX);
  if (result && roster.starts == 0) result = writeRosterFile(folder, {roster});
  if (result && recovered.hasNewAddress) result = Identity::markAsMoved(folder);
  if (result) result = recovered.log.reopen();
  if (result) result = syncKeptFiles(folder, snapshot);
  // With a mere count, a restored folder would repeat a session, and take its replies for its own.
  const auto milliseconds = std::max(wallTime, Duration()) / std::chrono::milliseconds(1);
  roster.starts = std::max<std::uint64_t>(roster.starts, milliseconds) + 1;
  if (result) result = writeRosterFile(folder, {roster});
  if (!result) return result;
  return (keepsHistory ? wal::removeSnapshotsAfter : wal::keepOnlySnapshot)(folder, snapshot);
}

// Spares each snapshot that the log on the disk may name.
wal::Result<> removeHistory(wal::Folder& folder, std::uint64_t identity) {
  wal::Result<> removed = wal::removeNumbersBelow(folder, wal::retiredPrefix, UINT64_MAX);
  if (removed) removed = folder.sync();
  const auto logs = wal::listGenerations(folder, identity);
  if (!removed || !logs || logs->empty()) return removed;
  return wal::removeSnapshotsBefore(folder, logs->front().base.index);
}

// On a full disk, the history gives way.
wal::Result<> persistStart(Recovered& recovered, Host& host) {
  const bool keepsHistory = host.serviceSettings.history != Duration();
  wal::Result<> result = persistStart(recovered, host.wallTime(), keepsHistory);
  if (result || result.error().code != wal::Error::Code::DiskFull) return result;
  if (!removeHistory(*recovered.logFolder, recovered.roster.self.identity)) return result;
  return persistStart(recovered, host.wallTime(), false);
}

}  // namespace

Result<std::unique_ptr<Node>> Node::open(const Settings& settings, std::uint64_t seed, Host& host,
                                         wal::Folder& folder, machine::Machine& machine) {
  if (Result<> valid = checkSettings(settings); !valid) return std::unexpected(valid.error());
  const std::uint64_t windowBytes =
      host.serviceSettings.keepsWholeLog ? UINT64_MAX : host.budgets().unappliedBytes;
  Result<Recovered> recovered = recover(settings, seed, folder, machine, windowBytes);
  if (!recovered) return std::unexpected(recovered.error());
  Lease::recordPromises(settings, recovered->roster);
  if (const wal::Result<> begun = persistStart(*recovered, host); !begun) {
    return notDone(codeOf(begun.error()), begun.error().message);
  }
  if (!recovered->log.state().snapshot.exists()) {
    const wal::Result<> adopted = adoptStore(folder, recovered->state, recovered->bringsFirstState);
    if (!adopted) return notDone(codeOf(adopted.error()), adopted.error().message);
  }
  if (machine.keepsState()) {
    for (const std::string& path : storeCopiesIn(folder)) host.report(event::StoreCopied{path});
  }
  if (recovered->bringsFirstState) {
    const wal::Result<Resumed> saved =
        saveFirstState(folder, settings, recovered->roster, recovered->log, recovered->state);
    if (!saved) return notDone(codeOf(saved.error()), saved.error().message);
    recovered->resumed = *saved;
  }
  if (const Mark& applied = recovered->resumed.applied; applied.index != Index{0})
    recovered->state.commit(applied);  // the machine may have loaded the snapshot
  return std::make_unique<RunningNode>(settings, seed, host, folder, std::move(*recovered));
}

}  // namespace raft::node
