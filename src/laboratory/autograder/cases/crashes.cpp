// The tests in which servers crash and restart.
#include <algorithm>

#include "autograder/cases/cases.h"

namespace raft::autograder {
namespace {

bool isStoreLine(const Line& line) { return std::holds_alternative<StoreLine>(line); }
bool isSendLine(const Line& line) { return std::holds_alternative<SendLine>(line); }

// Whether the step may have changed persistent state. If a program uses its own files and reports
// no state, any step may have.
bool mayStore(const Step& step, bool usesStore) {
  if (std::ranges::any_of(step.answer.lines, isStoreLine)) return true;
  const ReportedState& before = step.before;
  const ReportedState& after = step.after;
  if (usesStore || (!after.term && !after.log)) return !usesStore;
  return before.term != after.term || before.votedFor != after.votedFor || before.log != after.log;
}

// How many lines take effect before the crash: up to a `send` that precedes a `store`, or else a
// random number.
std::size_t worstCrashPoint(Trial& trial, const std::vector<Line>& lines) {
  const auto send = std::ranges::find_if(lines, isSendLine);
  if (std::any_of(send, lines.end(), isStoreLine)) {
    return static_cast<std::size_t>(send - lines.begin()) + 1;
  }
  return trial.random().below(lines.size() + 1);
}

// Crashes servers inside steps that send something and may store something.
class Crasher {
 public:
  // Requires a run in which a command has been applied.
  explicit Crasher(Trial& trial)
      : trial_(trial),
        usesStore_(std::ranges::any_of(trial.record().events, [](const Event& event) {
          const auto* step = std::get_if<Step>(&event.what);
          return step && std::ranges::any_of(step->answer.lines, isStoreLine);
        })) {}

  bool hasCrashed() const { return hasCrashed_; }

  // Waits for an instant in which some of these take such a step. Returns them.
  ServerSet awaitWriters(const ServerSet& servers) {
    const auto writers = [&] {
      return those(servers, [&](ServerId id) {
        const Step* step = trial_.cluster().stepAt(trial_.now(), id);
        return step && !step->sent.empty() && mayStore(*step, usesStore_);
      });
    };
    trial_.runUntil(trial_.timeouts(3), [&] { return !writers().empty(); });
    return writers();
  }
  void crashWriters(const ServerSet& servers) {
    for (const ServerId id : awaitWriters(servers)) {
      const Step* step = trial_.cluster().stepAt(trial_.now(), id);
      if (!step) continue;
      trial_.crashInStep(id, worstCrashPoint(trial_, step->answer.lines));
      hasCrashed_ = true;
    }
  }
  void rebootWriters(const ServerSet& servers) {
    crashWriters(servers);
    trial_.wait(trial_.ms(10));
    trial_.restart(servers);
  }

 private:
  Trial& trial_;
  bool usesStore_;
  bool hasCrashed_ = false;
};

// Followers crash while they acknowledge an entry that the leader commits. Then they elect a new
// leader without it.
void crashAcknowledgers(Trial& trial, Crasher& crasher, ServerId leader) {
  const ServerSet others = trial.all() - ServerSet{leader};
  const ServerSet followers = randomSubset(trial, others, trial.majority() - 1);
  trial.partition({followers | ServerSet{leader}});
  trial.propose(leader);
  crasher.crashWriters(followers);
  trial.wait(trial.ms(20));
  trial.partition({others});
  trial.restart(followers);
  replicate(trial);
  trial.heal();
}

// Two of three servers are candidates in one term. The third votes for one, crashes, and is then
// asked by the other.
void crashVoterBetweenRivals(Trial& trial, Crasher& crasher, ServerId voter) {
  const ServerSet rivals = trial.all() - ServerSet{voter};
  const ServerId one = *rivals.begin();
  const ServerId other = rivals.last();
  trial.partition({});
  trial.stop({voter});
  const bool areRivals = trial.runUntil(trial.timeouts(3), [&] {
    return trial.state(one).role == RoleName::Candidate &&
           trial.state(other).role == RoleName::Candidate &&
           trial.state(one).term == trial.state(other).term;
  });
  trial.wait(trial.ms(10));
  trial.resume({voter});
  if (areRivals) {
    trial.partition({{voter, one}});
    trial.redeliver({voter, one});
    crasher.rebootWriters({voter});
    trial.partition({{voter, other}});
    trial.redeliver({voter, other});
    trial.wait(trial.ms(20));
  }
  trial.heal();
}

// A deposed leader replaces its entries by as many or by fewer, and then crashes.
void rebootAfterConflict(Trial& trial, std::uint32_t staleEntries) {
  const ServerId deposed = replicate(trial);
  trial.partition({trial.all() - ServerSet{deposed}});
  trial.propose(deposed, staleEntries);
  replicate(trial);
  trial.heal();
  trial.wait(trial.ms(200));
  reboot(trial, {deposed}, trial.ms(20));
}

// Two servers stand in one term. The others get the request of one, restart, and get that of the
// other. So a vote that is neither reported nor stored makes two leaders.
void askBeforeAndAfterRestart(Trial& trial) {
  const ServerId leader = trial.demand(Demand::Progress);
  const ServerSet rivals = randomSubset(trial, trial.all() - ServerSet{leader}, 2);
  const ServerSet voters = trial.all() - rivals;
  trial.crash(voters);
  for (const ServerId rival : rivals) trial.cutAll({rival}, trial.all() - ServerSet{rival});
  trial.stop(rivals);
  trial.wait(trial.timeouts(2));
  trial.resume(rivals);
  trial.wait(trial.ms(10));
  for (const ServerId rival : rivals) {
    trial.restart(voters);
    for (const ServerId id : voters) trial.redeliver({id, rival});
    trial.wait(trial.ms(15));
    trial.crash(voters);
  }
  recover(trial);
}

// Waits up to `limit` for a step of the server with several `store` lines, and crashes it between
// two of them. Returns whether such a step came.
bool crashBetweenStores(Trial& trial, ServerId server, Duration limit) {
  std::vector<std::size_t> stores;
  const bool hasCome = trial.runUntil(limit, [&] {
    stores.clear();
    const Step* step = trial.cluster().stepAt(trial.now(), server);
    for (std::size_t i = 0; step && i < step->answer.lines.size(); ++i) {
      if (isStoreLine(step->answer.lines[i])) stores.push_back(i);
    }
    return stores.size() > 1;
  });
  if (hasCome) trial.crashInStep(server, stores[1 + trial.random().below(stores.size() - 1)]);
  return hasCome;
}

// How a follower gets an entry again: with the next entry, in a copy of its request, or in a
// request that a longer one has overtaken.
enum class Repeat : std::uint8_t { Overlap, Duplicate, Overtaken };

// Returns at the instant at which the entry should arrive again.
void repeatEntry(Trial& trial, Crasher& crasher, ServerId leader, ServerId follower, Repeat how) {
  const Duration delay = how == Repeat::Overtaken ? trial.ms(40) : trial.latency();
  trial.changeLinks({.latencyMin = delay,
                     .latencyMax = delay,
                     .duplicatePerMillion = how == Repeat::Duplicate ? 1'000'000U : 0U});
  trial.propose(leader);
  if (how != Repeat::Overtaken) crasher.awaitWriters({follower});
  trial.restoreLinks();
  if (how == Repeat::Duplicate) return;
  trial.propose(leader);
  trial.wait(delay);
}

// The leader counts a follower's copy of an entry, and the follower crashes while it stores that
// entry again. Then the others go on without the leader.
void crashInRepeatedRequest(Trial& trial, Crasher& crasher, Repeat how) {
  const ServerId leader = trial.demand(Demand::Progress);
  const ServerSet others = trial.all() - ServerSet{leader};
  const ServerId follower = randomServer(trial, others);
  const ServerSet holders = majorityWith(trial, {leader, follower}, others);
  trial.partition({holders});
  repeatEntry(trial, crasher, leader, follower, how);
  if (crashBetweenStores(trial, follower, trial.ms(20))) {
    trial.wait(trial.ms(60));
    trial.partition({majorityWith(trial, (others - holders) | ServerSet{follower}, others)});
    trial.restart({follower});
    replicate(trial);
  }
  trial.heal();
}

// A deposed leader crashes while it stores the new term, or the entries that replace its own.
void crashInConflict(Trial& trial) {
  const ServerId deposed = trial.demand(Demand::Progress);
  isolateLeader(trial, deposed, 4);
  replicate(trial);
  trial.heal();
  for (int i = 0; i < 2 && crashBetweenStores(trial, deposed, trial.ms(100)); ++i) {
    trial.wait(trial.ms(10));
    trial.restart({deposed});
  }
}

}  // namespace

void reboot(Trial& trial, const ServerSet& servers, Duration down) {
  trial.crash(servers);
  trial.wait(down);
  trial.restart(servers);
}

bool crashInNextStep(Trial& trial, const ServerSet& servers,
                     const std::function<bool(const Step&)>& isWanted) {
  const auto stepOf = [&](ServerId id) { return trial.cluster().stepAt(trial.now(), id); };
  const auto victims = [&] {
    return those(servers, [&](ServerId id) { return stepOf(id) && isWanted(*stepOf(id)); });
  };
  if (!trial.runUntil(trial.timeouts(1), [&] { return !victims().empty(); })) return false;
  for (const ServerId id : victims()) {
    const std::vector<Line>& lines = stepOf(id)->answer.lines;
    // The last `store` is lost, if there are several.
    const auto last = std::find_if(lines.rbegin(), lines.rend(), isStoreLine);
    const bool hasSeveral = std::ranges::count_if(lines, isStoreLine) > 1;
    trial.crashInStep(id, hasSeveral ? static_cast<std::size_t>(lines.rend() - last) - 1
                                     : worstCrashPoint(trial, lines));
  }
  trial.wait(trial.ms(10));
  trial.restart(servers);
  return true;
}

bool testRestart(Trial& trial) {
  const ServerSet all = trial.all();
  // If all forget their terms, the entry of a deposed leader looks newer than those that follow.
  trial.partition({});
  trial.wait(trial.timeouts(3));
  trial.heal();
  replicate(trial);
  const ServerId first = replicate(trial);
  trial.partition({all - ServerSet{first}});
  trial.propose(first);
  reboot(trial, all, trial.ms(50));
  elect(trial, first, all - ServerSet{replicate(trial)}, 1);
  replicate(trial);
  trial.heal();

  for (const std::uint32_t staleEntries : {1U, 2U, 4U}) rebootAfterConflict(trial, staleEntries);
  ServerId leader = replicate(trial);
  trial.propose(leader, 2);
  trial.wait(trial.ms(static_cast<std::int64_t>(trial.random().below(8))));
  reboot(trial, randomSubset(trial, all - ServerSet{leader}, 1), trial.ms(20));
  leader = replicate(trial);
  trial.propose(leader);
  trial.crash({leader});
  replicate(trial);
  trial.restart({leader});
  reboot(trial, randomSubset(trial, all, trial.majority()), trial.ms(20));
  recover(trial);
  if (trial.reportsRoles() && !trial.state(leader).votedFor && !trial.assumesOrder())
    askBeforeAndAfterRestart(trial);
  return true;
}

bool testCrashInStep(Trial& trial) {
  const ServerSet all = trial.all();
  const ServerId first = replicate(trial);
  Crasher crasher(trial);
  crashAcknowledgers(trial, crasher, first);
  // A leader that sends, a voter, and a candidate.
  const ServerId leader = replicate(trial);
  trial.propose(leader);
  crasher.rebootWriters({leader});
  const ServerSet others = all - ServerSet{replicate(trial)};
  trial.partition({others});
  trial.wait(trial.ms(20));
  crasher.rebootWriters(others - crasher.awaitWriters(others));
  trial.heal();
  trial.partition({all - ServerSet{replicate(trial)}});
  crasher.rebootWriters(all);
  trial.heal();
  if (all.size() == 3 && !trial.assumesOrder()) {
    crashVoterBetweenRivals(trial, crasher, trial.demand(Demand::Progress));
  }
  for (const Repeat how : {Repeat::Overlap, Repeat::Duplicate, Repeat::Overtaken}) {
    if (how == Repeat::Overlap || !trial.assumesOrder())
      crashInRepeatedRequest(trial, crasher, how);
  }
  crashInConflict(trial);
  recover(trial);
  return crasher.hasCrashed();
}

}  // namespace raft::autograder
