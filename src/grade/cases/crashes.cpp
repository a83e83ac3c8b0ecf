// The tests in which servers lose their memory.
#include <algorithm>

#include "grade/cases/cases.h"

namespace raft::grade {
namespace {

bool isStoreLine(const Line& line) { return std::holds_alternative<StoreLine>(line); }
bool isSendLine(const Line& line) { return std::holds_alternative<SendLine>(line); }

// Whether the step may have changed what must be stored. Of a program with its own files and no
// state, each step may.
bool mayStore(const Step& step, bool usesStore) {
  if (std::ranges::any_of(step.answer.lines, isStoreLine)) return true;
  const State& before = step.before;
  const State& after = step.after;
  if (usesStore || (!after.term && !after.log)) return !usesStore;
  return before.term != after.term || before.votedFor != after.votedFor || before.log != after.log;
}

// The number of lines that count: up to a `send` that a `store` follows, or else any.
std::size_t worstMoment(Trial& trial, const std::vector<Line>& lines) {
  const auto send = std::ranges::find_if(lines, isSendLine);
  if (std::any_of(send, lines.end(), isStoreLine)) {
    return static_cast<std::size_t>(send - lines.begin()) + 1;
  }
  return trial.chance().below(lines.size() + 1);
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
    trial_.until(trial_.timeouts(3), [&] { return !writers().empty(); });
    return writers();
  }
  void crashWriters(const ServerSet& servers) {
    for (const ServerId id : awaitWriters(servers)) {
      const Step* step = trial_.cluster().stepAt(trial_.now(), id);
      if (!step) continue;
      trial_.crashInStep(id, worstMoment(trial_, step->answer.lines));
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

// The leader commits with their acknowledgements. Then they elect another without it.
void crashAcknowledgers(Trial& trial, Crasher& crasher, ServerId leader) {
  const ServerSet others = trial.all() - ServerSet{leader};
  const ServerSet followers = someOf(trial, others, trial.majority() - 1);
  trial.partition({followers | ServerSet{leader}});
  trial.offer(leader);
  crasher.crashWriters(followers);
  trial.wait(trial.ms(20));
  trial.partition({others});
  trial.restart(followers);
  replicate(trial);
  trial.heal();
}

// Of three servers, two stand in one term. The third votes for one, and then hears from the other.
void crashVoterBetweenRivals(Trial& trial, Crasher& crasher, ServerId voter) {
  const ServerSet rivals = trial.all() - ServerSet{voter};
  const ServerId one = *rivals.begin();
  const ServerId other = rivals.last();
  trial.partition({});
  trial.stop({voter});
  const bool areRivals = trial.until(trial.timeouts(3), [&] {
    return trial.state(one).role == RoleName::Candidate &&
           trial.state(other).role == RoleName::Candidate &&
           trial.state(one).term == trial.state(other).term;
  });
  trial.wait(trial.ms(10));
  trial.resume({voter});
  if (areRivals) {
    trial.partition({{voter, one}});
    trial.giveCopies({voter, one});
    crasher.rebootWriters({voter});
    trial.partition({{voter, other}});
    trial.giveCopies({voter, other});
    trial.wait(trial.ms(20));
  }
  trial.heal();
}

void reboot(Trial& trial, const ServerSet& servers, Duration down) {
  trial.crash(servers);
  trial.wait(down);
  trial.restart(servers);
}

// A deposed leader replaces its entries by as many or by fewer, and then crashes.
void rebootAfterConflict(Trial& trial, std::uint32_t staleEntries) {
  const ServerId deposed = replicate(trial);
  trial.partition({trial.all() - ServerSet{deposed}});
  trial.offer(deposed, staleEntries);
  replicate(trial);
  trial.heal();
  trial.wait(trial.ms(200));
  reboot(trial, {deposed}, trial.ms(20));
}

}  // namespace

bool testRestart(Trial& trial) {
  const ServerSet all = trial.all();
  // If all forget their terms, the entry of a deposed leader looks newer than those that follow.
  trial.partition({});
  trial.wait(trial.timeouts(3));
  trial.heal();
  replicate(trial);
  const ServerId first = replicate(trial);
  trial.partition({all - ServerSet{first}});
  trial.offer(first);
  reboot(trial, all, trial.ms(50));
  elect(trial, first, all - ServerSet{replicate(trial)}, 1);
  replicate(trial);
  trial.heal();

  for (const std::uint32_t staleEntries : {1U, 2U, 4U}) rebootAfterConflict(trial, staleEntries);
  ServerId leader = replicate(trial);
  trial.offer(leader, 2);
  trial.wait(trial.ms(static_cast<std::int64_t>(trial.chance().below(8))));
  reboot(trial, someOf(trial, all - ServerSet{leader}, 1), trial.ms(20));
  leader = replicate(trial);
  trial.offer(leader);
  trial.crash({leader});
  replicate(trial);
  trial.restart({leader});
  reboot(trial, someOf(trial, all, trial.majority()), trial.ms(20));
  recover(trial);
  return true;
}

bool testCrashInStep(Trial& trial) {
  const ServerSet all = trial.all();
  const ServerId first = replicate(trial);
  Crasher crasher(trial);
  crashAcknowledgers(trial, crasher, first);
  // A leader that sends, a voter, and a candidate.
  const ServerId leader = replicate(trial);
  trial.offer(leader);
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
  recover(trial);
  return crasher.hasCrashed();
}

}  // namespace raft::grade
