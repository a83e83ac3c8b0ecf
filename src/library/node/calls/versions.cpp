#include "node/calls/versions.h"

#include <algorithm>
#include <format>

#include "machine/replicated.h"

namespace raft::node {

namespace {

// Empty if the member is not known to be in the way.
std::string obstacleAt(const MemberStatus& member, MachineVersion wanted, bool hasLeader) {
  if (!member.knownVersion || !member.allowedVersion) {
    // Without a leader, this member may just have started, and not have met the others yet.
    return hasLeader && !member.isConnected ? "is not connected" : "";
  }
  if (*member.knownVersion < wanted)
    return std::format("supports only version {}", *member.knownVersion);
  if (*member.allowedVersion < wanted)
    return std::format("is held at version {}", *member.allowedVersion);
  return {};
}

}  // namespace

std::optional<machine::RaiseVersion> nextRaise(const Roster& roster, const Server& server,
                                               const Links& links) {
  machine::RaiseVersion raise{links.ownVersions().allowed, server.configuration.members()};
  for (const MemberRecord& member : roster.members) {
    if (member.state != MemberRecord::State::Removed) raise.agreed.insert(member.id);
  }
  for (const ServerId member : raise.agreed) {
    raise.version =
        std::min(raise.version, links.versionsOf(member).value_or(VersionReport()).allowed);
  }
  // A member that replaces itself is a newcomer between its removal and its admission.
  raise.version = std::min(raise.version, links.versionOfNewcomers());
  if (raise.version <= roster.version) return std::nullopt;
  return raise;
}

std::string whyNotRaised(const Status& status, MachineVersion wanted) {
  if (status.version >= wanted) return {};
  std::string obstacles;
  for (const MemberStatus& member : status.members) {
    const std::string obstacle = obstacleAt(member, wanted, status.leader.has_value());
    if (obstacle.empty()) continue;
    obstacles +=
        std::format("{}{} at {}{}{}", obstacles.empty() ? "Member " : "; member ", member.id,
                    member.address, member.isStandby ? ", a standby, " : " ", obstacle);
  }
  return obstacles.empty() ? obstacles : obstacles + ".";
}

}  // namespace raft::node
