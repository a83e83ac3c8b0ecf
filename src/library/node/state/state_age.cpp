#include "node/state/state_age.h"

#include <algorithm>
#include <utility>

#include "node/limits.h"
#include "raft/quorum.h"

namespace raft::node {

void StateAge::tick(Index applied) {
  update(applied);
  findLagging();
  if (host_.now() < askAt_) return;
  askAt_ = host_.now() + settings_.electionTimeout / reportsPerTimeout;
  LogEndRequest request{static_cast<std::uint64_t>(host_.bootTime().count())};
  if (const std::optional<Duration> age = of(server_.id)) request.age = age->count();
  links_.broadcast(request);
  receive(0, server_.id, LogEnd{request.sentAt, server_.log.lastIndex()});
}

void StateAge::receive(LinkId link, ServerId from, const LogEndRequest& request) {
  links_.send(link, LogEnd{request.sentAt, server_.log.lastIndex()});
  Member& member = members_[from];
  member.toldAge = {};
  if (!request.age || std::cmp_greater_equal(*request.age, maxClockTime.count())) return;
  member.toldAge = Duration(*request.age);
  member.currentAt = host_.bootTime() - member.toldAge;
}

void StateAge::receive(LinkId, ServerId from, const LogEnd& end) {
  if (std::cmp_greater(end.askedAt, host_.bootTime().count())) return;
  std::deque<LogEnd>& ends = members_[from].ends;
  while (!ends.empty() && (ends.back().lastIndex >= end.lastIndex || ends.size() >= maxLogEnds))
    ends.pop_back();
  ends.push_back(end);
}

// The entry after `applied` is committed under its configuration or the next, whose majorities
// overlap (thesis §4.1). That need not hold for a later one.
void StateAge::update(Index applied) {
  for (auto& [id, it] : members_) {
    for (; !it.ends.empty() && it.ends.front().lastIndex <= applied; it.ends.pop_front())
      it.coveredAt = Duration(it.ends.front().askedAt);
  }
  if (applied < std::max({server_.configurationIndex, server_.log.baseIndex(), Index{1}})) return;
  const ServerSet voters = server_.configuration.allVoters();
  std::optional<Time>& own = members_[server_.id].currentAt;
  for (const ServerId voter : voters) {
    const std::optional<Time> time = members_[voter].coveredAt;
    const auto isCovered = [&](ServerId id) { return members_[id].coveredAt >= time; };
    if (time > own && isMajority(those(voters, isCovered), server_.configuration)) own = time;
  }
}

// It counts ticks, since a member that wakes or returns needs a round trip to learn its age.
void StateAge::findLagging() {
  const std::optional<ServerId> leader = server_.leader();
  const auto toldAgeOf = [this](ServerId id) {
    return id == server_.id ? of(id).value_or(Duration()) : members_[id].toldAge;
  };
  const Duration most =
      toldAgeOf(leader.value_or(server_.id)) + timeoutsOfLag * settings_.electionTimeout;
  const ServerSet answering = links_.answering() | ServerSet{server_.id};
  lagging_ = those(server_.configuration.members(), [&](ServerId id) {
    const bool lags = leader && answering.contains(id) && toldAgeOf(id) > most;
    constexpr int enough = timeoutsToConfirmLag * heartbeatsPerTimeout;
    int& ticks = members_[id].ticksOfLag;
    ticks = lags ? std::min(ticks + 1, enough) : 0;
    return ticks == enough;
  });
}

std::optional<Duration> StateAge::of(ServerId member) const {
  const auto found = members_.find(member);
  if (found == members_.end()) return std::nullopt;
  return found->second.currentAt.transform([this](Time at) { return host_.bootTime() - at; });
}

}  // namespace raft::node
