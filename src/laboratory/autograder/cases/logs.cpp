// The tests that make logs diverge. Each aims at one rule of the paper.
#include "autograder/cases/cases.h"

namespace raft::autograder {
namespace {

// Whether the server has applied less than the newest command.
bool lags(const Trial& trial, ServerId server) {
  const Cluster& cluster = trial.cluster();
  return cluster.newestApplied(server) < cluster.newestApplied(cluster.firstToApply());
}

}  // namespace

// One server has none of the entries, or only the first.
bool testLogCheck(Trial& trial) {
  const bool hasNone = trial.record().seed % 2 == 1;
  const ServerId first = hasNone ? trial.demand(Demand::Leader) : replicate(trial);
  const ServerId laggard = randomServer(trial, trial.all() - ServerSet{first});
  trial.partition({trial.all() - ServerSet{laggard}});
  replicate(trial);
  const ServerId leader = replicate(trial);
  const bool lagged = lags(trial, laggard);
  elect(trial, laggard, trial.all() - ServerSet{leader}, 2);
  replicate(trial);
  recover(trial);
  return lagged;
}

// The first leader has the longer log, the others the newer one. Each side needs the other's vote.
bool testLastTerm(Trial& trial) {
  const ServerId first = replicate(trial);
  const ServerSet others = isolateLeader(trial, first, 8);
  const ServerId second = replicate(trial);
  const bool lagged = lags(trial, first);
  const ServerSet minority = trial.all() - others;
  const ServerSet voters =
      randomSubset(trial, others - ServerSet{second}, trial.majority() - minority.size());
  elect(trial, first, minority | voters, 1);
  replicate(trial);
  recover(trial);
  return lagged;
}

// A third leader's nextIndex starts beyond the point where the logs diverge. Then the first leader
// is elected again, so that it applies its log even in a program whose followers never do.
bool testConflict(Trial& trial) {
  const ServerId first = replicate(trial);
  isolateLeader(trial, first, randomBetween(trial, 1, 4));
  ServerId second = 0;
  for (std::uint32_t left = randomBetween(trial, 1, 3); left > 0; --left) second = replicate(trial);
  const bool lagged = lags(trial, first);
  const ServerSet group = trial.all() - ServerSet{second};
  trial.partition({group});
  replicate(trial);
  trial.wait(trial.timeouts(1));
  elect(trial, first, group, 2);
  replicate(trial);
  recover(trial);
  return lagged;
}

bool testCatchUp(Trial& trial) {
  const ServerId laggard =
      randomServer(trial, trial.all() - ServerSet{trial.demand(Demand::Progress)});
  trial.partition({trial.all() - ServerSet{laggard}});
  const ServerId leader = replicate(trial);
  for (int i = 0; i < 8; ++i) {  // each while others are in flight
    trial.propose(leader);
    trial.wait(trial.ms(randomBetween(trial, 1, 8)));
  }
  const ServerSet group = trial.all() - ServerSet{replicate(trial)};
  const bool lagged = lags(trial, laggard);
  trial.partition({group});
  trial.demand(Demand::Progress);
  recover(trial);
  return lagged;
}

// An AppendEntries matches a prefix of a deposed leader's log, and says nothing about its stale
// tail: because it is a heartbeat, or because it is one of several batches.
bool testStaleTail(Trial& trial) {
  isolateLeader(trial, replicate(trial), 3);
  trial.wait(trial.timeouts(trial.reportsRoles() ? 0 : 3));
  if (trial.reportsRoles()) trial.demand(Demand::Leader);
  trial.heal();
  trial.wait(trial.timeouts(1));

  isolateLeader(trial, replicate(trial), 3);
  replicate(trial);
  trial.heal();
  trial.wait(trial.timeouts(1));

  trial.propose(replicate(trial), trial.record().seed % 3 == 1 ? 40 : 12);
  const ServerId first = replicate(trial);
  isolateLeader(trial, first, 3);
  const ServerId second = replicate(trial);
  const bool lagged = lags(trial, first);
  trial.partition({trial.all() - ServerSet{second}});
  replicate(trial);
  recover(trial);
  return lagged;
}

// The servers have the names of the figure.
bool testFigure8(Trial& trial) {
  const ServerId s1 = replicate(trial);
  const ServerSet others = isolateLeader(trial, s1, trial.record().seed % 2 == 1 ? 1 : 12);
  const ServerSet s1AndS2 = trial.all() - others;
  trial.wait(trial.ms(60));
  const std::optional<ServerId> s5 = electAny(trial, others);
  if (!s5) return false;
  trial.partition({});
  trial.propose(*s5);
  const ServerSet group = s1AndS2 | randomSubset(trial, others - ServerSet{*s5}, 1);
  elect(trial, s1, group, 3);
  const std::uint64_t applied = trial.cluster().newestApplied(s1);
  trial.runUntil(trial.timeouts(2), [&] { return trial.cluster().newestApplied(s1) != applied; });
  elect(trial, *s5, others, 3);
  replicate(trial);
  recover(trial);
  return true;
}

}  // namespace raft::autograder
