// The tests of the challenge. A program that follows it word for word lets logs diverge, and never
// repairs them. So no leader here gets a command once the logs may differ.
#include <algorithm>
#include <ranges>

#include "autograder/cases/cases.h"

namespace raft::autograder {
namespace {

// The servers that sent a message before the first one was delivered.
ServerSet sendersBeforeFirstDelivery(const Record& record) {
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

// Then each server wins once, so that whoever leads at the end does so for the second time.
bool testStableLeader(Trial& trial) {
  const ServerId first = trial.demand(Demand::StableLeader);
  for (const ServerId id : trial.all() - ServerSet{first}) {
    elect(trial, id, trial.all(), 3);
    trial.wait(trial.ms(60));
  }
  elect(trial, first, trial.all(), 3);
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
  if (trial.reportsRoles()) {
    trial.demand(Demand::Leader);
  } else {
    trial.wait(trial.timeouts(4));
  }
  trial.wait(trial.ms(60));
  const bool othersNoticed =
      std::ranges::any_of(trial.record().messages | std::views::drop(sent),
                          [&](const Message& each) { return each.to != leader; });
  trial.resume({leader});
  trial.wait(trial.timeouts(1));
  trial.demand(Demand::Leader);
  if (trial.reportsRoles()) trial.demand(Demand::Command);
  return othersNoticed;
}

// After a long pause, all time out at once. A program that counts ticks does not, so the servers
// are then kept apart until each has asked for votes.
bool testSplitVote(Trial& trial) {
  const auto allHaveAsked = [&] {
    return sendersBeforeFirstDelivery(trial.record()) == trial.all();
  };
  trial.stop(trial.all());
  trial.wait(trial.timeouts(2));
  trial.resume(trial.all());
  trial.wait(Duration(0));
  if (!allHaveAsked()) {
    trial.partition({});
    trial.runUntil(trial.timeouts(10), allHaveAsked);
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
  const std::uint32_t followers = trial.all().size() / 2 - 1;
  const ServerSet minority =
      randomSubset(trial, trial.all() - ServerSet{leader}, followers) | ServerSet{leader};
  const bool leads = trial.state(leader).role.value_or(RoleName::Leader) == RoleName::Leader;
  trial.partition({minority, trial.all() - minority});
  trial.wait(trial.ms(20));
  trial.propose(leader);
  trial.wait(trial.timeouts(2));
  if (2 * minority.size() == trial.all().size()) {  // half are no majority, on either side
    if (!trial.reportsRoles()) return leads;
    trial.partition({trial.all() - ServerSet{leader}});
  }
  trial.demand(Demand::Leader);
  if (trial.reportsRoles()) {  // otherwise the demand has proposed commands
    trial.heal();
    trial.demand(Demand::Leader);
    trial.wait(trial.ms(60));
  }
  return leads;
}

}  // namespace raft::autograder
