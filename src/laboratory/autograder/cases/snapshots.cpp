// The tests of a program that has announced snapshots (§7).
#include <algorithm>

#include "autograder/cases/cases.h"

namespace raft::autograder {
namespace {

constexpr std::uint32_t commandsAtOnce = 5;

bool installsSnapshot(const Step& step) {
  return step.cause != Step::Cause::Start && step.cause != Step::Cause::Restart && step.restores();
}

bool hasInstalledSnapshot(const Trial& trial) {
  return std::ranges::any_of(trial.record().events, [](const Event& event) {
    const auto* step = std::get_if<Step>(&event.what);
    return step && installsSnapshot(*step);
  });
}

// Returns whether the server applies the latest command within a timeout.
bool awaitApplied(Trial& trial, ServerId server) {
  return trial.runUntil(trial.timeouts(1), [&] {
    return trial.cluster().newestApplied(server) == trial.record().commands.size();
  });
}

// Offers commands of at least `bytes`, a few at a time.
void offerMany(Trial& trial, ServerId leader, std::uint32_t count, std::size_t bytes = 0) {
  for (std::uint32_t offered = 0; offered < count; offered += commandsAtOnce) {
    std::vector<std::string> commands;
    while (commands.size() < commandsAtOnce) {
      std::string& command = commands.emplace_back(trial.newCommand());
      command.resize(std::max(command.size(), bytes), '.');
    }
    leader = trial.leaderOf(trial.running()).value_or(leader);
    trial.offer(leader, std::move(commands));
    awaitApplied(trial, leader);
  }
}

// Offers commands until the leader has a snapshot beyond `index`, or must have one. Some seeds go
// on, for programs that keep some of the entries that a snapshot covers, or take it on a timer.
void awaitSnapshot(Trial& trial, ServerId leader, std::optional<std::uint64_t> index) {
  const auto hasOne = [&] { return index && trial.state(leader).snapshotIndex > index; };
  if (trial.record().seed % 12 == 1) {
    offerMany(trial, leader, 2 * maxEntriesBetweenSnapshots);
    trial.runUntil(trial.timeouts(timeoutsToStayLeader), hasOne);
  }
  for (std::uint32_t count = 0; count <= maxEntriesBetweenSnapshots && !hasOne();
       count += commandsAtOnce) {
    offerMany(trial, leader, commandsAtOnce);
  }
}

// So that a program that sends snapshots in chunks needs several.
void writeLargeValue(Trial& trial) {
  trial.offer(replicate(trial), {trial.newCommand("large") + std::string(3000, '.')});
}

ServerId followerOf(Trial& trial, ServerId leader) {
  return randomServer(trial, trial.all() - ServerSet{leader});
}

// A follower gets a few entries, and its acknowledgement is lost. Then the others commit the first.
// If the leader now takes a snapshot, it sends the follower one that ends within its log.
// Some leaders send entries only after the response to a heartbeat, so `letsOnePass`.
void hideAcknowledgement(Trial& trial, ServerId leader, bool letsOnePass) {
  const ServerId follower = followerOf(trial, leader);
  const ServerSet others = trial.all() - ServerSet{leader, follower};
  trial.stop(others);
  trial.partition({trial.all() - ServerSet{follower}});
  trial.propose(leader, randomBetween(trial, 2, 5));
  trial.wait(trial.ms(6));
  trial.heal();
  if (!letsOnePass) trial.cut(follower, leader);
  trial.runUntil(trial.ms(70), [&] {
    const Step* step = trial.cluster().stepAt(trial.now(), follower);
    return step && !step->sent.empty();
  });
  trial.wait(trial.latency());
  if (letsOnePass) trial.cut(follower, leader);
  trial.resume(others);
  trial.wait(trial.ms(70));
  trial.heal();
}

// Restarts the leader, and lets it stand for the next term first. Returns whether it has won.
bool reelect(Trial& trial, ServerId leader) {
  reboot(trial, {leader}, trial.ms(20));
  return elect(trial, leader, trial.all(), 2);
}

// Offers one command after another until `isDone`, or until a snapshot is overdue.
void offerUntil(Trial& trial, ServerId leader, const std::function<bool()>& isDone) {
  for (std::uint32_t i = 0; i < maxEntriesBetweenSnapshots && !isDone(); ++i) {
    trial.propose(leader);
    if (!awaitApplied(trial, leader)) return;
  }
}

// The leader's first snapshot tells when its second is due. That one ends with the first entry of
// a term, and within a follower's log.
void snapshotAtNewTerm(Trial& trial) {
  const ServerId leader = trial.demand(Demand::Progress);
  const auto covered = [&] { return trial.state(leader).snapshotIndex.value_or(0); };
  if (!trial.state(leader).log) return;
  offerUntil(trial, leader, [&] { return covered() != 0; });
  const std::uint64_t due = 2 * covered();
  offerUntil(trial, leader, [&] {
    const std::shared_ptr<const Terms>& log = trial.state(leader).log;
    return !log || log->size() + 1 >= due;
  });
  if (reelect(trial, leader)) hideAcknowledgement(trial, leader, true);
}

// A follower gets each entry after it is committed, until it takes a snapshot. The acknowledgement
// is lost, so the leader's next request begins inside that snapshot.
void hideOwnSnapshot(Trial& trial, ServerId leader, ServerId follower) {
  const std::optional<std::uint64_t> index = trial.state(follower).snapshotIndex;
  for (std::uint32_t i = 0; index && i < maxEntriesBetweenSnapshots; ++i) {
    trial.cut(leader, follower);
    trial.propose(leader);
    awaitApplied(trial, leader);
    trial.heal();
    if (!awaitApplied(trial, follower) || trial.state(follower).snapshotIndex != index) break;
  }
  trial.cut(follower, leader);
  trial.wait(trial.latency());
  trial.heal();
  trial.propose(leader);
  trial.demand(Demand::LastCommand);
}

// Offers one command after another, each while the follower is stopped, until the leader takes a
// snapshot. The follower then stays stopped, with the snapshot's last entry in its queue.
void stopAtSnapshot(Trial& trial, ServerId leader, ServerId follower) {
  const std::optional<std::uint64_t> index = trial.state(leader).snapshotIndex;
  for (std::uint32_t i = 0; index && i < maxEntriesBetweenSnapshots; ++i) {
    trial.stop({follower});
    trial.propose(leader);
    if (!awaitApplied(trial, leader) || trial.state(leader).snapshotIndex != index) return;
    trial.resume({follower});
    trial.wait(trial.latency());
  }
}

// The follower's acknowledgement is late, so the leader sends it a snapshot. Further entries
// overtake that. The first time, they are several, so the follower takes its own snapshots later
// than the leader. The second time, the late snapshot is between its own and its commit index.
void overtakeSnapshot(Trial& trial) {
  const ServerId leader = trial.demand(Demand::Progress);
  const ServerId follower = followerOf(trial, leader);
  for (const std::uint32_t further : {4U, 1U}) {
    stopAtSnapshot(trial, leader, follower);
    trial.cut(leader, follower);
    trial.propose(leader, further);
    trial.wait(trial.ms(60));
    trial.resume({follower});
    trial.heal();
    awaitApplied(trial, follower);
  }
  trial.redeliver({follower, leader});
  trial.wait(trial.ms(20));
  hideOwnSnapshot(trial, leader, follower);
}

// Requests then overlap each other, and the snapshots of their receivers.
void offerInDisorder(Trial& trial) {
  const ServerId leader = replicate(trial);
  trial.changeLinks({.latencyMin = trial.latency(),  // a failure file can only name both ends
                     .latencyMax = trial.ms(40),
                     .lossPerMillion = 100'000,
                     .duplicatePerMillion = 100'000});
  for (int i = 0; i < 40; ++i) {
    trial.propose(leader);
    trial.wait(trial.ms(15));
  }
  trial.restoreLinks();
}

// The responses to a snapshot are lost, so it comes again. No further snapshot helps the follower.
void loseSnapshotResponse(Trial& trial) {
  const ServerId leader = trial.demand(Demand::Progress);
  const ServerId follower = followerOf(trial, leader);
  trial.cut(follower, leader);
  awaitSnapshot(trial, leader, trial.state(leader).snapshotIndex);
  trial.propose(leader);
  trial.wait(trial.ms(60));
  trial.heal();
  trial.demand(Demand::LastCommand);
}

// The leader has an entry that cannot commit, and gets old responses. The others get its old
// snapshots, in its term and in the next.
void repeatSnapshotMessages(Trial& trial) {
  const ServerId leader = trial.demand(Demand::Progress);
  const ServerSet others = isolateLeader(trial, leader, 0);
  for (const ServerId id : trial.all() - ServerSet{leader}) trial.redeliver({id});
  trial.wait(trial.ms(20));
  trial.propose(leader);
  trial.redeliver({leader});
  replicate(trial);
  for (const ServerId id : others) trial.redeliver({id, leader});
  trial.wait(trial.ms(20));
}

// A server that needs the leader's snapshot gets it only after it has moved to a later term.
void deliverOldSnapshot(Trial& trial, ServerId leader, ServerId laggard) {
  trial.wait(trial.ms(60));  // a heartbeat sends it
  if (electAny(trial, trial.all() - ServerSet{leader})) pester(trial, laggard, leader);
}

// The leader's snapshot ends with the last entry of its term. A follower gets the next entry from
// the next leader, and learns of no commit. Then the first leader returns, and repeated refusals
// make it send that follower its snapshot.
void snapshotAtEndOfTerm(Trial& trial) {
  const ServerId first = trial.demand(Demand::Progress);
  const std::optional<std::uint64_t> index = trial.state(first).snapshotIndex;
  if (!index || !trial.reportsRoles()) return;
  offerUntil(trial, first, [&] { return trial.state(first).snapshotIndex != index; });
  const std::optional<ServerId> second = electAny(trial, trial.all() - ServerSet{first});
  if (!second) return;
  const ServerId follower = randomServer(trial, trial.all() - ServerSet{first, *second});
  trial.propose(*second);
  trial.wait(trial.latency());
  trial.partition({trial.all() - ServerSet{follower}});
  trial.propose(*second);
  trial.wait(trial.ms(70));
  if (!elect(trial, first, trial.all() - ServerSet{*second}, 2)) return;
  trial.wait(trial.latency());
  trial.cut(first, follower);
  for (int i = 0; i < 3; ++i) {
    trial.wait(trial.latency());
    trial.redeliver({first, follower});
  }
}

// The first entry of the next term commits all of these, so the servers may skip the index at which
// a snapshot is due.
void commitManyAtOnce(Trial& trial) {
  const ServerId leader = replicate(trial);
  isolateLeader(trial, leader, 5 * commandsAtOnce);
  reelect(trial, leader);
}

}  // namespace

ServerId leaveBehindSnapshot(Trial& trial, ServerId laggard) {
  trial.partition({trial.all() - ServerSet{laggard}});
  const ServerId leader = replicate(trial);
  const std::shared_ptr<const Terms>& log = trial.state(leader).log;
  awaitSnapshot(trial, leader, log ? log->size() : trial.state(leader).snapshotIndex);
  return leader;
}

// The server that has caught up then leads, and passes its state on to another.
bool testSnapshot(Trial& trial) {
  const ServerId first = followerOf(trial, replicate(trial));
  const ServerId leader = leaveBehindSnapshot(trial, first);
  if (trial.reportsRoles() && !trial.assumesOrder()) deliverOldSnapshot(trial, leader, first);
  trial.heal();
  const ServerId second = followerOf(trial, trial.demand(Demand::Progress));
  if (second != first) elect(trial, first, trial.all() - ServerSet{second}, 2);
  leaveBehindSnapshot(trial, second);
  trial.heal();
  if (!trial.assumesOrder()) offerInDisorder(trial);
  recover(trial);
  return hasInstalledSnapshot(trial);
}

bool testSnapshotRestart(Trial& trial) {
  writeLargeValue(trial);
  const ServerId laggard = followerOf(trial, replicate(trial));
  leaveBehindSnapshot(trial, laggard);
  // Each log may be empty now, so its last term is that of the snapshot.
  reboot(trial, trial.all(), trial.ms(20));
  trial.heal();
  trial.demand(Demand::Leader);
  if (trial.record().seed % 2 == 0) {
    crashInNextStep(trial, {laggard}, installsSnapshot);
  } else if (trial.runUntil(trial.timeouts(2), [&] { return hasInstalledSnapshot(trial); })) {
    reboot(trial, {laggard}, trial.ms(20));
  }
  const ServerId leader = trial.demand(Demand::Progress);
  trial.propose(leader, 3 * commandsAtOnce);
  crashInNextStep(trial, trial.all(), [](const Step& step) {
    return step.before.term && step.before.snapshotIndex != step.after.snapshotIndex;
  });
  // The snapshots after a restart must still have the earlier state.
  leaveBehindSnapshot(trial, followerOf(trial, replicate(trial)));
  trial.heal();
  trial.demand(Demand::Progress);
  reboot(trial, trial.all(), trial.ms(20));
  recover(trial);
  return hasInstalledSnapshot(trial);
}

// A follower whose messages are lost stays in its term, so the late snapshots are of that term.
bool testLateSnapshot(Trial& trial) {
  if (trial.record().seed % 3 == 0) snapshotAtNewTerm(trial);
  if (!trial.assumesOrder()) overtakeSnapshot(trial);
  for (int i = 0; i < 6; ++i)
    hideAcknowledgement(trial, trial.demand(Demand::Progress), i % 2 == 0);
  writeLargeValue(trial);
  const ServerId laggard = followerOf(trial, replicate(trial));
  leaveBehindSnapshot(trial, laggard);
  trial.heal();
  loseSnapshotResponse(trial);
  if (!trial.assumesOrder()) {
    repeatSnapshotMessages(trial);
    trial.heal();
    snapshotAtEndOfTerm(trial);
  }
  recover(trial);
  return hasInstalledSnapshot(trial);
}

// The snapshot that ends the conflict covers a part of the stale entries, or all.
bool testLongConflict(Trial& trial) {
  constexpr std::uint32_t stale = 100;
  const ServerId deposed = replicate(trial);
  isolateLeader(trial, deposed, stale);
  const ServerId leader = leaveBehindSnapshot(trial, deposed);
  if (trial.record().seed % 3 == 0) offerMany(trial, leader, stale);
  // A third leader begins to look for the match at the end of its log.
  if (trial.record().seed % 2 == 0) {
    trial.partition({trial.all() - ServerSet{leader}});
    trial.demand(Demand::Progress);
  }
  recover(trial);
  return hasInstalledSnapshot(trial);
}

// The size is checked on the way, since a program that keeps all would soon flood the grader.
bool testLongLog(Trial& trial) {
  constexpr std::size_t commandBytes = 2 * maxStoredGrowth / 1000;
  if (trial.record().seed % 2 == 0) commitManyAtOnce(trial);
  const ServerId laggard = followerOf(trial, replicate(trial));
  for (int i = 0; i < 4; ++i) {
    if (i == 1) trial.partition({trial.all() - ServerSet{laggard}});
    if (i == 3) trial.heal();
    offerMany(trial, replicate(trial), 250, commandBytes);
    trial.demand(Demand::SmallStore);
  }
  recover(trial);
  return true;
}

}  // namespace raft::autograder
