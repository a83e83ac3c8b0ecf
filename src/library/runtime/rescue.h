// Restores and recoveries (node/offline/rescue.h) in real folders, for Replica<M> and the server.
#pragma once
#include <cstdint>
#include <memory>
#include <string>

#include "machine/machine.h"
#include "node/offline/rescue.h"
#include "node/result.h"
#include "runtime/options.h"
#include "runtime/posix_folder.h"
#include "wal/backup_file.h"

namespace raft::runtime {

struct Restored {
  wal::BackupHeader backup = {};
  std::uint64_t cluster = 0;  // the id of the new one
};

enum class RestoreTarget : std::uint8_t {
  NoMember,    // the folder holds no member, as far as it can be read
  Restored,    // the cluster comes from this backup, or from any if that file is gone
  Unfinished,  // a restore has begun there
  Other,
};
// What the folder `data` is to the backup at `path`. It changes nothing.
RestoreTarget examineTarget(const std::string& path, const std::string& data);

// Founds a cluster of one in the folder of `member`, which is made if it is missing. A NotDone
// leaves no new file or folder. It runs on the caller's thread.
Result<Restored> restoreBackup(const std::string& path, const Options& member,
                               const node::GetMachine& machine, std::uint64_t retiredCluster = 0);

// Locks the folder of a stopped member for a recovery, and creates none.
Result<std::unique_ptr<PosixFolder>> openSurvivor(const std::string& path);
// As node::readSurvivor(). A command that throws is an error, too, which says how to leave it out.
Result<node::Survivor> loadSurvivor(wal::Folder& folder, machine::Machine& machine,
                                    const node::OptionNames& names, Index stopBefore);
// As node::recoverAlone() or recoverAndRetire(). After a NotDone, the folder is as before.
Result<std::uint64_t> recoverSurvivor(wal::Folder& folder, node::Survivor survivor,
                                      const node::OptionNames& names, bool retiresOldCluster);

}  // namespace raft::runtime
