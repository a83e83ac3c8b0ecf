#include "node/elections/crash_detector.h"

#include <algorithm>
#include <utility>

#include "machine/replicated.h"
#include "node/limits.h"

namespace raft::node {

void CrashDetector::onRefused(LinkId link) {
  for (const MemberRecord& member : roster_.members) {
    if (member.id != server_.id && links_.hasDialled(link, member.address)) down_.insert(member.id);
  }
}

// A pre-vote fails at a voter that has no hint yet. So each follower gets further turns.
std::optional<Timeout> CrashDetector::turn() {
  const ServerSet connected = links_.connected();
  down_ = down_ - connected;
  if (down_.empty()) repeatAt_ = Time::max();
  if (connected == connected_ && losses_.empty() && down_.empty()) return std::nullopt;
  const Time now = host_.now();
  redial(now, connected);
  if (down_.contains(server_.leader().value_or(0))) {
    term_ = server_.currentTerm;
    repeatUntil_ = now + server_.settings.electionTimeoutMax;
  } else {
    const bool isOver = server_.leader() || server_.currentTerm != term_ || now >= repeatUntil_;
    if (isOver) repeatAt_ = Time::max();
    if (now < repeatAt_) return std::nullopt;
  }
  repeatAt_ = now + delayAfterHint(server_.settings, server_.configuration.allVoters().size());
  return Timeout{down_};
}

// A dying process may still accept a connection, so one attempt is not enough. The pauses double,
// also for a peer that closes each connection.
void CrashDetector::redial(Time now, const ServerSet& connected) {
  const Duration period = server_.settings.heartbeatInterval;
  std::erase_if(losses_, [&](const auto& each) { return now >= each.second.forgetAt; });
  for (const ServerId peer : std::exchange(connected_, connected) - connected) {
    losses_.try_emplace(peer, Loss{now, now + period, period / firstRedialDivisor});
  }
  for (auto& [peer, loss] : losses_) {
    if (now < loss.dialAt) continue;
    loss.dialAt = now + std::exchange(loss.pause, 2 * loss.pause);
    const MemberRecord* member = machine::find(roster_.members, peer);
    if (member == nullptr || member->state == MemberRecord::State::Removed) continue;
    if (!(connected | down_).contains(peer)) links_.dialNow(member->address);
  }
}

Time CrashDetector::deadline() const {
  Time next = repeatAt_;
  for (const auto& [peer, loss] : losses_) next = std::min(next, loss.dialAt);
  return next;
}

}  // namespace raft::node
