#include "node/links/commit_announcer.h"

#include <algorithm>
#include <utility>

#include "node/limits.h"
#include "raft/quorum.h"
#include "raft/wire.h"

namespace raft::node {

std::optional<Index> CommitAnnouncer::announce() {
  const Leader* leader = server_.as<Leader>();
  if (leader != nullptr && isDelayed(*leader)) return announcedBefore_;
  sentAfter_.clear();
  announcedBefore_ = std::exchange(announced_, server_.commitIndex);
  if (leader == nullptr) return std::nullopt;
  if (std::exchange(term_, server_.currentTerm) != server_.currentTerm) {
    audiences_.clear();
    for (const ServerId peer : server_.configuration.members()) onClientsAt(peer);
  }
  if (announced_ != announcedBefore_ && !areQuick(announcedBefore_ + 1, announced_))
    lastSlow_ = announced_;
  send(*leader);
  return isDelayed(*leader) ? std::optional(announcedBefore_) : std::nullopt;
}

void CommitAnnouncer::onClientsAt(ServerId follower) {
  audiences_[follower].hasClientsUntil = host_.now() + settings_.electionTimeout;
}

void CommitAnnouncer::tick(bool hasCalls) {
  const ServerId leader = server_.leader().value_or(0);
  const auto& hasWatchers = host_.serviceSettings.hasWatchers;
  const bool hasClients = hasCalls || (hasWatchers && hasWatchers());
  if (hasClients) links_.send(links_.to(leader), NoticeRequest{});
}

void CommitAnnouncer::keepAlive() {
  const Leader* leader = server_.as<Leader>();
  if (leader == nullptr) return;
  for (const ServerId peer : server_.configuration.members() - ServerSet{server_.id}) {
    const Progress& progress = leader->of(peer);
    const Index known =
        std::clamp(progress.matchIndex, server_.log.baseIndex(), server_.commitIndex);
    notify(peer, known);
  }
  links_.flush();
}

bool CommitAnnouncer::areQuick(Index first, Index last) const {
  const auto isQuick = host_.serviceSettings.isQuick;
  if (!isQuick || first <= server_.log.baseIndex()) return false;
  std::uint64_t bytes = 0;
  for (const Entry& entry : server_.log.between(first, last)) {
    bytes += entry.command.bytes().size();
    if (entry.type != EntryType::Command || bytes > maxQuickBytes) return false;
    const auto stamped = wire::valueOf<machine::StampedPayload>(entry.command.bytes());
    const auto payload = wire::valueOf<machine::Payload>(stamped ? stamped->payload : "");
    const auto* batch = payload ? std::get_if<machine::CommandBatch>(&*payload) : nullptr;
    if (batch == nullptr || !std::ranges::all_of(batch->commands, isQuick)) return false;
  }
  return true;
}

void CommitAnnouncer::notify(ServerId peer, Index known) {
  if (!links_.carriesRpcsTo(peer)) return;
  links_.send(links_.to(peer), CommitNotice{server_.currentTerm, known, server_.log.term(known)});
}

// A notice follows the entries that are in flight on the connection.
void CommitAnnouncer::send(const Leader& leader) {
  for (const ServerId peer : server_.configuration.members() - ServerSet{server_.id}) {
    const Progress& progress = leader.of(peer);
    const Index last = progress.beyond.window ? progress.nextIndex - 1 : progress.matchIndex;
    const Index known = std::min(announced_, last);
    Audience& audience = audiences_[peer];
    if (known <= audience.told || known < server_.log.baseIndex()) continue;
    const bool isNeeded = audience.told < lastSlow_ || host_.now() < audience.hasClientsUntil;
    if (!isNeeded) continue;
    audience.told = known;
    notify(peer, known);
    if (progress.beyond.isUnderWay() && std::min(known, lastSlow_) > announcedBefore_)
      sentAfter_.emplace(peer, last);
  }
  if (sentAfter_.empty()) return;
  links_.flush();
  host_.flush();
  waitUntil_ = host_.now() + timeoutsToAnnounceCommit * settings_.electionTimeout;
}

// A busy leader sends no more than its sockets have taken. So it waits until they have taken the
// news for a majority. A follower that acknowledges the entries before it shows that, too.
bool CommitAnnouncer::isDelayed(const Leader& leader) const {
  const ServerSet voters = server_.configuration.allVoters();
  const ServerSet waiting = those(voters, [&](ServerId peer) {
    const auto after = sentAfter_.find(peer);
    return after != sentAfter_.end() && leader.of(peer).matchIndex < after->second &&
           host_.hasUnsent(links_.to(peer));
  });
  if (waiting.empty() || host_.now() >= waitUntil_) return false;
  const ServerSet committing = those(voters, [&](ServerId member) {
    return member == server_.id || leader.of(member).matchIndex >= announced_;
  });
  return !isMajority(committing - waiting, server_.configuration);
}

}  // namespace raft::node
