// The times within which Raft guarantees progress.
//
// Raft will be able to elect and maintain a steady leader as long as the system satisfies the
// timing requirement: broadcastTime << electionTimeout << MTBF (§5.6). This is its exact form for
// servers whose messages to each other take at most L, whose writes take at most D, and that
// receive messages from no other server:
//
// 1. An election takes at most 2 (L + D), and the first heartbeat L more. If that is less than the
//    shortest election timeout, the new leader's heartbeat reaches its voters before their timeouts
//    elapse.
// 2. If heartbeatInterval + L is also less than the shortest election timeout, the leader stays.
// 3. In the worst case, only one server X can win, because it alone has all committed entries. Its
//    attempt succeeds if no other timeout elapses within W = L + 2 D of its own. A server with a
//    later timeout grants X's request and resets its timer; one with an earlier timeout has told X
//    its term. X drew its timeout from an interval of width S. Each other server has at most
//    m = (S + 2 W) / (its shortest timeout) + 1 timeouts in it, each of which spoils 2 W of S. So
//    an attempt succeeds with a chance of at least p, the product of 1 - 2 W m / S over the others.
// 4. An attempt takes at most X's longest timeout and W. X loses two attempts while it learns the
//    newest term. The bound is the time for these two, for so many more that all fail once in
//    10^12 times, and for the election and first heartbeat of 1.
// 5. A leader repeats lost messages after an answer to a heartbeat. It may need one request for
//    each entry that a follower lacks (nextIndex goes back by one), and two for each chunk of a
//    snapshot. Apart from that time, its commitIndex rises within the bound while it has an entry
//    of its own term to commit, and so does a follower's while its leader's is higher.
// 6. With pre-votes, an election starts 2 (L + D) later; W includes this. A server withholds its
//    vote for at most its shortest election timeout, so X loses two more attempts. A leader that
//    checks its quorum stays if heartbeatInterval + 2 (L + D) is less than that timeout. These
//    times begin anew at the beginning and at the end of a leadership transfer.
// 7. X may be a server that cannot lead. It refuses a server that can, within two attempts, and
//    stands in after four of its own timeouts. Later it transfers its leadership.
#include <algorithm>

#include "properties/progress.h"
#include "raft/quorum.h"

namespace raft::properties {

namespace {

constexpr std::uint64_t certain = 1'000'000;  // as a chance, in parts of a million
constexpr std::int64_t attemptsBeforeStandingIn = 6;

// The number of attempts that all fail with a chance below 10^-12, if each succeeds with `chance`
// parts of a million. Nothing if it is too large to wait for.
std::optional<std::int64_t> attempts(std::uint64_t chance) {
  const std::int64_t most = 1000;
  const std::uint64_t fails = certain - chance;
  std::uint64_t allFail = certain * certain;
  for (std::int64_t count = 0; count < most; ++count) {
    if (allFail == 0) return count;
    allFail = allFail / certain * fails + allFail % certain * fails / certain;
  }
  return std::nullopt;
}

// The chance, in parts of a million, that none of `servers` spoils an attempt of `x`. May be 0.
template <class SettingsOf>
std::uint64_t chanceOf(ServerId x, const ServerSet& servers, Duration window, SettingsOf of) {
  const Duration width = of(x).electionTimeoutMax - of(x).electionTimeoutMin;
  std::uint64_t chance = certain;
  for (ServerId y : servers) {
    if (x == y) continue;
    const auto timeouts = (width + 2 * window) / of(y).electionTimeoutMin + 1;
    const Duration spoilt = 2 * window * timeouts;
    if (spoilt >= width) return 0;
    chance = chance * static_cast<std::uint64_t>((width - spoilt).count()) /
             static_cast<std::uint64_t>(width.count());
  }
  return chance;
}

}  // namespace

ServerSet Progress::running() const {
  ServerSet all;
  for (std::uint32_t id = 1; id <= servers_.size(); ++id) {
    if (seen(id).runs) all.insert(id);
  }
  return all;
}

trace::Link Progress::link(ServerId from, ServerId to) const {
  const auto odd = oddLinks_.find({from, to});
  trace::Link link = odd == oddLinks_.end() ? settings_.link : odd->second;
  if (partitioned_ && !seen(from).together.contains(to)) link.up = false;
  return link;
}

// `server` and all running servers that can send to it, directly or through others.
ServerSet Progress::reaching(ServerId server, const ServerSet& running) const {
  ServerSet found{server};
  std::vector<ServerId> next{server};
  while (!next.empty()) {
    const ServerId to = next.back();
    next.pop_back();
    for (ServerId from : running) {
      if (found.contains(from) || !link(from, to).up) continue;
      found.insert(from);
      next.push_back(from);
    }
  }
  return found;
}

// Whether all of them always reach each other, and can write what they receive.
bool Progress::connected(const ServerSet& servers) const {
  for (ServerId from : servers) {
    if (seen(from).flawed) return false;
    for (ServerId to : servers) {
      if (from == to) continue;
      const trace::Link each = link(from, to);
      // With a bandwidth, a message may wait for many others.
      if (!each.up || each.lossPerMillion != 0 || each.bitsPerSecond) return false;
    }
  }
  return true;
}

// The servers whose logs let them vote for `candidate` (§5.4.1).
ServerSet Progress::wouldVote(ServerId candidate, const ServerSet& servers) const {
  const auto end = [&](ServerId id) { return std::pair(seen(id).last.term, seen(id).last.index); };
  return those(servers, [&](ServerId each) { return end(each) <= end(candidate); });
}

// Whether the candidate can lead, or stands in for a voter that can: one that asks for its vote,
// and has an older log.
bool Progress::mayGetToLead(ServerId candidate, const ServerSet& standing) const {
  const auto isHeir = [&](ServerId each) {
    return seen(each).settings.beyond.canLead && seen(each).configuration.isVoter(candidate) &&
           seen(candidate).configuration.isVoter(each) && wouldVote(each, {candidate}).empty();
  };
  return seen(candidate).settings.beyond.canLead ||
         (seen(candidate).configuration.isVoter(candidate) && !those(standing, isHeir).empty());
}

// Whether `servers` are a majority in the configuration of each one that may start elections, and
// all that may are members of it: only these receive heartbeats. A removed server that does not
// know of its removal disturbs them. One of them must be able to win: the newest log may be that of
// a server that has no vote any more, although the others do not know that yet.
bool Progress::canAgree(const ServerSet& servers) const {
  const ServerSet standing = those(servers, [&](ServerId each) { return seen(each).stands; });
  bool canWin = false;
  for (ServerId each : standing) {
    const Configuration& its = seen(each).configuration;
    if (!isMajority(servers, its) || !(standing - its.members()).empty()) return false;
    canWin = canWin || (isMajority(wouldVote(each, servers), its) && mayGetToLead(each, standing));
  }
  return canWin;
}

// A connected majority that no other running server can reach. Each of its members is reached by
// exactly these servers. Empty if there is none.
ServerSet Progress::connectedMajority() const {
  const ServerSet up = running();
  for (ServerId server : up) {
    const ServerSet core = reaching(server, up);
    if (canAgree(core) && connected(core)) return core;
  }
  return {};
}

Duration Progress::slowest(const ServerSet& servers) const {
  Duration most = Duration(0);
  for (ServerId from : servers) {
    for (ServerId to : servers) {
      if (from != to) most = std::max(most, link(from, to).latencyMax);
    }
  }
  return most;
}

// 1 and 2: whether an elected server becomes leader in time, and stays leader.
bool Progress::timely(const ServerSet& servers) const {
  const Duration message = slowest(servers);
  Duration least = Duration::max();
  Duration heartbeat = Duration(0);
  bool checked = false;  // whether a leader needs answers to its heartbeats
  for (ServerId each : servers) {
    checked |= seen(each).settings.beyond.checkQuorum;
    least = std::min(least, seen(each).settings.electionTimeoutMin);
    heartbeat = std::max(heartbeat, seen(each).settings.heartbeatInterval);
  }
  const Duration election = 3 * message + 2 * settings_.diskLatencyMax;
  if (checked) heartbeat += message + 2 * settings_.diskLatencyMax;
  return election < least && heartbeat + message < least;
}

std::optional<Duration> Progress::boundFor(const ServerSet& servers) const {
  if (!canAgree(servers) || settings_.disksQueue) return std::nullopt;
  if (servers.size() > 1 && !timely(servers)) return std::nullopt;
  const Duration message = slowest(servers);
  const Duration disk = settings_.diskLatencyMax;
  Duration window = message + 2 * disk;
  Duration withheld = Duration(0);  // the longest time that a server withholds its vote
  std::int64_t lost = 2;            // attempts
  for (ServerId each : servers) {
    const Settings& its = seen(each).settings;
    const SettingsExtensions& more = its.beyond;
    // Or it steps down because of the usual speed of its disk.
    if (more.writeTimeout != Duration(0) && more.writeTimeout <= disk) return std::nullopt;
    if (!more.canLead) lost = 2 + attemptsBeforeStandingIn;
    if (more.preVote) window = 3 * message + 4 * disk;
    if (more.preVote || more.leaderStickiness) {
      withheld = std::max(withheld, its.electionTimeoutMin);
    }
  }
  const auto settingsOf = [&](ServerId id) -> const Settings& { return seen(id).settings; };
  Duration attempt = Duration(0);
  std::uint64_t chance = certain;
  for (ServerId x : servers) {
    attempt = std::max(attempt, settingsOf(x).electionTimeoutMax + window);
    chance = std::min(chance, chanceOf(x, servers, window, settingsOf));
  }
  if (chance == 0) return std::nullopt;
  if (settings_.bound != Duration(0)) return settings_.bound;
  const std::optional<std::int64_t> needed = attempts(chance);
  if (!needed) return std::nullopt;
  if (withheld != Duration(0)) withheld += 2 * attempt;
  return attempt * (*needed + lost) + withheld + 3 * message + 2 * disk;
}

std::optional<Duration> Progress::bound() const { return boundFor(connectedMajority()); }

}  // namespace raft::properties
