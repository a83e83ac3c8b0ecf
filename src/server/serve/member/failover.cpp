#include "serve/member/failover.h"

#include <algorithm>
#include <format>
#include <vector>

#include "redis/keyspace/script_cache.h"
#include "redis/waiting/waiters.h"
#include "runtime/address.h"
#include "serve/limits.h"

namespace raft::serve {
namespace {

using SentinelInstance = redis::SentinelView::Instance;

// Null if the member does not know it.
const MemberStatus* memberWithId(const Status& status, ServerId id) {
  const auto found = std::ranges::find(status.members, id, &MemberStatus::id);
  return found != status.members.end() ? &*found : nullptr;
}

// A member with a full disk keeps the clients that it has, since their commands still succeed.
bool keepsClients(const MemberStatus* member) {
  return member != nullptr &&
         (member->health == MemberHealth::Healthy || member->health == MemberHealth::DiskFull ||
          member->health == MemberHealth::FilesLost);
}

bool canServe(const Status& status) { return status.standing == Standing::Serves; }

bool lags(const Status& status) {
  const MemberStatus* own = memberWithId(status, status.id);
  return own != nullptr && own->health == MemberHealth::Lagging;
}

// A member knows the age of its state once it has caught up for the first time.
bool isCatchingUp(const Status& status, bool isLoading) {
  const MemberStatus* own = memberWithId(status, status.id);
  return status.leader && (isLoading || own == nullptr || !own->lagTime || lags(status));
}

// Whether it reaches no quorum, or not the leader that another member has.
bool isCutOff(const Status& status) {
  const auto hasLeader = [](const MemberStatus& member) {
    return member.answers && member.report && member.report->problem.empty();
  };
  return status.noQuorum || (status.problemCode == Error::Code::NoLeader &&
                             std::ranges::any_of(status.members, hasLeader));
}

std::optional<SentinelInstance> instanceAt(const std::string& address, bool isDown) {
  const Result<runtime::Address> parsed = runtime::parseAddress(address);
  if (!parsed) return std::nullopt;
  return SentinelInstance{parsed->host, parsed->port, isDown};
}

}  // namespace

Failover::Failover(Host& host, const ServerSettings& settings, ClientConnection::Shared& shared,
                   ClientPool& clients)
    : host_(host), settings_(settings), shared_(shared), clients_(clients) {
  shared_.service.sentinel = [this] { return view(shared_.member->status()); };
  shared_.service.hasGivenUp = [this] {
    return phase_ == Phase::GivenUp && !canServe(shared_.member->status());
  };
  shared_.service.isCatchingUp = [this] {
    return isCatchingUp(shared_.member->status(), shared_.service.isLoading());
  };
  if (settings_.clusterEnabled) {
    shared_.service.cluster = [this] { return clusterView(shared_.member->status()); };
  }
}

// Each member takes writes. So this one stands in for a leader whose address it does not know.
redis::SentinelView Failover::view(const Status& status) const {
  const bool isDown =
      !canServe(status) || !keepsClients(memberWithId(status, status.leader.value_or(0)));
  redis::SentinelView view = {
      .name = settings_.sentinelName,
      .master = instanceAt(settings_.advertised.clients, isDown).value_or(SentinelInstance()),
      .isStranded = isDown && (phase_ == Phase::GivenUp || shared_.service.isLoading()),
      .quorum = majorityOf(status),
      .epoch = status.term.value,
      .sentinelPort =
          instanceAt(settings_.sentinelListen, false).value_or(SentinelInstance()).port};
  for (const MemberStatus& member : status.members) {
    if (member.isVoter && member.health == MemberHealth::Healthy) ++view.usableVoters;
    const AdvertisedAddresses addresses = advertisedBy(member);
    const auto other = instanceAt(addresses.clients, !keepsClients(&member));
    if (!other || member.id == status.id || member.isStandby) continue;
    view.otherSentinels.push_back(*other);
    if (const auto port = instanceAt(addresses.sentinel, other->isDown)) {
      view.otherSentinelPorts.push_back(*port);
    }
    if (!isDown && member.id == status.leader) view.master = *other;
  }
  return view;
}

// During an election, this member stands in for the leader, and commands wait here. An error would
// reach the application, since no other member has a better answer.
redis::ClusterView Failover::clusterView(const Status& status) const {
  redis::ClusterView cluster = {.epoch = status.term.value};
  if (status.cluster == 0 || memberWithId(status, status.id) == nullptr) return cluster;
  const redis::SentinelView sentinel = view(status);
  const bool isStranded = sentinel.isStranded || (sentinel.master.isDown && status.noQuorum);
  for (const MemberStatus& member : status.members) {
    const bool isMyself = member.id == status.id;
    const auto at =
        instanceAt(isMyself ? settings_.advertised.clients : advertisedBy(member).clients,
                   !keepsClients(&member) || (isMyself && isStranded));
    if (!at || (member.isStandby && !isMyself)) continue;
    const bool isPrimary = at->host == sentinel.master.host && at->port == sentinel.master.port;
    cluster.nodes.insert(
        isPrimary ? cluster.nodes.begin() : cluster.nodes.end(),
        {.id = redis::sha1Hex(std::format("{} {}", status.cluster, member.id.value)),
         .host = at->host,
         .port = at->port,
         .isMyself = isMyself,
         .isDown = at->isDown,
         .offset = member.report ? member.report->lastApplied.value : 0});
  }
  return cluster;
}

// The others have a leader long before --timeout. But a member that starts may only be the first.
bool Failover::shouldGiveUp(const Status& status) const {
  const Duration waited =
      (ticks_ - 1) * tickInterval;  // the first tick may come just after the loss
  const Duration grace = std::max<Duration>(2 * settings_.member.electionTimeout, minQuorumGrace);
  // One that is being stopped has no problem, and its clients get the replies that it still can
  // give.
  const bool refuses = status.standing == Standing::Refuses && !status.problem.empty();
  return refuses || waited >= settings_.member.timeout ||
         (phase_ == Phase::Serving && isCutOff(status) && waited >= grace);
}

void Failover::announce() {
  const Status status = shared_.member->status();
  const SentinelInstance master = view(status).master;
  if (master.isDown) return clients_.closeSentinelPort();
  phase_ = Phase::Serving;
  ticks_ = 0;  // the next outage may begin before a tick has seen the end of the last
  clients_.openSentinelPort();
  announceLostMasters(status, master);
  announceNewMaster(master);
}

void Failover::tick() {
  announce();
  const Status status = shared_.member->status();
  if (lags(status)) dismissCaches();
  shared_.isOutOfService = !canServe(status) && !shared_.service.isLoading();
  if (!shared_.isOutOfService) {
    ticks_ = 0;
    if (phase_ == Phase::GivenUp) phase_ = Phase::Starting;
    return;
  }
  const auto& sessions = shared_.service.sessions;
  if (ticks_++ == 0) lastOldClient_ = sessions.empty() ? 0 : sessions.rbegin()->first;
  if (phase_ != Phase::GivenUp && shouldGiveUp(status)) giveUp(status);
  if (phase_ == Phase::GivenUp) dismissClients();
}

void Failover::giveUp(const Status& status) {
  // A pop can take an element until --timeout has passed, so its client must wait as long.
  const bool mayExpire = isCutOff(status) && !shared_.service.waiters->hasOpenPops();
  if (phase_ == Phase::Serving && mayExpire) shared_.member->expireCalls();
  phase_ = Phase::GivenUp;
  host_.log({"connection", "clientsDismissed",
             "This member cannot serve, so it closes its clients' connections, and they can go to "
             "another member. " +
                 status.problem});
}

// The port for clients announces no mere change of leader, which would break good connections.
// But a priority says that the new leader is the better place for them.
void Failover::announceLostMasters(const Status& status, const SentinelInstance& master) {
  const MemberStatus* leader = memberWithId(status, status.leader.value_or(0));
  std::erase_if(masters_, [&](const auto& known) {
    const auto& [id, lost] = known;
    const MemberStatus* old = memberWithId(status, id);
    const bool isLost = !keepsClients(old);
    if (!isLost && (leader == nullptr || old->priority >= leader->priority)) return false;
    const std::string subject =
        std::format("{} {} {}", settings_.sentinelName, lost.host, lost.port);
    redis::pubsub::Broker& broker = shared_.service.broker;
    if (isLost) {
      broker.announce("+sdown", "master " + subject);
      broker.announceAtSentinelPort("+sdown", "master " + subject);
    }
    broker.announce("+switch-master", std::format("{} {} {}", subject, master.host, master.port));
    return true;
  });
  masters_[status.leader.value_or(0)] = master;
}

// The Sentinel port announces each change, as Redis does, so that clients follow a FAILOVER.
void Failover::announceNewMaster(const SentinelInstance& master) {
  const std::string old =
      std::exchange(lastMaster_, std::format("{} {}", master.host, master.port));
  if (old.empty() || old == lastMaster_) return;
  shared_.service.broker.announceAtSentinelPort(
      "+switch-master", std::format("{} {} {}", settings_.sentinelName, old, lastMaster_));
}

// Their invalidations are late, and a library empties its cache when its connection ends.
void Failover::dismissCaches() {
  std::vector<std::uint64_t> ids;
  for (const auto& [id, session] : shared_.service.sessions) {
    if (shared_.service.tracker.involves(id)) ids.push_back(id);
  }
  for (const std::uint64_t id : ids) clients_.at(id).drop({});
}

// An operator's connection stays: it is newer than the loss, or busy with RAFT, as for a backup.
void Failover::dismissClients() {
  std::vector<std::uint64_t> ids;
  for (const auto& [id, session] : shared_.service.sessions) {
    const bool isOld = id <= lastOldClient_ && !session->client.lastCommand.starts_with("raft|");
    if (isOld || session->subscriber.count() != 0 || session->isWaiting() ||
        shared_.service.tracker.involves(id))
      ids.push_back(id);
  }
  for (const std::uint64_t id : ids) clients_.at(id).dismiss();
}

}  // namespace raft::serve
