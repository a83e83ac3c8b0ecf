// The rules about what must happen: a leader, and progress. They hold only for a connected majority
// on a good network, and allow far more time than a correct program needs.
#include <algorithm>
#include <map>

#include "grade/diagnosis.h"
#include "grade/trial.h"

namespace raft::grade {
namespace {

// In election timeouts.
constexpr std::int64_t timeToElect = 30;
constexpr std::int64_t timeToStay = 10;
constexpr std::int64_t timeToApply = 40;  // and one more for each earlier command

// Whether a message from before `begin` has arrived later than a good network would deliver it.
bool hasHeardOfThePast(const Record& record, Time begin) {
  return std::ranges::any_of(record.events, [&](const Event& event) {
    const auto* step = std::get_if<Step>(&event.what);
    return step && step->cause == Step::Cause::Message &&
           event.time > begin + record.timeout / 10 && record.messages[step->message].sent < begin;
  });
}

}  // namespace

ServerId Trial::demand(Demand demand) {
  const ServerSet group = connectedMajority();
  if (group.empty()) throw Over();
  const Time begin = now_;
  const std::size_t steps = script_.scenario.steps.size();
  const std::uint64_t commands = record().commands.size();
  std::optional<Finding> finding;
  if (demand == Demand::Leader && tellsRoles()) {
    finding = awaitLeader(group);
  } else if (demand == Demand::StableLeader && tellsRoles()) {
    finding = awaitStableLeader(group);
  } else {
    finding = awaitCommand(group, demand == Demand::Progress);
  }
  if (!finding) {
    const bool hasApplied = record().commands.size() > commands && !leaderOf(group);
    return hasApplied && group.contains(cluster_.firstToApply()) ? cluster_.firstToApply()
                                                                 : likelyLeader(group);
  }
  cluster_.judgeBefore(Time::max());
  endIfOver();
  cluster_.fail(*std::move(finding));
  // The demand replaces its offers: without some of them, a correct program might fail, too.
  script_.scenario.steps.resize(steps);
  script_.scenario.until = begin;
  script_.demand = demand;
  throw Over();
}

// Running servers with quick, faultless links among them, and none to another running server.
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

// Without roles: a leader sends more messages than any follower.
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

// Whether two legal choices explain why these servers wait: one in a newer term ignores the leader,
// and those that hear the leader ignore its requests for votes.
bool Trial::areShutOut(const ServerSet& group, const ServerSet& waiting, Time since) const {
  const ServerSet leaders =
      those(group, [&](ServerId id) { return state(id).role == RoleName::Leader; });
  const ServerId leader = leaders.size() == 1 ? leaders.last() : likelyLeader(group);
  const std::vector<Message>& messages = record().messages;
  const ServerSet outside = those(waiting - ServerSet{leader}, [&](ServerId id) {
    if (state(id).term) return state(id).term > state(leader).term;
    // Without terms, it shows by what no follower does: it writes to other followers.
    return std::ranges::any_of(messages, [&](const Message& each) {
      return each.sent > now_ - timeouts(2) && each.from == id && each.to != leader &&
             each.to != id;
    });
  });
  if (outside == waiting) return group.size() - waiting.size() >= majority();
  // The leader may need them. Then it has led all the time, while nobody applied anything.
  const auto changesLeader = [&](const Event& event) {
    const auto* step = std::get_if<Step>(&event.what);
    return step && step->server == leader && event.time > since + timeouts(timeToStay / 2) &&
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
        now_ - begin > timeouts(timeToElect - 1) && those(group, follows).size() >= majority();
    wasShutOut_ |= othersAreShutOut;
    return othersAreShutOut;
  };
  if (until(timeouts(timeToElect), hasOneLeader)) return {};
  return whyNoLeader({cluster_, group, begin, now_});
}

// An election may follow another at once. But when all have followed a leader for a whole timeout,
// nothing is left that could depose it.
std::optional<Finding> Trial::awaitStableLeader(const ServerSet& group) {
  const Time begin = now_;
  while (now_ - begin < timeouts(timeToElect)) {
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
    if (!until(timeouts(timeToStay), isDeposed)) return {};
    const bool wasSettled = followed && now_ - *followed > timeouts(1) + ms(20);
    if (wasSettled && !hasHeardOfThePast(record(), begin)) break;
  }
  return whyNoLeader({cluster_, group, begin, now_});
}

// Offers again and again: without a no-op, a leader commits nothing old by itself, and some commit
// or apply an entry only with the next one.
std::optional<Finding> Trial::awaitCommand(const ServerSet& group, bool everywhere) {
  const Time begin = now_;
  const std::uint64_t earlier = record().commands.size();
  const Time end = begin + timeouts(timeToApply + static_cast<std::int64_t>(earlier));
  const auto haveApplied = [&] {
    return those(group, [&](ServerId id) { return cluster_.newestApplied(id) > earlier; });
  };
  const auto isDone = [&] { return everywhere ? haveApplied() == group : !haveApplied().empty(); };
  for (bool first = true; now_ < end; first = false) {
    // A program whose roles are wrong still gets its commands.
    if (tellsRoles()) until(timeouts(2), [&] { return leaderOf(group).has_value(); });
    const std::optional<ServerId> leader = leaderOf(group);
    const ServerSet asked = leader || first ? ServerSet{likelyLeader(group)} : group;
    for (const ServerId id : asked) offer(id);
    until(std::max(std::min(timeouts(1), end - now_), Duration(0)),
          [&] { return isDone() || (leader && leaderOf(group) != leader); });
    if (isDone()) return {};
    if (now_ - begin > timeouts(timeToStay) && areShutOut(group, group - haveApplied(), begin)) {
      wasShutOut_ = true;
      return {};
    }
  }
  return whyNoProgress({cluster_, group, begin, now_}, earlier);
}

}  // namespace raft::grade
