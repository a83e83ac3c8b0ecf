// The tests of a program that has announced clients (§8). They read and write one key.
#include <algorithm>

#include "autograder/cases/cases.h"

namespace raft::autograder {
namespace {

constexpr std::string_view key = "k";

// Runs until the instant at which the command gets its reply. Returns the command.
std::string write(Trial& trial, ServerId leader) {
  std::string command = trial.newCommand(key);
  trial.offer(leader, {command});
  const Requests& requests = trial.cluster().requests();
  trial.runUntil(trial.timeouts(1),
                 [&] { return requests.repliesTo(requests.idOf(command)) != 0; });
  return command;
}

void readAt(Trial& trial, const ServerSet& servers) {
  for (const ServerId id : servers) trial.read(id, key);
}

// The command is retried at the next leader: before that knows it as applied, and afterwards.
void retryAtNextLeader(Trial& trial, ServerId leader, const std::string& command) {
  const ServerSet others = trial.all() - ServerSet{leader};
  if (const std::optional<ServerId> next = electAny(trial, others)) trial.retry(*next, command);
  trial.retry(replicate(trial), command);
  trial.wait(trial.ms(60));
  trial.heal();
}

// All messages that are on their way are lost. That is too brief for an election.
void loseMessages(Trial& trial, const ServerSet& group) {
  trial.partition({});
  trial.wait(trial.latency());
  trial.partition({group});
}

// A leader may number its rounds of confirmation anew after a restart, so that old responses fit.
ServerId reelectAfterReads(Trial& trial, ServerId leader) {
  for (int i = 0; i < 4; ++i) {
    readAt(trial, {leader});
    trial.wait(trial.ms(12));
  }
  reboot(trial, trial.all(), trial.ms(20));
  elect(trial, leader, trial.all(), 2);
  return replicate(trial);
}

// Whether a deposed leader learns of the new term only after a read on the healed network.
bool hearsLate(const Trial& trial) { return trial.record().seed % 4 == 3; }

// The minority answers at once, or after the next heartbeat. Its copies come first, since those of
// the others end with the new term.
void repeatResponses(Trial& trial, ServerId old, const ServerSet& minority) {
  for (const ServerId id : minority - ServerSet{old}) {
    trial.wait(trial.ms(60));
    trial.redeliver({old, id});
  }
  if (!hearsLate(trial)) trial.redeliver({old});
}

// What the voters know of their leader when a rival asks them.
enum class Voters : std::uint8_t { JustHeardIt, HeardItEarlier, Restarted };

// One follower loses its link to the leader, and stands while the others still renew any lease.
// If they elect it, the old leader gets a read right after the first write of the new one.
void electDuringLease(Trial& trial, Voters voters) {
  const ServerId old = trial.demand(Demand::Progress);
  const ServerSet others = trial.all() - ServerSet{old};
  const ServerId rival = randomServer(trial, others);
  trial.cut(old, rival);
  trial.cut(rival, old);
  const auto stands = [&] {
    const Step* step = trial.cluster().stepAt(trial.now(), rival);
    return step && step->cause == Step::Cause::Time && step->sent.size() > 1;
  };
  for (int i = 0; i < 8 && !trial.runUntil(trial.ms(50), stands); ++i) {
    if (voters == Voters::HeardItEarlier && i == 2) trial.partition({others});
    readAt(trial, {old});  // some programs renew a lease only for a read
  }
  trial.partition({others});
  if (voters == Voters::Restarted) reboot(trial, others - ServerSet{rival}, {});
  trial.runUntil(trial.reportsRoles() ? trial.ms(100) : 4 * trial.latency(),
                 [&] { return trial.leaderOf(others).has_value(); });
  write(trial, trial.leaderOf(others).value_or(rival));
  readAt(trial, {old});
  trial.wait(trial.ms(20));
  trial.heal();
}

}  // namespace

// The followers, and so the next leader, do not yet know that the last write is committed.
bool testRead(Trial& trial) {
  readAt(trial, {replicate(trial)});
  trial.demand(Demand::Answers);
  for (int i = 0; i < 2; ++i) {
    const ServerId leader = trial.demand(Demand::Progress);
    write(trial, leader);
    trial.partition({trial.all() - ServerSet{leader}});
    readAt(trial, trial.all());
    if (const std::optional<ServerId> next = electAny(trial, trial.all() - ServerSet{leader})) {
      if (i == 1) loseMessages(trial, trial.all() - ServerSet{leader});  // such as its no-op
      readAt(trial, {*next});
      trial.wait(trial.ms(60));
      readAt(trial, {*next});
    }
    trial.demand(Demand::Answers);
    trial.heal();
  }
  // A read whose messages are lost must not block later ones.
  readAt(trial, {trial.demand(Demand::Progress)});
  loseMessages(trial, trial.all());
  trial.demand(Demand::Answers);
  // A retry and a read right behind a write that cannot commit.
  const ServerId leader = trial.demand(Demand::Progress);
  isolateLeader(trial, leader, 0);
  const std::string lost = trial.newCommand(key);
  trial.offer(leader, {lost});
  trial.retry(leader, lost);
  readAt(trial, {leader});
  replicate(trial);
  recover(trial);
  return true;
}

// The old leader runs on, or is stopped. It gets old responses, and then hears of the new term.
bool testDeposedRead(Trial& trial) {
  bool isDeposed = false;
  for (const bool stops : {false, true}) {
    ServerId old = trial.demand(Demand::Answers);
    if (!stops && trial.record().seed % 2 == 0) old = reelectAfterReads(trial, old);
    write(trial, old);
    readAt(trial, {old});
    trial.wait(stops ? trial.latency() : trial.ms(60));
    const ServerSet others = isolateLeader(trial, old, 0);
    readAt(trial, {old});
    if (stops) trial.stop({old});
    const std::optional<ServerId> next =
        stops ? electAny(trial, others) : trial.demand(Demand::Leader);
    const ServerId leader = next && trial.reportsRoles() ? *next : replicate(trial);
    // The old leader may then catch up in several steps, while its reads still wait.
    if (stops && hearsLate(trial)) {
      trial.propose(leader, 12);
      trial.wait(trial.ms(60));
    }
    const std::string command = write(trial, leader);
    const Requests& requests = trial.cluster().requests();
    isDeposed |= requests.repliesTo(requests.idOf(command)) != 0;
    trial.resume({old});
    readAt(trial, trial.all() - others);
    if (!trial.assumesOrder()) repeatResponses(trial, old, trial.all() - others);
    trial.wait(trial.ms(60));
    trial.heal();
    readAt(trial, {old});
    if (stops && hearsLate(trial) && !trial.assumesOrder()) trial.redeliver({old});
    trial.wait(trial.ms(120));
  }
  for (const Voters voters : {Voters::JustHeardIt, Voters::HeardItEarlier, Voters::Restarted}) {
    electDuringLease(trial, voters);
  }
  recover(trial);
  return isDeposed;
}

bool testRetry(Trial& trial) {
  // Before the reply, and after the client's next command.
  ServerId leader = trial.demand(Demand::Answers);
  const std::string first = trial.newCommand(key);
  trial.offer(leader, {first});
  trial.retry(leader, first);
  trial.wait(trial.ms(120));
  write(trial, leader);
  trial.retry(leader, first);
  // The followers have the entry, but the leader fails before it commits.
  leader = trial.demand(Demand::Progress);
  const std::string second = trial.newCommand(key);
  trial.offer(leader, {second});
  trial.wait(trial.ms(6));
  retryAtNextLeader(trial, leader, second);
  // A server that has restarted, or has got the command in a snapshot, must know it, too.
  leader = trial.demand(Demand::Progress);
  const ServerId laggard = randomServer(trial, trial.all() - ServerSet{leader});
  trial.partition({trial.all() - ServerSet{laggard}});
  const std::string third = write(trial, leader);
  if (trial.record().parts.snapshots) leaveBehindSnapshot(trial, laggard);
  trial.heal();
  trial.retry(trial.demand(Demand::Progress), third);
  trial.demand(Demand::Progress);
  reboot(trial, trial.all(), trial.ms(20));
  leader = replicate(trial);
  for (const std::string& command : {first, second, third}) trial.retry(leader, command);
  readAt(trial, {replicate(trial)});
  recover(trial);
  return true;
}

bool testManyClients(Trial& trial) {
  std::vector<std::string> written = {write(trial, replicate(trial))};
  trial.changeLinks({.lossPerMillion = 100'000});
  for (int round = 0; round < 8; ++round) {
    changePartition(trial);
    if (round % 4 == 3) reboot(trial, randomSubset(trial, trial.all(), 1), trial.ms(20));
    for (int i = 0; i < 4; ++i) {
      for (const ServerId id : trial.running()) {
        const bool leads = trial.state(id).role.value_or(RoleName::Leader) == RoleName::Leader;
        if (!leads && trial.random().below(4) != 0) continue;
        if (trial.random().below(3) == 0)
          trial.retry(id, written[trial.random().below(written.size())]);
        if (trial.random().below(2) == 0)
          trial.offer(id, {written.emplace_back(trial.newCommand(key))});
        trial.read(id, key);
      }
      trial.wait(trial.ms(randomBetween(trial, 1, 120)));
    }
  }
  trial.restoreLinks();
  recover(trial);
  trial.demand(Demand::Answers);
  return true;
}

}  // namespace raft::autograder
