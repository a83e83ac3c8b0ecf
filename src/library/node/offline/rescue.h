// Creates a single-member cluster from the folder of a surviving member, or from a backup.
//
// The cluster gets a random id, so no member of another cluster ever talks to it. Its whole state
// is in one snapshot, which each member that joins fetches.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "machine/replicated.h"
#include "node/members/stored.h"
#include "wal/snapshot_file.h"

namespace raft::node {

struct Survivor {
  Roster roster;
  std::unique_ptr<wal::Folder> logFolder;  // may be null
  wal::Log log;
  machine::ReplicatedState state;                   // after `last`, committed or not
  Index last = log.state().log.lastIndex();         // the entries after it are given up
  std::optional<wal::Error> damage = {};            // why the log may lack entries
  bool needsNoCopy = state.machine().keepsState();  // the new snapshot is a bare header
  bool needsCommit = false;                         // the machine has changes that its store lacks
  std::uint64_t copyBytes = 0;  // about the size of a copy of the store after that commit
};

// Changes nothing in the folder, but for the record of a load. Refuses damage, a member without
// entries, and entries that only a later program can apply. It needs no member file.
// `machine` must be new, and outlive the result. Unless `stopBefore` is 0, it applies only the
// entries before that one, and accepts a log that lacks the others. A snapshot or a store needs
// no log for the entries that it includes.
wal::Result<Survivor> readSurvivor(wal::Folder& folder, machine::Machine& machine,
                                   const OptionNames& names = {}, Index stopBefore = 0);
// The advice for an entry that is damaged, or whose command throws.
std::string howToStopBefore(Index entry, const OptionNames& names);

// Makes the survivor the only member of a new cluster, and returns its id. It sets the files of a
// damaged log aside. A failure is rolled back, unless the store or the log has changed already:
// isUnchanged() of rollback.h tells. Then, and after a crash, the folder is the old one, or the new
// one, or one with which no member starts until another call has completed it. `seed` must differ
// at each call.
wal::Result<std::uint64_t> recoverAlone(wal::Folder& folder, Survivor survivor, std::uint64_t seed);

struct Restore {
  wal::BlockReader& backup;    // what a Machine has saved
  std::string backupPath;      // for messages
  std::string address;         // the new member's address
  std::uint64_t seed;          // must differ at each call
  MachineVersion version = 1;  // in force when the backup was taken
  OptionNames names = {};
  std::optional<Duration> time = {};  // the present, since 1970, for Machine::onTimeSet()
  // The identity is a secret. The cluster's id is none, and tells of `seed`.
  std::uint64_t identitySeed = seed;
  std::uint32_t backupHash = 0;  // for backupHashOf()
  std::uint64_t retires = 0;     // the id of a cluster (members/succession.h), or 0
};

// Makes a new machine, once the folder is known to be empty: that may create its files there.
using GetMachine = std::function<machine::Machine&()>;

// Founds a cluster of one in an empty folder, and returns its id. A failure is rolled back, unless
// a store has loaded the backup, or the last step has failed. Then, and after a crash, the folder
// has no member yet, or is whole, or no member starts with it until another call has completed it.
wal::Result<std::uint64_t> restoreAlone(wal::Folder& folder, const GetMachine& getMachine,
                                        const Restore& restore);

}  // namespace raft::node
