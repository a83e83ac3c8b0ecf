#include "node/offline/retiring_recovery.h"

#include <format>
#include <tuple>
#include <utility>

#include "node/members/succession.h"

namespace raft::node {

// The file comes first, with the lists of both clusters, since a crash may leave either.
wal::Result<std::uint64_t> recoverAndRetire(wal::Folder& folder, Survivor survivor,
                                            std::uint64_t seed) {
  const std::uint64_t old = survivor.roster.cluster;
  if (old == 0) {
    return std::unexpected(wal::Error(
        wal::Error::Code::Refused,
        std::format("{} has lost its member file, which names the cluster to retire. Nothing was "
                    "changed. Leave that option out, and keep the old members stopped.",
                    folder.pathOf(""))));
  }
  const std::uint64_t successor = recoveredClusterOf(old, seed);
  const auto directory = Directory::list(folder);
  const auto read =
      directory ? readPredecessors(*directory, old) : std::unexpected(directory.error());
  if (!read) return std::unexpected(read.error());
  const Predecessors& before = *read;
  Predecessors both = before;
  for (const Predecessor& each : before.members) {
    // A copy that has grown into a cluster of its own has no claim on its original.
    if (isSpared(each) && survivor.roster.members.size() > 1) continue;
    both.members.push_back({successor, each.cluster, each.identity, each.address, each.survivor});
  }
  for (const MemberRecord& each : survivor.roster.members) {
    if (!isRemoved(each))
      both.members.push_back(
          {successor, old, each.identity, each.address, survivor.roster.self.id});
  }
  if (auto noted = writePredecessors(folder, both); !noted) return std::unexpected(noted.error());
  auto cluster = recoverAlone(folder, std::move(survivor), seed);
  if (cluster) return cluster;
  const auto file = readRosterFile(folder).value_or(std::nullopt);
  if (file && file->roster.cluster == old && file->marker != Marker::Recovery)
    std::ignore = writePredecessors(folder, before);
  return cluster;
}

}  // namespace raft::node
