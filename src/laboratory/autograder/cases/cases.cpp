#include "autograder/cases/cases.h"

#include <algorithm>
#include <array>
#include <ranges>

namespace raft::autograder {
namespace {

// Whether the server has sent a message since there were `count`.
bool hasSentSince(const Trial& trial, ServerId server, std::size_t count) {
  const std::vector<Message>& messages = trial.record().messages;
  return std::any_of(messages.begin() + static_cast<std::ptrdiff_t>(count), messages.end(),
                     [&](const Message& each) { return each.from == server; });
}

// Pauses the voters until the candidate's RequestVote is on its way to them.
void letCandidateStartFirst(Trial& trial, ServerId candidate, const ServerSet& voters) {
  std::optional<std::uint64_t> highest;
  for (const ServerId id : voters) highest = std::max(highest, trial.state(id).term);
  trial.stop(voters);
  trial.wait(trial.ms(20));
  const std::size_t sent = trial.record().messages.size();
  trial.runUntil(trial.timeouts(4), [&] {
    const ReportedState& state = trial.state(candidate);
    const bool isTooLow = state.role == RoleName::Candidate && highest && state.term <= highest;
    return !isTooLow && hasSentSince(trial, candidate, sent);
  });
  trial.wait(trial.ms(6));
  trial.resume(voters);
}

std::vector<TestCase> raftTests() {
  using enum Stage;
  using enum TestCase::Needs;
  return {
      {"election", "A leader is elected", Challenge, testElection},
      {.name = "stable-leader",
       .title = "A leader stays while nothing fails",
       .stage = Challenge,
       .run = testStableLeader,
       .needs = Roles},
      {"command", "The leader applies a command", Challenge, testCommand},
      {"stopped-leader", "A stopped leader is replaced, and returns", Challenge, testStoppedLeader},
      {"split-vote", "A leader is elected after a split vote", Challenge, testSplitVote},
      {"minority", "A leader in a minority applies nothing", Challenge, testMinority, 0, Nothing,
       true},
      {"log-check", "A server that lacks entries does not win", LogCheck, testLogCheck},
      {"last-term", "A newer log wins over a longer one", LogCheck, testLastTerm},
      {"conflict", "A deposed leader's entries are replaced", PreviousEntry, testConflict},
      {"catch-up", "A follower catches up with a new leader", Commit, testCatchUp},
      {"stale-tail", "A follower commits none of its stale entries", Commit, testStaleTail},
      {"last-command", "All servers apply the last command", Commit, testLastCommand},
      {"equal-commands", "Clients offer the same command again", Commit, testEqualCommands},
      {"partitions", "Partitions come and go", Commit, testPartitions, 0, Nothing, true},
      {"loss", "The network loses messages", Commit, testLoss},
      {"disorder", "The network duplicates and reorders", Commit, testDisorder, 0, Disorder},
      {"old-messages", "Copies of old messages arrive", Commit, testOldMessages, 0, Disorder},
      {"late-request", "A rival's request for votes is late", Commit, testLateRequest, 5, Disorder},
      {"late-success", "A success of an earlier term is late", Commit, testLateSuccess, 5,
       Disorder},
      {"restart", "Servers crash and restart", Storage, testRestart},
      {"crash-in-step", "Servers crash inside a step", Storage, testCrashInStep},
      {"counted-copy", "A committed entry survives its holders' crash", Storage, testCountedCopy},
      {"figure-8", "Copies do not commit an old entry", Figure8, testFigure8, 5},
      {"timers", "Timers run out among useless messages", Notes, testTimers},
      {"traffic", "A calm cluster sends few messages", Notes, testTraffic, 3},
      {"snapshot", "A follower catches up from a snapshot", Snapshots, testSnapshot},
      {"snapshot-restart", "Servers crash around a snapshot", Snapshots, testSnapshotRestart},
      {"late-snapshot", "A snapshot brings nothing new", Snapshots, testLateSnapshot},
      {"long-conflict", "A hundred entries are replaced", Snapshots, testLongConflict, 3},
      {"long-log", "A thousand commands need little room", Snapshots, testLongLog, 3},
      {"read", "A read sees the last write", Clients, testRead},
      {"deposed-read", "A deposed leader answers no read", Clients, testDeposedRead},
      {"retry", "A command that is retried is applied once", Clients, testRetry},
      {"many-clients", "Clients read and retry among faults", Clients, testManyClients},
  };
}

}  // namespace

const std::vector<TestCase>& allTests() {
  static const std::vector<TestCase> tests =
      std::array{raftTests(), serviceTests()} | std::views::join | std::ranges::to<std::vector>();
  return tests;
}

const TestCase* testNamed(std::string_view name) {
  const auto test = std::ranges::find(allTests(), name, &TestCase::name);
  return test == allTests().end() ? nullptr : &*test;
}

ServerSet randomSubset(Trial& trial, const ServerSet& servers, std::uint32_t count) {
  ServerSet chosen;
  std::uint32_t left = servers.size();
  for (const ServerId id : servers) {
    if (trial.random().below(left--) < count - chosen.size()) chosen.insert(id);
  }
  return chosen;
}

std::uint32_t randomBetween(Trial& trial, std::uint32_t min, std::uint32_t max) {
  return min + static_cast<std::uint32_t>(trial.random().below(max - min + 1));
}

ServerSet isolateLeader(Trial& trial, ServerId leader, std::uint32_t commands) {
  const std::uint32_t followers = trial.all().size() - trial.majority() - 1;
  const ServerSet minority =
      randomSubset(trial, trial.all() - ServerSet{leader}, followers) | ServerSet{leader};
  trial.partition({minority, trial.all() - minority});
  trial.propose(leader, commands);
  return trial.all() - minority;
}

ServerSet majorityWith(Trial& trial, const ServerSet& members, const ServerSet& others) {
  return members | randomSubset(trial, others - members, trial.majority() - members.size());
}

ServerId replicate(Trial& trial) {
  const ServerId leader = trial.demand(Demand::Command);
  trial.wait(trial.ms(60));
  return leader;
}

bool elect(Trial& trial, ServerId candidate, const ServerSet& group, int attempts) {
  trial.partition({group});
  const auto leads = [&] { return trial.leaderOf(group) == candidate; };
  for (int i = 0; i < attempts && !leads(); ++i) {
    // A deposed leader must first learn that it is deposed.
    if (trial.state(candidate).role.value_or(RoleName::Leader) == RoleName::Leader) {
      trial.wait(trial.ms(70));
    }
    letCandidateStartFirst(trial, candidate, group - ServerSet{candidate});
    const std::size_t sent = trial.record().messages.size();
    if (!trial.reportsRoles()) {  // the next messages may be the first heartbeats
      return trial.runUntil(trial.ms(100), [&] { return hasSentSince(trial, candidate, sent); });
    }
    trial.runUntil(trial.ms(100), leads);
  }
  return leads();
}

std::optional<ServerId> electAny(Trial& trial, const ServerSet& group) {
  if (!trial.reportsRoles()) {
    const ServerId candidate = randomServer(trial, group);
    elect(trial, candidate, group, 1);
    return candidate;
  }
  trial.partition({group});
  trial.runUntil(trial.timeouts(20), [&] { return trial.leaderOf(group).has_value(); });
  return trial.leaderOf(group);
}

void recover(Trial& trial) {
  trial.heal();
  trial.resume(trial.all());
  trial.restart(trial.all());
  trial.demand(Demand::Progress);
  trial.demand(Demand::Command);  // only a later command shows that a reply was false
}

}  // namespace raft::autograder
