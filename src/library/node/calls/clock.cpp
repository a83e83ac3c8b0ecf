#include "node/calls/clock.h"

#include <algorithm>
#include <format>
#include <functional>
#include <utility>
#include <vector>

#include "machine/replicated.h"
#include "node/limits.h"
#include "node/storage/restore_points.h"
#include "node/words.h"
#include "raft/quorum.h"

namespace raft::node {

ClusterClock::ClusterClock(Host& host, const Settings& settings, const Roster& roster,
                           const Server& server, Links& links, Alarms& alarms,
                           const Applier& applier)
    : host_(host),
      settings_(settings),
      roster_(roster),
      server_(server),
      links_(links),
      alarms_(alarms),
      applier_(applier),
      anchor_(applier.state().time()),
      anchoredAt_(host.now()),
      slept_(host.bootTime() - host.now()) {}

// A stamp from before a SetTime entry would undo that entry, if it followed it in the log.
Duration ClusterClock::now() const {
  if (isBeingSet()) return majorityClock();
  const Duration running = runningTime();
  const Duration latest = std::max(majorityClock(), running);
  return server_.isLeader() ? withoutJump(latest) : latest;
}

bool ClusterClock::followsClocks() const {
  const std::optional<MachineVersion>& first = host_.serviceSettings.followsClocksFrom;
  return first && roster_.version >= *first;
}

Duration ClusterClock::withoutJump(Duration time) const {
  if (!origin_) return time;
  const Duration steady = std::max(runningTime(), *origin_ + host_.bootTime().sinceOrigin());
  return time - steady > maxClockSkew ? steady : time;
}

bool ClusterClock::mustSetBack() const {
  if (!followsClocks() || isBeingSet()) return false;
  const Duration earliestRight = runningTime() - maxClockSkew;
  if (ownClock() >= earliestRight || runningTime() - majorityClock() > maxMendedLead) return false;
  ServerSet behind = {server_.id};
  for (const auto& [id, peer] : peers_) {
    if (!server_.configuration.isVoter(id) || !isRecent(peer, host_.now())) continue;
    if (earliestOf(peer, host_.now()) >= earliestRight) return false;
    behind.insert(id);
  }
  return isMajority(behind, server_.configuration);
}

// A follower keeps a jump in mind for a while, in case its leader fails before it has acted.
std::optional<machine::AdvanceTime> ClusterClock::takeDueAdvance() {
  if (!followsClocks() || isBeingSet() || !server_.leader()) return std::nullopt;
  const Time now = host_.now();
  const Time later = now + timeoutsUntilSetTimeRetry * settings_.electionTimeout;
  const Duration latest = std::max(majorityClock(), runningTime());
  if (withoutJump(latest) == latest || (!server_.isLeader() && advanceAt_ && now >= *advanceAt_)) {
    origin_ = std::max(origin_, std::optional(latest - host_.bootTime().sinceOrigin()));
    advanceAt_.reset();
    return std::nullopt;
  }
  if (advanceAt_ && now < *advanceAt_) return std::nullopt;
  advanceAt_ = later;
  if (!server_.isLeader()) return std::nullopt;
  return machine::AdvanceTime{static_cast<std::uint64_t>(latest.count())};
}

// A new leader takes commands before it has applied its log, and must know the time by then.
void ClusterClock::onStart() {
  const Log& log = server_.log;
  for (Index index = log.baseIndex() + 1; index <= log.lastIndex(); ++index) {
    onEntry(index, log[index]);
    if (followsClocks() && index > applier_.lastApplied())
      anchor_ = std::max(anchor_, timeOfEntry(log[index]));
  }
}

Duration ClusterClock::corrected() const {
  const Duration right = majorityClock();
  return runningTime() - right > maxClockSkew ? right : now();
}

Duration ClusterClock::ownClock() const {
  return std::clamp(host_.wallTime(), Duration::zero(), maxClockTime);
}

Duration ClusterClock::earliestOf(const PeerClock& peer, Time now) {
  return peer.time + (now - peer.receivedAt);
}

// A clock that may be equal to this member's counts as equal. So a changing delay of reports does
// not move the time.
Duration ClusterClock::clockOf(const PeerClock& peer, Duration own, Time now) {
  const Duration earliest = earliestOf(peer, now);
  const bool mayBeEqual =
      earliest <= own && own - earliest <= std::min(peer.roundTrip, maxClockSkew);
  return mayBeEqual ? own : earliest;
}

// A peer with a longer election timeout reports less often.
bool ClusterClock::isRecent(const PeerClock& peer, Time now) const {
  const Duration timeout = settings_.electionTimeout;
  return now - peer.receivedAt <= std::clamp(2 * peer.interval, timeoutsUntilUnresponsive * timeout,
                                             timeoutsUntilDisconnect * timeout);
}

// Without recent reports of a majority, it is the earliest of all clocks that it has heard of.
Duration ClusterClock::majorityClock() const {
  const ServerSet voters = server_.configuration.allVoters();
  const Duration own = ownClock();
  const Time now = host_.now();
  Duration earliest = own;
  std::vector<Duration> clocks;
  clocks.reserve(voters.size());
  for (const ServerId voter : voters) {
    if (voter == server_.id) {
      clocks.push_back(own);
    } else if (const auto peer = peers_.find(voter); peer != peers_.end()) {
      const Duration theirs = clockOf(peer->second, own, now);
      earliest = std::min(earliest, theirs);
      if (isRecent(peer->second, now)) clocks.push_back(theirs);
    }
  }
  const std::uint32_t needed = majority(voters.size());
  if (clocks.size() < needed) return earliest;
  std::ranges::sort(clocks, std::greater());
  return clocks[needed - 1];
}

// This time runs a little slow, or the fastest monotonic clock would push it ever further ahead.
Duration ClusterClock::runningTime() const {
  const Duration elapsed = host_.now() - anchoredAt_;
  return std::min(anchor_, maxClockTime) + elapsed - elapsed / clockSlewDivisor;
}

std::optional<Duration> ClusterClock::onReport(ServerId from, const ClockReport& report) {
  const auto bounded = [](std::uint64_t micros) {
    return Duration(std::min<std::uint64_t>(micros, maxClockTime.count()));
  };
  const Time now = host_.now();
  const Time echo = bounded(report.echo);
  const bool isOwnEcho =
      report.echo != 0 && echo <= now;  // not from before a restart of the machine
  // Each greeting brings an extra report, so a short gap lowers the interval only a little.
  Duration interval = {};
  if (const auto last = peers_.find(from); last != peers_.end()) {
    const Duration gap = std::clamp(bounded(report.sentAt) - last->second.sentAt, Duration(),
                                    timeoutsUntilDisconnect * settings_.electionTimeout);
    interval = std::max(gap, last->second.interval - gap);
  }
  peers_[from] = {.time = bounded(report.time),
                  .roundTrip = isOwnEcho ? now - echo : maxClockTime,
                  .sentAt = bounded(report.sentAt),
                  .receivedAt = now,
                  .interval = interval};
  return isOwnEcho ? std::optional(now - echo) : std::nullopt;
}

// A SetTime entry is too small to be evicted.
void ClusterClock::onEntry(Index index, const Entry& entry) {
  const bool sets =
      entry.type == EntryType::Command && machine::holds<machine::SetTime>(entry.command.bytes());
  lastSetTime_ = sets ? index : std::min(lastSetTime_, index - 1);
}

// A follower takes its leader's time even if that is lower, so that it makes no jump when it leads.
// A leader would lose the time of each commit that way.
void ClusterClock::onApplied() {
  if (!server_.isLeader() || applier_.state().time() > runningTime()) takeAppliedTime();
}

void ClusterClock::onSet() {
  origin_.reset();
  takeAppliedTime();
}

void ClusterClock::takeAppliedTime() {
  anchor_ = applier_.state().time();
  anchoredAt_ = host_.now();
}

void ClusterClock::tick() {
  if (host_.now() < nextReportAt_) return;
  nextReportAt_ = host_.now() + settings_.electionTimeout / reportsPerTimeout;
  for (const ServerId id : links_.connected()) {
    const auto peer = peers_.find(id);
    const Time now = host_.now();
    const Time echo =
        peer == peers_.end() ? Time() : peer->second.sentAt + (now - peer->second.receivedAt);
    links_.send(links_.to(id), clockReport(ownClock(), now, echo));
  }
  if (hasJustWoken()) return;
  const std::string wrong = whyWrong();
  alarms_.set(Error::Code::WrongClock, wrong);
  if (wrong.empty()) alarms_.set(Error::Code::TimeAhead, whyAhead());
}

// A suspend stops the monotonic clock, so reports from before its end seem younger than they are.
// They may arrive for as long as a silent connection stays open, and be recent for as long again.
bool ClusterClock::hasJustWoken() {
  const Duration slept = host_.bootTime() - host_.now();
  if (slept - std::exchange(slept_, slept) > maxClockSkew / 4)
    judgeFrom_ = host_.now() + 2 * timeoutsUntilDisconnect * settings_.electionTimeout;
  return host_.now() < judgeFrom_;
}

// Empty if a majority's clocks agree with this member's, or if none is known to differ.
std::string ClusterClock::whyWrong() const {
  const ServerSet voters = server_.configuration.allVoters();
  ServerSet agreeing = voters & ServerSet{server_.id};
  std::string difference;
  for (const auto& [id, peer] : peers_) {
    if (!voters.contains(id) || !isRecent(peer, host_.now())) continue;
    const Duration theirs = earliestOf(peer, host_.now());
    const Duration lead = ownClock() - theirs;
    // The round trip of an old report may lack the time of a suspend.
    const bool isOld = peer.roundTrip > timeoutsUntilDisconnect * settings_.electionTimeout;
    if (-lead > maxClockSkew) {
      difference = std::format("{} behind that of member {}", spanText(-lead), id);
    } else if (lead - peer.roundTrip > maxClockSkew && !isOld) {
      difference = std::format("{} ahead of that of member {}", spanText(lead), id);
    } else {
      agreeing.insert(id);
    }
  }
  if (difference.empty() || agreeing.size() >= majority(voters.size())) return {};
  return std::format(
      "This member's clock is {}, and no majority agrees with it. Keep all clocks in step, for "
      "example with NTP.",
      difference);
}

// Without a leader, it may not know the others' clocks, and its own may be behind.
std::string ClusterClock::whyAhead() const {
  const Duration ofMajority = majorityClock();
  const Duration latest = std::max(ownClock(), ofMajority);
  const Duration lead = runningTime() - latest;
  if (lead <= maxClockSkew || isBeingSet() || !server_.leader()) return {};
  return std::format(
      "The cluster's time is {} ahead of the members' clocks, and runs on from there. If the "
      "clocks are right, set it back with {}.",
      spanText(lead), settings_.names.setTime);
}

}  // namespace raft::node
