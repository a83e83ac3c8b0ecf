// What the source of an import uses, and a cluster from its backup would lack.
#pragma once
#include "serve/transfer/progress.h"
#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

bool evictsKeys(const RemoteInfo& info);
// Notes such commands, users and settings, and which of them the source refuses to tell.
// It leaves out the users if readUsers() has read them.
void noteDifferences(Remote& remote, const RemoteInfo& info, const RemoteInfo& commandStats,
                     bool hasReadUsers, Progress& progress);

}  // namespace raft::serve::transfer
