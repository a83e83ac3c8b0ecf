// The tests in which little happens: no further command, equal commands, and only useless messages.
#include <algorithm>

#include "autograder/cases/cases.h"

namespace raft::autograder {
namespace {

// The voters hear nothing after their votes, so only their timers move them.
void cutAfterVotes(Trial& trial) {
  electAny(trial, trial.all() - ServerSet{replicate(trial)});
  trial.partition({});
  trial.wait(trial.ms(60));
  trial.heal();
}

// The leader hears of a newer term only from the responses to its heartbeats.
void hideNewTermFromLeader(Trial& trial) {
  const ServerId leader = replicate(trial);
  const ServerSet others = trial.all() - ServerSet{leader};
  const std::optional<ServerId> next = electAny(trial, others);
  if (!next) return trial.heal();
  trial.wait(trial.ms(10));
  trial.partition({{leader, randomServer(trial, others - ServerSet{*next})}});
  trial.wait(trial.ms(220));
  trial.heal();
}

// A deposed leader has too few entries, or `stale` ones, so it refuses the heartbeats of a later
// leader. Its refusals are lost, so it gets nothing else.
void loseRefusals(Trial& trial, std::uint32_t stale) {
  const ServerId deposed = trial.demand(Demand::Progress);
  isolateLeader(trial, deposed, stale);
  const std::optional<ServerId> leader = electAny(trial, trial.all() - ServerSet{replicate(trial)});
  trial.heal();
  if (!leader || leader == deposed) return;
  trial.cut(deposed, *leader);
  trial.wait(trial.timeouts(1));
  trial.heal();
}

// A deposed leader with too few entries, or `stale` ones, stands in a term that has a leader. It
// then gets requests that do not fit its log, and its refusals are lost.
void standAgainstLeader(Trial& trial, std::uint32_t stale) {
  const ServerId deposed = trial.demand(Demand::Progress);
  const ReportedState& state = trial.state(deposed);
  const ServerSet others = trial.all() - ServerSet{deposed};
  trial.partition({others});
  trial.propose(deposed, stale);
  const ServerId next = randomServer(trial, others - ServerSet{replicate(trial)});
  // A follower tells it the new term, which leaves its log as it is.
  trial.partition({{deposed, next}});
  trial.runUntil(trial.ms(100), [&] { return state.role != RoleName::Leader; });
  trial.stop({deposed});
  const bool hasWon = elect(trial, next, others, 1);
  trial.resume({deposed});
  const auto isInItsTerm = [&] { return state.term >= trial.state(next).term; };
  if (hasWon && trial.runUntil(trial.timeouts(2), isInItsTerm)) {
    trial.heal();
    trial.cut(deposed, next);
    trial.propose(next);
    trial.wait(trial.ms(220));
  }
  trial.heal();
}

}  // namespace

void pester(Trial& trial, ServerId server, ServerId sender) {
  trial.partition({trial.all() - ServerSet{server}});
  const std::size_t first = trial.record().events.size();
  const auto hasStood = [&] {
    const std::vector<Event>& events = trial.record().events;
    return std::any_of(events.begin() + static_cast<std::ptrdiff_t>(first), events.end(),
                       [&](const Event& event) {
                         const auto* step = std::get_if<Step>(&event.what);
                         return step && step->server == server && !step->sent.empty() &&
                                step->cause == Step::Cause::Time;
                       });
  };
  for (int i = 0; i < 15 && !hasStood(); ++i) {
    trial.redeliver({server, sender});
    trial.wait(trial.ms(100));
  }
  trial.runUntil(trial.timeouts(2), hasStood);
  trial.heal();
}

// A follower is cut off too briefly for an election, and misses one command or many.
bool testLastCommand(Trial& trial) {
  for (const std::uint32_t missed : {0U, 1U, 20U}) {
    // The first round has the first command of its term.
    const ServerId leader = trial.demand(missed == 0 ? Demand::Leader : Demand::Progress);
    trial.wait(trial.ms(randomBetween(trial, 1, 120)));
    const ServerId follower = randomServer(trial, trial.all() - ServerSet{leader});
    if (missed != 0) trial.partition({trial.all() - ServerSet{follower}});
    trial.propose(leader, std::max(missed, 1U));
    if (missed != 0) {
      trial.wait(trial.ms(30));
      trial.heal();
    }
    trial.demand(Demand::LastCommand);
  }
  return true;
}

// Nothing is demanded for a string that comes again, since a program may ignore it. And no server
// has two clients that wait for one string, since a program may look them up by it.
bool testEqualCommands(Trial& trial) {
  for (int i = 0; i < 2; ++i) trial.offer(replicate(trial), {"x=0"});
  // Two leaders put one command at one index, in different terms.
  const ServerId old = trial.demand(Demand::Progress);
  const std::string rivalled = trial.newCommand();
  const ServerSet others = isolateLeader(trial, old, 0);
  trial.offer(old, {rivalled});
  const std::optional<ServerId> next = electAny(trial, others);
  if (next) trial.offer(*next, {rivalled});
  trial.wait(trial.ms(60));
  trial.heal();
  trial.wait(trial.timeouts(1));
  recover(trial);
  return next.has_value();
}

bool testTimers(Trial& trial) {
  // All are candidates in the first term.
  trial.partition({});
  trial.wait(trial.timeouts(1));
  trial.heal();
  const ServerId first = replicate(trial);
  const ServerSet others = trial.all() - ServerSet{first};
  if (trial.reportsRoles() && !trial.assumesOrder()) {
    trial.partition({others});
    replicate(trial);
    trial.heal();
    const ServerId second = trial.demand(Demand::Progress);
    pester(trial, randomServer(trial, others - ServerSet{second}), first);
    const ServerId third = trial.demand(Demand::Progress);
    const ServerSet followers = trial.all() - ServerSet{third};
    const ServerSet neverLed = followers - ServerSet{first, second};
    const ServerId rival = randomServer(trial, neverLed.empty() ? followers : neverLed);
    pester(trial, randomServer(trial, followers - ServerSet{rival}), rival);
  }
  for (int i = 0; i < 3; ++i) cutAfterVotes(trial);
  hideNewTermFromLeader(trial);
  if (trial.reportsRoles()) {
    for (const std::uint32_t stale : {0U, 4U}) loseRefusals(trial, stale);
    standAgainstLeader(trial, trial.record().seed % 2 == 0 ? 0 : 4);
  }
  recover(trial);
  return true;
}

bool testTraffic(Trial& trial) {
  trial.demand(Demand::FewMessages);
  return true;
}

}  // namespace raft::autograder
