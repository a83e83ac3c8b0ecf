// What the source of an import uses, and a cluster from its backup would lack.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "serve/transfer/progress.h"
#include "serve/transfer/remote.h"

namespace raft::serve::transfer {

bool evictsKeys(const RemoteInfo& info);
// Replicas, operators and the import itself send such commands, and none changes a key.
bool isForUpkeep(std::string_view command);
// Returns the classes of notify-keyspace-events. It notes those that Raftlab lacks.
std::uint32_t readKeyspaceEvents(Remote& remote, Progress& progress);
// Notes such commands, functions and settings, and which of them the source refuses to tell.
void noteDifferences(Remote& remote, const RemoteInfo& info, const RemoteInfo& commandStats,
                     Progress& progress);
// Names at most maxListedNames.
std::string shortList(Words names);

}  // namespace raft::serve::transfer
