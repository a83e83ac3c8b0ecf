// The tests in which servers lose their memory.
#include <algorithm>

#include "grade/tests.h"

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

// Crashes the next of these servers inside a step that sends and may store, and restarts it.
bool crashNextWriter(Trial& trial, const ServerSet& servers, bool usesStore) {
  const Step* found = nullptr;
  const auto isWriting = [&] {
    for (const ServerId id : servers) {
      found = trial.cluster().stepAt(trial.now(), id);
      if (found && !found->sent.empty() && mayStore(*found, usesStore)) return true;
    }
    return false;
  };
  if (!trial.until(trial.timeouts(3), isWriting)) return false;
  const ServerId victim = found->server;
  trial.crashInStep(victim, worstMoment(trial, found->answer.lines));
  trial.wait(trial.ms(10));
  trial.restart({victim});
  return true;
}

void reboot(Trial& trial, const ServerSet& servers, Duration down) {
  trial.crash(servers);
  trial.wait(down);
  trial.restart(servers);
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
  ServerId leader = replicate(trial);
  const bool usesStore = std::ranges::any_of(trial.record().events, [](const Event& event) {
    const auto* step = std::get_if<Step>(&event.what);
    return step && std::ranges::any_of(step->answer.lines, isStoreLine);
  });
  // A follower that acknowledges, then a leader that sends.
  trial.offer(leader);
  bool crashed = crashNextWriter(trial, all - ServerSet{leader}, usesStore);
  leader = replicate(trial);
  trial.offer(leader);
  crashed |= crashNextWriter(trial, {leader}, usesStore);
  // A voter, then a candidate.
  leader = replicate(trial);
  const ServerSet others = all - ServerSet{leader};
  trial.partition({others});
  const auto writes = [&](ServerId id) {
    const Step* step = trial.cluster().stepAt(trial.now(), id);
    return step && !step->sent.empty() && mayStore(*step, usesStore);
  };
  trial.wait(trial.ms(20));
  trial.until(trial.timeouts(3), [&] { return !those(others, writes).empty(); });
  crashed |= crashNextWriter(trial, others - those(others, writes), usesStore);
  trial.heal();
  trial.partition({all - ServerSet{replicate(trial)}});
  crashed |= crashNextWriter(trial, all, usesStore);
  recover(trial);
  return crashed;
}

}  // namespace raft::grade
