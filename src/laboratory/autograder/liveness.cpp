// The liveness rules: a leader is elected, and commands are applied. They hold only for a connected
// majority on a good network.
#include <algorithm>
#include <map>

#include "autograder/diagnosis.h"
#include "autograder/limits.h"
#include "autograder/trial.h"

namespace raft::autograder {
namespace {

// Whether a message from before `begin` has arrived later than a good network would deliver it.
bool hasLateMessage(const Record& record, Time begin) {
  return std::ranges::any_of(record.events, [&](const Event& event) {
    const auto* step = std::get_if<Step>(&event.what);
    return step && step->cause == Step::Cause::Message &&
           event.time > begin + record.timeout / 10 && record.messages[step->message].sent < begin;
  });
}

// Whether the servers answer each other without end, which would take minutes of real time.
bool isStorm(const Record& record, Time now) {
  const std::vector<Message>& messages = record.messages;
  return messages.size() > stormMessages &&
         messages[messages.size() - stormMessages].sent > now - record.timeout;
}

}  // namespace

// A majority of running servers with fast, reliable links among them, and no link to any other
// running server. Empty if there is none.
ServerSet Trial::connectedMajority() const {
  const sim::Network& network = run_.world().network();
  const auto isGood = [&](ServerId from, ServerId to) {
    const trace::Link& link = network.link(from, to);
    return network.isUp(from, to) && link.lossPerMillion == 0 && link.duplicatePerMillion == 0 &&
           link.latencyMax <= ms(5) && !link.bitsPerSecond;
  };
  const ServerSet up = running();
  for (const ServerId first : up) {
    const ServerSet group = those(up, [&](ServerId id) { return network.isUp(first, id); });
    const ServerSet faulty = those(group, [&](ServerId from) {
      return !those(up - ServerSet{from}, [&](ServerId to) {
                return group.contains(to) ? !isGood(from, to)
                                          : network.isUp(from, to) || network.isUp(to, from);
              }).empty();
    });
    if (faulty.empty() && group.size() >= majority()) return group;
  }
  return {};
}

// If no server reports to be leader, guesses the one that has recently sent most messages.
ServerId Trial::likelyLeader(const ServerSet& group) const {
  if (const std::optional<ServerId> leader = leaderOf(group)) return *leader;
  std::map<ServerId, std::uint64_t> sent;
  for (const ServerId id : group) sent[id] = 0;
  const std::vector<Message>& messages = record().messages;
  for (auto each = messages.rbegin(); each != messages.rend(); ++each) {
    if (each->sent < now_ - ms(150)) break;
    if (group.contains(each->from)) ++sent[each->from];
  }
  return std::ranges::max_element(sent, {}, [](const auto& each) { return each.second; })->first;
}

// Whether two legal behaviours together explain why `waiting` apply nothing: a server with a newer
// term ignores the leader, and the servers that hear the leader ignore its RequestVotes.
bool Trial::areShutOut(const ServerSet& group, const ServerSet& waiting, Time since) const {
  const ServerSet leaders =
      those(group, [&](ServerId id) { return state(id).role == RoleName::Leader; });
  const ServerId leader = leaders.size() == 1 ? leaders.last() : likelyLeader(group);
  const std::vector<Message>& messages = record().messages;
  const ServerSet outside = those(waiting - ServerSet{leader}, [&](ServerId id) {
    if (state(id).term) return state(id).term > state(leader).term;
    // If it reports no term, it is recognised by its messages to other followers, which no follower
    // sends.
    return std::ranges::any_of(messages, [&](const Message& each) {
      return each.sent > now_ - timeouts(2) && each.from == id && each.to != leader &&
             each.to != id;
    });
  });
  if (outside == waiting) return group.size() - waiting.size() >= majority();
  // Or the leader lacks a majority without them. Then it has led all the time, and nobody has
  // applied anything.
  const auto changesLeader = [&](const Event& event) {
    const auto* step = std::get_if<Step>(&event.what);
    return step && step->server == leader &&
           event.time > since + timeouts(timeoutsToStayLeader / 2) &&
           step->before.role != step->after.role;
  };
  return waiting == group && leaders.size() == 1 && group.size() - outside.size() < majority() &&
         std::ranges::none_of(record().events, changesLeader);
}

std::optional<Finding> Trial::awaitLeader(const ServerSet& group) {
  const Time begin = now_;
  const auto hasOneLeader = [&] {
    const auto leads = [&](ServerId id) { return state(id).role == RoleName::Leader; };
    const ServerSet leaders = those(group, leads);
    if (leaders.size() != 1 || leaderOf(group)) return leaders.size() == 1;
    const auto follows = [&](ServerId id) { return state(id).term == state(leaders.last()).term; };
    const bool othersAreShutOut =
        now_ - begin > timeouts(timeoutsToElect - 1) && those(group, follows).size() >= majority();
    wasShutOut_ |= othersAreShutOut;
    return othersAreShutOut;
  };
  const Time end = begin + timeouts(timeoutsToElect);
  while (now_ < end) {
    if (runUntil(std::min(ms(100), end - now_), hasOneLeader)) return {};
    if (electsInHaste({cluster_, group, begin, now_})) break;
  }
  return whyNoLeader({cluster_, group, begin, now_});
}

// One election may legally follow another. But once all have followed a leader for a whole timeout,
// nothing may depose it.
std::optional<Finding> Trial::awaitStableLeader(const ServerSet& group) {
  const Time begin = now_;
  while (now_ - begin < timeouts(timeoutsToElect)) {
    if (std::optional<Finding> finding = awaitLeader(group)) return finding;
    const ServerId leader = likelyLeader(group);
    const std::optional<std::uint64_t> term = state(leader).term;
    std::optional<Time> followed;
    const auto isDeposed = [&] {
      if (leaderOf(group) != leader || state(leader).term != term) return true;
      const auto follows = [&](ServerId id) {
        return term && state(id).term == term && state(id).role == RoleName::Follower;
      };
      if (!followed && those(group, follows).size() + 1 == group.size()) followed = now_;
      return false;
    };
    if (!runUntil(timeouts(timeoutsToStayLeader), isDeposed)) return {};
    const bool wasSettled = followed && now_ - *followed > timeouts(1) + ms(20);
    if (wasSettled && !hasLateMessage(record(), begin)) break;
  }
  return whyNoLeader({cluster_, group, begin, now_});
}

// Proposes repeatedly: without a no-op, a leader commits no entry of an earlier term by itself, and
// some programs commit or apply an entry only with the next one.
std::optional<Finding> Trial::awaitCommand(const ServerSet& group, bool everywhere) {
  const Time begin = now_;
  const std::uint64_t earlier = record().commands.size();
  const Time end = begin + timeouts(timeoutsToApply + static_cast<std::int64_t>(earlier));
  const auto haveApplied = [&] {
    return those(group, [&](ServerId id) { return cluster_.newestApplied(id) > earlier; });
  };
  const auto isDone = [&] { return everywhere ? haveApplied() == group : !haveApplied().empty(); };
  for (bool first = true; now_ < end; first = false) {
    // A program whose roles are wrong still gets its commands.
    if (reportsRoles()) runUntil(timeouts(2), [&] { return leaderOf(group).has_value(); });
    const std::optional<ServerId> leader = leaderOf(group);
    const ServerSet targets = leader || first ? ServerSet{likelyLeader(group)} : group;
    for (const ServerId id : targets) propose(id);
    runUntil(std::max(std::min(timeouts(1), end - now_), Duration(0)),
             [&] { return isDone() || (leader && leaderOf(group) != leader); });
    if (isDone()) return {};
    if (electsInHaste({cluster_, group, begin, now_})) break;
    if (now_ - begin > timeouts(timeoutsToStayLeader) &&
        areShutOut(group, group - haveApplied(), begin)) {
      wasShutOut_ = true;
      return {};
    }
    if (now_ - begin > timeouts(timeoutsToStayLeader) && isStorm(record(), now_)) break;
  }
  return whyNoProgress({cluster_, group, begin, now_}, earlier);
}

}  // namespace raft::autograder
