// The tests of the challenge. A program that follows it word for word lets logs drift apart, and
// never mends them. So no leader here gets a command after the logs may differ.
#include <algorithm>
#include <ranges>

#include "grade/cases/cases.h"

namespace raft::grade {
namespace {

// The servers that have sent a message, if none has received one yet.
ServerSet sentUnheard(const Record& record) {
  ServerSet senders;
  for (const Event& event : record.events) {
    const auto* step = std::get_if<Step>(&event.what);
    if (step && step->cause == Step::Cause::Message) break;
    if (step && !step->sent.empty()) senders.insert(step->server);
  }
  return senders;
}

}  // namespace

bool testElection(Trial& trial) {
  trial.demand(Demand::Leader);
  trial.wait(trial.ms(60));
  return true;
}

bool testStableLeader(Trial& trial) {
  trial.demand(Demand::StableLeader);
  return true;
}

bool testCommand(Trial& trial) {
  replicate(trial);
  return true;
}

bool testStoppedLeader(Trial& trial) {
  const ServerId first = trial.demand(Demand::Leader);
  trial.wait(trial.timeouts(1));
  const ServerId leader = trial.leaderOf(trial.all()).value_or(first);
  trial.stop({leader});
  const std::size_t sent = trial.record().messages.size();
  // Without roles, only a command could show the new leader.
  if (trial.tellsRoles()) {
    trial.demand(Demand::Leader);
  } else {
    trial.wait(trial.timeouts(4));
  }
  trial.wait(trial.ms(60));
  const bool isMissed = std::ranges::any_of(trial.record().messages | std::views::drop(sent),
                                            [&](const Message& each) { return each.to != leader; });
  trial.resume({leader});
  trial.wait(trial.timeouts(1));
  trial.demand(Demand::Leader);
  if (trial.tellsRoles()) trial.demand(Demand::Command);
  return isMissed;
}

// After a long stop, all time out at once. A program that counts ticks does not, so the servers
// then stay apart until each has asked for votes.
bool testSplitVote(Trial& trial) {
  const auto allHaveAsked = [&] { return sentUnheard(trial.record()) == trial.all(); };
  trial.stop(trial.all());
  trial.wait(trial.timeouts(2));
  trial.resume(trial.all());
  trial.wait(Duration(0));
  if (!allHaveAsked()) {
    trial.partition({});
    trial.until(trial.timeouts(10), allHaveAsked);
    trial.heal();
  }
  const bool isSplit = allHaveAsked();
  trial.demand(Demand::Leader);
  trial.wait(trial.ms(60));
  return isSplit;
}

bool testMinority(Trial& trial) {
  const ServerId first = trial.demand(Demand::Leader);
  trial.wait(trial.timeouts(1));
  const ServerId leader = trial.leaderOf(trial.all()).value_or(first);
  const std::uint32_t followers = trial.all().size() - trial.majority() - 1;
  const ServerSet minority =
      someOf(trial, trial.all() - ServerSet{leader}, followers) | ServerSet{leader};
  const bool leads = trial.state(leader).role.value_or(RoleName::Leader) == RoleName::Leader;
  trial.partition({minority, trial.all() - minority});
  trial.wait(trial.ms(20));
  trial.offer(leader);
  trial.wait(trial.timeouts(2));
  trial.demand(Demand::Leader);
  if (trial.tellsRoles()) {  // otherwise that has offered commands
    trial.heal();
    trial.demand(Demand::Leader);
    trial.wait(trial.ms(60));
  }
  return leads;
}

}  // namespace raft::grade
