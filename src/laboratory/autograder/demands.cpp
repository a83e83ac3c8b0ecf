// What a test may demand of a connected majority on a good network. liveness.cpp has the demands
// for a leader and for a command.
#include <algorithm>
#include <format>
#include <ranges>

#include "autograder/clerks.h"
#include "autograder/diagnosis.h"
#include "autograder/limits.h"
#include "autograder/trial.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

// Whether `leader` has led the group undisturbed since the command was offered. Otherwise the group
// may need a further command: a new leader commits no earlier entry by itself.
bool hasLedSince(const Trial& trial, const ServerSet& group, ServerId leader, std::uint64_t id) {
  const Record& record = trial.record();
  const std::optional<std::uint64_t> term = trial.state(leader).term;
  if (trial.state(leader).role.value_or(RoleName::Leader) != RoleName::Leader) return false;
  if (!those(group, [&](ServerId each) { return trial.state(each).term != term; }).empty()) {
    return false;
  }
  for (const Event& event : std::views::reverse(record.events)) {
    const auto* step = std::get_if<Step>(&event.what);
    if (std::holds_alternative<Crash>(event.what)) return false;
    if (!step) continue;
    if (step->cause == Step::Cause::Restart) return false;
    if (step->cause == Step::Cause::Command && step->message == id) {
      return step->server == leader && step->before.term == term;
    }
    // Without terms, a message from one follower to another is the sign of an election.
    const auto passesLeader = [&](std::uint64_t message) {
      const ServerId to = record.messages[message].to;
      return step->server != leader && to != leader && to != step->server;
    };
    if (!term && std::ranges::any_of(step->sent, passesLeader)) return false;
  }
  return false;
}

// What keeps a server from applying the leader's last entry, as far as it tells.
Advice adviceForLastCommand(const ReportedState& own, const ReportedState& leader) {
  if (!own.log || !leader.log || !own.committed || !leader.committed) {
    return "Heartbeats continue without new commands, and must bring each follower up to date.";
  }
  if (*own.log != *leader.log) {
    return "It lacks entries. A leader sends what a follower lacks, also without a new command.";
  }
  if (*own.committed < *leader.committed) {
    return "It has the entry, but has not committed it. A heartbeat without entries tells what is "
           "committed, too (`leaderCommit`).";
  }
  return "It has committed the entry. Apply all that is committed, without waiting for more.";
}

struct Traffic {
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
};

// Measures one command and the two timeouts that follow it.
Traffic trafficOfOneCommand(Trial& trial, ServerId leader) {
  trial.wait(trial.timeouts(1));
  const Record& record = trial.record();
  const std::size_t first = record.messages.size();
  trial.propose(leader);
  trial.wait(trial.timeouts(2));
  Traffic traffic;
  for (const Message& message : record.messages | std::views::drop(first)) {
    if (message.to == message.from) continue;
    ++traffic.messages;
    traffic.bytes += record.lineOf(message).body.size();
  }
  return traffic;
}

}  // namespace

ServerId Trial::demand(Demand demand) {
  const ServerSet group = connectedMajority();
  if (group.empty()) throw RunEnded();
  const Time begin = now_;
  const std::size_t steps = script_.scenario.steps.size();
  const std::uint64_t commands = record().commands.size();
  commands_ = commands;  // so that a replay proposes the same
  if (std::optional<Finding> finding = await(demand, group)) {
    cluster_.judgeBefore(Time::max());
    throwIfOver();
    cluster_.report(*std::move(finding));
  }
  if (!cluster_.isOver()) {
    const bool hasApplied = record().commands.size() > commands && !leaderOf(group);
    return hasApplied && group.contains(cluster_.firstToApply()) ? cluster_.firstToApply()
                                                                 : likelyLeader(group);
  }
  // The script records the demand instead of the commands that it proposed. If the shrinker removed
  // some of those, a correct program might fail, too.
  script_.scenario.steps.resize(steps);
  script_.scenario.until = begin;
  script_.demand = demand;
  throw RunEnded();
}

std::optional<Finding> Trial::await(Demand demand, const ServerSet& group) {
  switch (demand) {
    case Demand::Leader: return reportsRoles() ? awaitLeader(group) : awaitCommand(group, false);
    case Demand::StableLeader:
      return reportsRoles() ? awaitStableLeader(group) : awaitCommand(group, false);
    case Demand::Command: return awaitCommand(group, false);
    case Demand::Progress: return awaitCommand(group, true);
    case Demand::LastCommand: return awaitLastCommand(group);
    case Demand::FewMessages: return awaitFewMessages(group);
    case Demand::SmallStore: return awaitSmallStore(group);
    case Demand::Answers: break;
  }
  return record().parts.hasClerks() ? awaitClerks(group) : awaitAnswers(group);
}

std::optional<Finding> Trial::awaitLastCommand(const ServerSet& group) {
  const std::uint64_t id = record().commands.size();
  if (id == 0) return {};
  const std::string command = record().commands.back();
  if (cluster_.requests().idOf(command) != id) return {};  // a duplicate may be ignored
  const auto waiting = [&] {
    return those(group, [&](ServerId each) { return cluster_.newestApplied(each) < id; });
  };
  const Time begin = now_;
  while (now_ - begin < timeouts(timeoutsToApply + static_cast<std::int64_t>(id))) {
    if (runUntil(timeouts(2), [&] { return waiting().empty(); })) return {};
    if (!hasLedSince(*this, group, likelyLeader(group), id)) return {};
  }
  const ServerId leader = likelyLeader(group);
  const std::string span = spanText(now_ - begin);
  if (const ServerSet behind = waiting(); behind != group) {
    const ServerId one = *behind.begin();
    const ServerId other = behind.contains(leader) ? cluster_.firstToApply() : leader;
    return findingOf(rule::lastCommand, now_, {one, leader},
                     std::format("{} applied the last command, {}, but {} did not, in {} on a good "
                                 "network.",
                                 other, command, one, span),
                     adviceOnSnapshot({cluster_, group, begin, now_}, one, leader)
                         .value_or(adviceForLastCommand(state(one), state(leader))));
  }
  // A leader may drop a command. But one that the next command brings to light was held back.
  propose(leader);
  if (!runUntil(timeouts(2), [&] { return cluster_.requests().isApplied(id); })) return {};
  return findingOf(rule::lastCommand, now_, {leader},
                   std::format("Nobody applied {} in {} on a good network, until a further command "
                               "came.",
                               command, span),
                   "A leader commits and applies an entry as soon as a majority has it.");
}

std::optional<Finding> Trial::awaitFewMessages(const ServerSet& group) {
  constexpr std::uint32_t moreCommands = 40;
  if (std::optional<Finding> finding = awaitCommand(group, true)) return finding;
  const Traffic first = trafficOfOneCommand(*this, likelyLeader(group));
  const std::uint64_t followers = std::max<std::uint32_t>(record().servers - 1, 1);
  if (first.messages > 2 * maxCalmMessages * followers) {
    return findingOf(
        rule::in("§5.2", rule::traffic), now_, {},
        std::format("The servers sent {} messages in {}, for one command.", first.messages,
                    spanText(timeouts(2))),
        std::format("With a heartbeat every {}, and its response, about {} are enough.",
                    spanText(ms(50)), 26 * followers));
  }
  for (std::uint32_t i = 0; i < moreCommands; i += 2) {
    propose(likelyLeader(group), 2);
    wait(ms(12));
  }
  if (std::optional<Finding> finding = awaitCommand(group, true)) return finding;
  const Traffic later = trafficOfOneCommand(*this, likelyLeader(group));
  if (first.bytes == 0 || later.bytes <= maxCalmBytesGrowth * first.bytes) return {};
  return findingOf(
      rule::traffic, now_, {},
      std::format("The messages for one command had {} bytes at first, and {} after {} "
                  "further commands.",
                  first.bytes, later.bytes, moreCommands),
      "They need not grow with the log. Figure 2 sends only the \"log entries starting "
      "at nextIndex\".");
}

std::optional<Finding> Trial::awaitSmallStore(const ServerSet& group) {
  const bool hasClerks = record().parts.hasClerks();
  if (auto finding = hasClerks ? awaitClerks(group) : awaitCommand(group, true)) return finding;
  if (!record().parts.snapshots || wasShutOut_) return {};
  const auto large = [&] {
    return those(group, [&](ServerId id) { return cluster_.storedGrowth(id) > maxStoredGrowth; });
  };
  // A program may take its snapshots on a timer.
  for (std::int64_t i = 0; i < timeoutsToStayLeader && !large().empty(); ++i) wait(timeouts(1));
  if (large().empty()) return {};
  const ServerId server = *large().begin();
  return findingOf(
      rule::size, now_, {server},
      std::format("{} stores {} bytes after {} commands, which it has applied.", server,
                  cluster_.storedGrowth(server), record().commands.size()),
      std::format("The limit is {} bytes. Each server takes a snapshot {} "
                  "at the latest, and stores only that and the entries after it.",
                  maxStoredGrowth,
                  hasClerks ? "when Raft's state reaches maxraftstate"
                            : std::format("after {} entries", maxEntriesBetweenSnapshots)));
}

// Asks the likely leader once in each timeout, until `ask` returns that it has got a reply. Now and
// then it offers a command, since a leader without a no-op needs one to serve reads.
bool Trial::awaitReply(const ServerSet& group, const std::function<bool(ServerId)>& ask) {
  for (std::int64_t i = 0; i < timeoutsToApply; ++i) {
    if (i % 4 == 3) propose(likelyLeader(group));
    if (ask(likelyLeader(group))) return true;
  }
  return false;
}

std::optional<Finding> Trial::awaitAnswers(const ServerSet& group) {
  if (std::optional<Finding> finding = awaitCommand(group, false)) return finding;
  if (!record().parts.clients || wasShutOut_) return {};
  const Requests& requests = cluster_.requests();
  const auto gets = [&](std::uint64_t id, std::uint64_t replies) {
    return runUntil(timeouts(1), [&] { return requests.repliesTo(id) > replies; });
  };
  const auto say = [&](const std::string& what, Advice advice) {
    return findingOf(rule::answers, now_, {likelyLeader(group)},
                     std::format("{} got no reply in {} on a good network.", what,
                                 spanText(timeouts(timeoutsToApply))),
                     std::move(advice));
  };
  const std::string command = newCommand();
  offer(likelyLeader(group), {command});
  const std::uint64_t id = requests.idOf(command);
  const auto retries = [&](ServerId server) {
    const std::uint64_t replies = requests.repliesTo(id);
    retry(server, command);
    return gets(id, replies);
  };
  if (!gets(id, 0) && !awaitReply(group, retries)) {
    return say("The command " + command, "A leader replies when it has applied a command.");
  }
  if (!awaitReply(group, retries)) {
    return say("A retry of " + command,
               "The first reply may be lost. Reply again, without applying the command again.");
  }
  const auto reads = [&](ServerId server) {
    read(server, keyOf(command));
    return gets(firstReadId + record().reads.size() - 1, 0);
  };
  if (awaitReply(group, reads)) return {};
  return say(std::format("A read of {}", keyOf(command)),
             "A leader replies to a read with its `id` and the key's `value`.");
}

// A clerk's next call waits for its last one, so each call that returns begins the wait again.
std::optional<Finding> Trial::awaitClerks(const ServerSet& group) {
  const ServerId node = clerksNodeOf(record());
  if (!group.contains(node) || 2 * (group.size() - 1) <= record().servers - 1) return {};
  for (std::uint64_t id = 1; id <= record().commands.size(); ++id) {
    const auto hasReturned = [&] { return cluster_.requests().repliesTo(id) != 0; };
    if (runUntil(timeouts(timeoutsToApply), hasReturned)) continue;
    const std::string sentence = std::format("{} did not return in {} on a good network.",
                                             textOf(clerkCallOf(record().commands[id - 1])),
                                             spanText(timeouts(timeoutsToApply)));
    const std::optional<ServerId> leader = leaderOf(group);
    if (!leader)
      return findingOf(rule::answers, now_, {}, sentence + " No server leads.",
                       "Pass the tests of Raft first.");
    return findingOf(
        rule::answers, now_, {node, *leader}, sentence,
        "A clerk tries one server after another. The leader answers when it has applied "
        "the request, and also answers a retry of one that is applied.");
  }
  return {};
}

}  // namespace raft::autograder
