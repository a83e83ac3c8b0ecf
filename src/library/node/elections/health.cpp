#include "node/elections/health.h"

#include <algorithm>
#include <format>

#include "node/limits.h"
#include "raft/quorum.h"

namespace raft::node {

std::string sentenceOf(ServerId member, MemberHealth health) {
  const auto say = [&](const char* what) { return std::format("Member {} {}.", member, what); };
  switch (health) {
    case MemberHealth::Healthy: break;
    case MemberHealth::Silent: return say("does not answer");
    case MemberHealth::CannotWrite: return say("cannot write to its disk");
    case MemberHealth::DiskStalled: return say("has a disk that hangs");
    case MemberHealth::Diverged: return say("has diverged");
    case MemberHealth::DiskFull: return say("has a full disk");
    case MemberHealth::FilesLost: return say("has lost files of its log");
    case MemberHealth::Lagging: return say("lags behind the leader");
  }
  return say("is healthy");
}

void ClusterHealth::tick(Time now, bool isLogStalled, bool lacksEntries, const ServerSet& full) {
  isLogStalled_ = isLogStalled;
  lacksEntries_ = lacksEntries;
  full_ = full;
  const HealthReport own = reportOf(server_.id);
  if (own == told_ && now < repeatAt_) return;
  told_ = own;
  repeatAt_ = now + settings_.electionTimeout / reportsPerTimeout;
  links_.broadcast(own);
}

void ClusterHealth::onReport(LinkId link, ServerId from, const HealthReport& report) {
  received_[from] = {link, report};
}

// A report ends with its connection, since the member may have restarted.
HealthReport ClusterHealth::reportOf(ServerId member) const {
  if (member == server_.id)
    return {!log_.problem().empty(), isLogStalled_, server_.durableIndex, lacksEntries_};
  const auto found = received_.find(member);
  if (found == received_.end() || !links_.isOfAnsweringPeer(found->second.link)) return {};
  return found->second.report;
}

MemberHealth ClusterHealth::of(ServerId member, const ServerSet& answering) const {
  if (member != server_.id && !answering.contains(member)) return MemberHealth::Silent;
  const HealthReport report = reportOf(member);
  if (report.cannotWrite) return MemberHealth::CannotWrite;
  if (report.isStalled) return MemberHealth::DiskStalled;
  if (diverged_.contains(member)) return MemberHealth::Diverged;
  if (report.lacksEntries) return MemberHealth::FilesLost;
  return full_.contains(member) ? MemberHealth::DiskFull : MemberHealth::Healthy;
}

ServerSet ClusterHealth::with(MemberHealth health) const {
  const ServerSet answering = links_.answering();
  return those(server_.configuration.members(),
               [&](ServerId member) { return of(member, answering) == health; });
}

ServerSet ClusterHealth::usable() const {
  const ServerSet well = healthy();
  return isMajority(well, server_.configuration)
             ? well
             : well | with(MemberHealth::DiskFull) | with(MemberHealth::FilesLost);
}

ServerSet ClusterHealth::substitutesFor(ServerId member) const {
  const ServerSet others = server_.configuration.allVoters() - ServerSet{member};
  if (of(member) == MemberHealth::DiskFull)
    return (others & usable()) - with(MemberHealth::FilesLost);
  return others & (of(member) == MemberHealth::Healthy ? healthy() : usable());
}

ServerSet ClusterHealth::storedAfter(Index index) const {
  const Leader* leader = server_.as<Leader>();
  return those(server_.configuration.members(), [&](ServerId member) {
    if (member == server_.id) return server_.durableIndex > index;
    if (leader) return leader->of(member).matchIndex > index;
    return reportOf(member).durableIndex > index;
  });
}

void ClusterHealth::describe(Status& status, const ServerSet& lagging) const {
  const ServerSet answering = links_.answering();
  std::uint32_t voters = 0;
  for (MemberStatus& member : status.members) {
    member.health = of(member.id, answering);
    const bool lags = lagging.contains(member.id);
    if (lags && member.health == MemberHealth::Healthy) member.health = MemberHealth::Lagging;
    const bool isHealthy = member.health == MemberHealth::Healthy;
    member.isUsable = isHealthy || (!lags && usable().contains(member.id));
    if (isHealthy && member.isVoter) ++voters;
  }
  const std::uint32_t needed = majority(server_.configuration.allVoters().size());
  status.failureTolerance = voters - std::min(voters, needed);
}

}  // namespace raft::node
