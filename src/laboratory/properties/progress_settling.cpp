// A cluster without new faults settles. One that does not may still commit entries all the time, so
// the bounds of progress_bound.cpp miss it. These rules count what repeats, and so they also hold
// beside a bad disk or a slow link:
//
// 1. A transfer makes a server a candidate, which deposes the leader. Priorities rise with each
//    transfer, so a server needs only one such takeover where progress is guaranteed. Elsewhere it
//    may lose the election, or its disk may end its leadership. Then it waits for ten election
//    timeouts, and twice as long after each further failure (raft/priority.cpp). So 8 takeovers in
//    vain take far more than 100 election timeouts.
// 2. A leader keeps the entries after the snapshot that it sends. So a follower gets all that its
//    leader had when the snapshot arrived, and needs no other snapshot for them. Its link may be
//    too slow for the load: then it falls behind, but by entries.
// 3. A leader asks the servers of higher priority every ten election timeouts, and waits as long
//    after a transfer that failed. One that stands in asks all that can lead. So if one of them
//    could win, an idle leader begins a transfer within little more than twice that time.
#include <algorithm>
#include <string>

#include "properties/progress.h"
#include "raft/quorum.h"

namespace raft::properties {

namespace {

constexpr std::size_t tooManyTakeovers = 8;
constexpr std::int64_t timeoutsForTakeovers = 100;
// Two may have been on their way when the last fault ended.
constexpr std::uint32_t tooManySnapshots = 4;
constexpr std::int64_t timeoutsForPreference = 25;

}  // namespace

void Progress::noteWrites(const trace::Step& step, Seen& known) {
  const Server& server = step.after;
  const bool fails = std::holds_alternative<WriteFailed>(step.input);
  if (fails || known.badAt <= step.time + step.clockAhead) {
    known.hadBadWrite = true;
    // A newer term comes in a message.
    const bool led = known.leaderOf != Term{0} && !std::holds_alternative<Envelope>(step.input);
    if (led && !server.is<Leader>()) known.failed = true;
  }
  known.writes = static_cast<std::uint32_t>(server.writing.size());
  known.badAt = Time::max();
  if (known.writes == 0) return;
  const Duration timeout = server.settings.beyond.writeTimeout;
  const Duration least = server.settings.electionTimeoutMin;
  known.badAt =
      server.writing.front().asked + (timeout == Duration(0) ? least : std::min(timeout, least));
}

// 1. The server is a candidate.
void Progress::noteTakeover(const trace::Step& step, Seen& known) {
  const Server& server = step.after;
  const auto* order = std::get_if<Envelope>(&step.input);
  if (!order || !server.as<Candidate>()->beyond.leadershipTransfer) return;
  if (std::exchange(known.takeover, server.currentTerm) == server.currentTerm) return;
  if (!std::exchange(known.failed, true) && !bound()) return;
  std::vector<Time>& times = known.repeats.takeovers;
  times.push_back(step.time);
  if (times.size() < tooManyTakeovers) return;
  const Time first = times.front();
  times.erase(times.begin());
  if (step.time - first >= timeoutsForTakeovers * known.settings.electionTimeoutMax) return;
  Checker::report({.property = Property::Progress,
                   .time = step.time,
                   .servers = {server.id, order->from},
                   .term = server.currentTerm,
                   .earlier = first,
                   .sentence = "no leader stays: {s1} is told to take over " +
                               std::to_string(tooManyTakeovers) +
                               " times since {then}, now by {s2}, without a new fault"});
}

// A leader gives up on a follower that is silent for long. The default limit of the backlog does
// not count: simulated logs are shorter.
bool Progress::keepsBacklog(ServerId leader, ServerId follower) const {
  const Settings& its = seen(leader).settings;
  const ServerSet both{leader, follower};
  return its.beyond.maxBacklogBytes >= SettingsExtensions{}.maxBacklogBytes &&
         its.beyond.catchUpPatience >= its.electionTimeoutMax && !settings_.disksQueue &&
         connected(both) && timely(both);
}

// 2. The server has installed a snapshot. `known.last` is still the end of its log before.
void Progress::noteSnapshot(const trace::Step& step, Seen& known) {
  const Server& server = step.after;
  const std::optional<ServerId> leader = server.leader();
  if (!leader || seen(*leader).leaderOf != server.currentTerm) return;
  if (step.time < lastFault_ || !keepsBacklog(*leader, server.id)) return;
  Repeats& its = known.repeats;
  const bool again = its.snapshotTerm == server.currentTerm && known.last.index < its.goal;
  its.snapshots = again ? its.snapshots + 1 : 1;
  its.snapshotTerm = server.currentTerm;
  its.goal = seen(*leader).last.index;
  if (its.snapshots < tooManySnapshots) return;
  Checker::report({.property = Property::Progress,
                   .time = step.time,
                   .servers = {server.id, *leader},
                   .term = server.currentTerm,
                   .earlier = lastFault_,
                   .sentence = "{s1} does not catch up: it installs " +
                               std::to_string(tooManySnapshots) +
                               " snapshots of {s2} in a row, although the two are connected and "
                               "without faults since {then}"});
}

// Whether `heir` is healthy and preferred, has the leader's log, and reaches a majority in time.
bool Progress::couldTakeOver(ServerId heir, const Server& leader) const {
  const Seen& its = seen(heir);
  const SettingsExtensions& more = its.settings.beyond;
  const SettingsExtensions& leaders = leader.settings.beyond;
  if (!more.canLead || (leaders.canLead && more.priority <= leaders.priority)) return false;
  if (its.hadBadWrite || its.failed || its.last != seen(leader.id).last) return false;
  const auto answers = [&](ServerId voter) {
    const ServerSet three{leader.id, heir, voter};
    return connected(three) && timely(three) && !settings_.disksQueue;
  };
  return isMajority(those(running(), answers), leader.configuration);
}

// 3. Called at each heartbeat.
void Progress::judgePreference(Time now, const Server& leader) {
  if (leader.as<Leader>()->beyond.changing || seen(leader.id).handsOver) idleSince_ = now;
  const Time since = std::max(idleSince_, calm_);
  if (now - since < timeoutsForPreference * seen(leader.id).settings.electionTimeoutMax) return;
  idleSince_ = now;  // to look only now and then
  for (ServerId heir : leader.configuration.voters& running()) {
    if (!couldTakeOver(heir, leader)) continue;
    Checker::report({.property = Property::Progress,
                     .time = now,
                     .servers = {leader.id, heir},
                     .term = leader.currentTerm,
                     .earlier = since,
                     .sentence = "{s1} still leads term {term}, although {s2} is preferred and "
                                 "could have won since {then}"});
  }
}

}  // namespace raft::properties
