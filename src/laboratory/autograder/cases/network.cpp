// The tests with a bad network: random faults, and late messages at chosen moments.
#include <algorithm>

#include "autograder/cases/cases.h"

namespace raft::autograder {
namespace {

// Proposes to each server that reports to be leader, even a deposed one, or that reports no role.
void proposeToLeaders(Trial& trial) {
  for (const ServerId id : trial.running()) {
    if (trial.state(id).role.value_or(RoleName::Leader) == RoleName::Leader) trial.propose(id);
  }
}

void changePartitionsAtRandom(Trial& trial, int rounds) {
  for (int round = 0; round < rounds; ++round) {
    trial.propose(randomServer(trial, trial.all()));  // which need not lead
    changePartition(trial);
    for (int i = 0; i < 2; ++i) {
      proposeToLeaders(trial);
      trial.wait(trial.ms(1 + static_cast<std::int64_t>(trial.random().below(250))));
    }
  }
}

bool hasHappened(const Trial& trial, auto is) {
  return std::ranges::any_of(trial.record().events, is);
}

bool isLostBy(const Event& event, trace::Lost why) {
  const auto* lost = std::get_if<MessageLost>(&event.what);
  return lost && lost->why == why;
}

struct Outsiders {
  ServerId leader;
  ServerId laggard;
  ServerId rival;
};

// Isolates a rival, which then asks for votes in each term, and pauses a laggard. The laggard's log
// stays short, so the up-to-date check never keeps it from voting for the rival.
Outsiders isolateRivalAndLaggard(Trial& trial) {
  const ServerSet all = trial.all();
  const ServerId laggard = randomServer(trial, all - ServerSet{replicate(trial)});
  trial.partition({all - ServerSet{laggard}});
  trial.stop({laggard});
  const ServerId leader = replicate(trial);
  const ServerId rival = randomServer(trial, all - ServerSet{laggard, leader});
  trial.partition({all - ServerSet{laggard, rival}});
  trial.wait(trial.timeouts(4));
  return {leader, laggard, rival};
}

// The rival's RequestVotes arrive late at servers that have elected another.
bool askVotersLate(Trial& trial) {
  const Outsiders outsiders = isolateRivalAndLaggard(trial);
  trial.resume({outsiders.laggard});
  const ServerSet group = trial.all() - ServerSet{outsiders.leader, outsiders.rival};
  if (!electAny(trial, group)) return false;
  trial.runUntil(trial.ms(120),
                 [&] { return trial.state(outsiders.laggard).votedFor == ServerId(0); });
  bool copied = trial.redeliver({outsiders.laggard, outsiders.rival});
  for (const ServerId id : group - ServerSet{outsiders.laggard}) {
    copied |= trial.redeliver({id, outsiders.rival});
  }
  recover(trial);
  return copied;
}

// The rival's RequestVotes arrive late at a candidate that has lost, and follows the winner of its
// term.
void askLoserLate(Trial& trial) {
  const Outsiders outsiders = isolateRivalAndLaggard(trial);
  const ServerSet group = trial.all() - ServerSet{outsiders.laggard, outsiders.rival};
  trial.partition({});
  trial.wait(trial.timeouts(1));  // deposes the leader
  if (const std::optional<ServerId> winner = electAny(trial, group)) {
    const ReportedState& loser = trial.state(outsiders.laggard);
    trial.resume({outsiders.laggard});
    trial.runUntil(trial.timeouts(4), [&] { return loser.term >= trial.state(*winner).term; });
    trial.partition({group | ServerSet{outsiders.laggard}});
    trial.runUntil(trial.ms(120), [&] { return loser.role == RoleName::Follower; });
    trial.redeliver({outsiders.laggard, outsiders.rival});
  }
  recover(trial);
}

// A request for one entry arrives after the next entry is committed, and before the followers learn
// of that. Then the leader is cut off. Followers that cut their log after a request lose it.
void overtakeRequest(Trial& trial) {
  const ServerId leader = trial.demand(Demand::Progress);
  const ServerSet followers = trial.all() - ServerSet{leader};
  const scenario::LinkPatch slow = {.latencyMin = trial.ms(250), .latencyMax = trial.ms(250)};
  const auto awaitMessage = [&](Time sentFrom, Time sentTo) {
    trial.runUntil(trial.timeouts(1), [&] {
      const Step* step = trial.cluster().stepAt(trial.now(), followers.last());
      if (!step || step->cause != Step::Cause::Message) return false;
      const Time sent = trial.record().messages[step->message].sent;
      return sent >= sentFrom && sent < sentTo;
    });
  };
  trial.wait(trial.ms(70));
  const Time first = trial.now();
  trial.changeLinks(slow);
  trial.propose(leader);
  trial.wait(trial.ms(70));
  const Time second = trial.now();
  trial.restoreLinks();
  trial.propose(leader);
  awaitMessage(second, Time::max());
  trial.changeLinks(slow);
  awaitMessage(first, second);
  trial.restoreLinks();
  trial.partition({followers});
  trial.wait(trial.ms(250));  // until no message is slow
  replicate(trial);
  recover(trial);
}

}  // namespace

void changePartition(Trial& trial) {
  const ServerSet all = trial.all();
  const std::optional<ServerId> leader = trial.leaderOf(all);
  const ServerSet victim = {leader.value_or(randomServer(trial, all))};
  const ServerSet some = randomSubset(trial, all, 2);
  switch (trial.random().below(5)) {
    case 0: return trial.heal();
    case 1: return trial.partition({some, all - some});
    case 2: return trial.cut(victim.last(), randomServer(trial, all - victim));
    case 3: return trial.partition({all - victim});
    default:  // cuts off the next leader just after its election
      if (const std::optional<ServerId> next = electAny(trial, all - victim)) {
        trial.partition({all - ServerSet{*next}});
      }
  }
}

bool testPartitions(Trial& trial) {
  replicate(trial);
  changePartitionsAtRandom(trial, 8);
  recover(trial);
  return hasHappened(trial,
                     [](const Event& each) { return isLostBy(each, trace::Lost::LinkDown); });
}

bool testLoss(Trial& trial) {
  trial.changeLinks({.lossPerMillion = 200'000});
  trial.wait(trial.timeouts(1));
  changePartitionsAtRandom(trial, 6);
  trial.restoreLinks();
  recover(trial);
  return hasHappened(trial, [](const Event& each) { return isLostBy(each, trace::Lost::Chance); });
}

bool testDisorder(Trial& trial) {
  // A pair is no majority, however often a vote arrives.
  if (trial.majority() > 2) {
    trial.partition({{1, 2}, {3, 4}});
    trial.changeLinks({.duplicatePerMillion = 1'000'000});
    trial.wait(trial.timeouts(2));
  }
  // With more copies than losses, a program that answers each message would flood the network.
  trial.changeLinks({.latencyMin = trial.ms(1),
                     .latencyMax = trial.ms(40),
                     .lossPerMillion = 150'000,
                     .duplicatePerMillion = 170'000});
  trial.heal();
  trial.wait(trial.timeouts(1));
  changePartitionsAtRandom(trial, 6);
  trial.restoreLinks();
  recover(trial);
  return hasHappened(
      trial, [](const Event& each) { return std::holds_alternative<MessageCopied>(each.what); });
}

// Followers get old requests, a candidate its old votes, and a new leader its old answers.
bool testOldMessages(Trial& trial) {
  const ServerSet all = trial.all();
  replicate(trial);
  const ServerId first = replicate(trial);
  const ServerSet others = all - ServerSet{first};
  bool copied = trial.redeliver({randomServer(trial, others)});
  trial.wait(trial.ms(20));
  trial.partition({others});
  trial.propose(first, 2);
  replicate(trial);
  for (const ServerId id : others) copied |= trial.redeliver({id, first});
  trial.heal();
  trial.wait(trial.ms(120));
  trial.partition({others});
  trial.runUntil(trial.timeouts(2), [&] { return trial.state(first).role == RoleName::Candidate; });
  copied |= trial.redeliver({first});
  const ServerSet group = all - ServerSet{replicate(trial)};
  if (const std::optional<ServerId> next = electAny(trial, group)) {
    trial.propose(*next);
    copied |= trial.redeliver({*next});
  }
  recover(trial);
  if (!trial.state(first).log) overtakeRequest(trial);
  return copied;
}

bool testLateRequest(Trial& trial) {
  const bool copied = askVotersLate(trial);
  // With pre-vote, no candidate loses. So the result does not depend on this part.
  if (copied && trial.reportsRoles()) askLoserLate(trial);
  return copied;
}

// A follower acknowledges entries that are then replaced. Their leader leads again, and gets these
// acknowledgements while it reaches one other server.
bool testLateSuccess(Trial& trial) {
  const ServerId leader = replicate(trial);
  const ServerId follower = randomServer(trial, trial.all() - ServerSet{leader});
  const ServerSet others = trial.all() - ServerSet{leader, follower};
  trial.partition({{leader, follower}, others});
  for (int i = 0; i < 10; ++i) {
    trial.propose(leader);
    trial.wait(trial.ms(12));
  }
  replicate(trial);
  const ServerSet group = others | ServerSet{leader};
  trial.partition({group});
  trial.demand(Demand::Progress);
  elect(trial, leader, group, 3);
  trial.wait(trial.ms(60));
  trial.partition({{leader, randomServer(trial, others)}});
  trial.propose(leader, 8);
  trial.wait(trial.ms(70));
  const bool copied = trial.redeliver({leader, follower});
  trial.wait(trial.ms(70));
  recover(trial);
  return copied;
}

}  // namespace raft::autograder
