// The test in which the smallest majority commits an entry, and crashes. Each copy was needed.
#include "autograder/cases/cases.h"

namespace raft::autograder {
namespace {

// Crashes the leader inside its present step, if that confirms a command before a `store`.
void crashBeforeLateStore(Trial& trial, ServerId leader) {
  const Step* step = trial.cluster().stepAt(trial.now(), leader);
  if (!step) return;
  bool hasConfirmed = false;
  for (std::size_t i = 0; i < step->answer.lines.size(); ++i) {
    const Line& line = step->answer.lines[i];
    if (hasConfirmed && std::holds_alternative<StoreLine>(line))
      return trial.crashInStep(leader, i);
    hasConfirmed |= !trial.record().confirmedBy(line).empty();
  }
}

// The leader commits with `holders`, which all crash. `survivor` is the first of them to return, so
// the others depend on its copy. Returns whether anything was applied.
bool commitAndCrash(Trial& trial, ServerId leader, const ServerSet& holders, ServerId survivor,
                    std::uint32_t commands) {
  trial.partition({holders});
  const std::uint64_t earlier = trial.record().commands.size();
  trial.propose(leader, commands);
  const bool hasApplied = trial.runUntil(
      trial.timeouts(1), [&] { return trial.cluster().newestApplied(leader) > earlier; });
  crashBeforeLateStore(trial, leader);
  trial.crash(holders);
  trial.wait(trial.ms(10));
  const ServerSet group =
      majorityWith(trial, (trial.all() - holders) | ServerSet{survivor}, holders);
  trial.partition({group});
  trial.restart(group);
  replicate(trial);
  trial.heal();
  trial.restart(holders);
  return hasApplied;
}

// The copy of a deposed leader replaces entries of its own: as many, or more.
bool countReplacedCopy(Trial& trial, std::uint32_t stale, std::uint32_t fresh) {
  const ServerId deposed = trial.demand(Demand::Progress);
  trial.wait(trial.ms(60));
  const ServerSet others = trial.all() - ServerSet{deposed};
  trial.partition({others});
  trial.propose(deposed, stale);
  const std::optional<ServerId> leader = electAny(trial, others);
  if (!leader) return false;
  return commitAndCrash(trial, *leader, majorityWith(trial, {*leader, deposed}, others), deposed,
                        fresh);
}

}  // namespace

bool testCountedCopy(Trial& trial) {
  const ServerId leader = trial.demand(Demand::Progress);
  bool tookEffect =
      commitAndCrash(trial, leader, majorityWith(trial, {leader}, trial.all()), leader, 1);
  tookEffect |= countReplacedCopy(trial, 1, 1);
  // With a no-op, one stale entry is replaced without a command.
  const std::uint32_t stale = randomBetween(trial, 1, 3);
  tookEffect |= countReplacedCopy(trial, stale, stale - 1);
  recover(trial);
  return tookEffect;
}

}  // namespace raft::autograder
