// The causes of a stall that show without any state: timers, and messages that get no answer.
#include <algorithm>
#include <format>
#include <set>

#include "autograder/diagnosis.h"
#include "autograder/story/phrases.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

// The modules ask for this `wake` when no timer runs.
constexpr Duration wakeWithoutTimer = std::chrono::days(1);

bool tellsRoles(const Stall& stall) {
  return stall.cluster.state(stall.group.last()).role.has_value();
}

std::string timeoutsText(const Record& record) {
  return std::format("The grader expects election timeouts of up to {}.", spanText(record.timeout));
}

// For a run in which nobody has sent anything, or started an election.
Finding whySilent(const Stall& stall, const Steps& steps) {
  const std::string sentence =
      std::format("Nobody {} in {}.", tellsRoles(stall) ? "became a candidate" : "sent a message",
                  spanText(stall.span()));
  const auto say = [&](const std::string& more, Advice advice) {
    return findingOf(rule::aLeader, stall.now, {}, sentence + more, std::move(advice));
  };
  const Seen& first = steps.front();
  const Steps woken = where(steps, [&](const Seen& each) {
    return each.server == first.server && each.step->cause == Step::Cause::Time;
  });
  if (!woken.empty()) {
    return say(std::format(" {} was woken {}.", first.server,
                           woken.size() == 1 ? "once" : std::format("{} times", woken.size())),
               "A follower starts an election when its election timeout has passed.");
  }
  const Duration wait = first.step->wake.value_or(first.time) - first.time;
  if (wait == wakeWithoutTimer || first.step->wake >= Time(maxWake)) {
    return say("", "Set an election timer when the server starts (§5.2).");
  }
  return say(std::format(" {} asks to be woken only after {}.", first.server, spanText(wait)),
             "Times are milliseconds. " + timeoutsText(stall.record()));
}

std::optional<Finding> whyHasty(const Stall& stall, const Steps& elections) {
  const Record& record = stall.record();
  if (elections.empty() || (!tellsRoles(stall) && !electsInHaste(stall))) return {};
  const ServerId server = elections.back().server;
  const Steps own = where(elections, [&](const Seen& each) { return each.server == server; });
  if (own.size() < 20) return {};
  const Duration span = own.back().time - own.front().time;
  const Duration gap = span / (std::ssize(own) - 1);
  if (gap > record.timeout / 15) return {};
  const std::string sentence = std::format(
      "{} {} {} times in {}: about every {}. An answer needs longer, or is soon out of date.",
      server, tellsRoles(stall) ? "started an election" : "sent to all others", own.size(),
      spanText(span), spanText(gap));
  const Steps ever = electionsIn(record, stepsOf(record, stall.group));
  if (!ever.empty() && ever.front().time.sinceOrigin() > record.timeout / 10) {
    return findingOf(rule::aLeader, stall.now, {server}, sentence,
                     "A candidate restarts its election timer, and waits a whole timeout.");
  }
  return findingOf(rule::in("§5.6", rule::aLeader), stall.now, {server}, sentence,
                   "Times are milliseconds. " + timeoutsText(record));
}

// Whether most elections start at the same moment on most servers.
std::optional<Finding> whyTogether(const Stall& stall, const Steps& elections) {
  const Duration timeout = stall.record().timeout;
  std::size_t times = 0;
  std::size_t together = 0;
  bool areAll = true;
  for (std::size_t first = 0, end = 0; first < elections.size(); first = end) {
    ServerSet servers;
    for (; end < elections.size() && elections[end].time - elections[first].time <= timeout / 30;
         ++end) {
      servers.insert(elections[end].server);
    }
    if (2 * servers.size() <= stall.group.size()) continue;
    ++times;
    together += end - first;
    areAll = areAll && servers == stall.group;
  }
  const bool areHeartbeats = timeout * static_cast<std::int64_t>(times) > stall.span() * 4;
  if (times < 5 || 4 * together < 3 * elections.size() || (!tellsRoles(stall) && areHeartbeats))
    return {};
  return findingOf(
      rule::aLeader, stall.now, {},
      std::format("{} servers {} together, {} times.", areAll ? "All" : "Most",
                  tellsRoles(stall) ? "became candidates" : "timed out and sent to all", times),
      "Draw each election timeout at random, again for each election, and with other numbers on "
      "each server.");
}

// A program may queue its input, and answer when it is woken. But it then sends not to all.
bool hasAnswered(const Record& record) {
  std::set<std::pair<ServerId, ServerId>> heard;
  for (const Seen& each : stepsOf(record, ServerSet::firstServers(record.servers))) {
    const ServerSet others = each.receivers - ServerSet{each.server};
    if (each.sending) heard.emplace(each.server, each.sender);
    if (each.sending && others.contains(each.sender)) return true;
    const auto hasAsked = [&](ServerId id) { return heard.contains({each.server, id}); };
    if (each.sending || startsElection(*each.step) || others.size() + 1 == record.servers) continue;
    if (!those(others, hasAsked).empty()) return true;
  }
  return false;
}

std::optional<Finding> whyUnanswered(const Stall& stall, const Steps& steps) {
  const Steps requests = where(steps, [](const Seen& each) {
    return each.sending && each.sender != each.server && each.sending->cause == Step::Cause::Time;
  });
  const Steps astray = where(requests, [](const Seen& each) {
    return !each.receivers.empty() && !each.receivers.contains(each.sender) &&
           !startsElection(*each.step);
  });
  if (astray.size() >= 5 && 4 * astray.size() > requests.size()) {
    const Seen& last = astray.back();
    const bool isToItself = last.receivers == ServerSet{last.server};
    return findingOf(
        rule::aLeader, stall.now, {last.server, last.sender},
        std::format("{} got a message from {}, and then sent only to {}. That happened {} times.",
                    last.server, last.sender, isToItself ? "itself" : namesOf(last.receivers),
                    astray.size()),
        "An answer goes to the sender of the request.");
  }
  if (requests.empty() || hasAnswered(stall.record())) return {};
  const Seen& last = requests.back();
  return findingOf(rule::aLeader, stall.now, {last.server, last.sender},
                   std::format("No server ever answers a message: {} arrived in {}.",
                               requests.size(), spanText(stall.span())),
                   "A server that gets a request for its vote decides, and sends its answer to "
                   "the candidate.");
}

}  // namespace

std::string strayHeartbeatText(const Record& record, const Seen& stray) {
  const SendLine& line = record.lineOf(record.messages[stray.step->sent.back()]);
  return std::format("{} does not lead, but sent {} to {} at {}, as a {}{}.", stray.server,
                     story::labelOf(line).name, namesOf(stray.receivers),
                     story::timeText(stray.time),
                     story::roleText(stray.after().role.value_or(RoleName::Follower)),
                     stray.after().term ? std::format(" in term {}", stray.term()) : "");
}

std::optional<Finding> whyNoExchange(const Stall& stall) {
  const Record& record = stall.record();
  const Steps ever = stepsOf(record, stall.group);
  const Steps steps = stepsOf(stall);
  const Steps elections = electionsIn(record, steps);
  const auto isActive = [](const Seen& each) {
    return !each.receivers.empty() || startsElection(*each.step);
  };
  if (!ever.empty() && std::ranges::none_of(ever, isActive)) return whySilent(stall, ever);
  if (std::optional<Finding> finding = whyHasty(stall, elections)) return finding;
  const auto sendsToOthers = [](const Seen& each) {
    return !(each.receivers - ServerSet{each.server}).empty();
  };
  if (std::ranges::any_of(steps, isActive) && std::ranges::none_of(steps, sendsToOthers)) {
    const auto sends = [](const Seen& each) { return !each.receivers.empty(); };
    return findingOf(
        rule::aLeader, stall.now, {},
        std::format(
            "The {} sent {} in {}.", tellsRoles(stall) ? "candidates" : "servers",
            std::ranges::any_of(steps, sends) ? "messages only to themselves" : "no message",
            spanText(stall.span())),
        "A candidate asks all other servers for their votes.");
  }
  if (std::optional<Finding> finding = whyTogether(stall, elections)) return finding;
  return whyUnanswered(stall, steps);
}

}  // namespace raft::autograder
