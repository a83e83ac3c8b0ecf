#include "grade/cases/cases.h"

#include <algorithm>

namespace raft::grade {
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

}  // namespace

const std::vector<TestCase>& allTests() {
  using enum Stage;
  using enum TestCase::Needs;
  constexpr std::string_view noLogCheck = "a vote for a log that is not up to date (§5.4.1)";
  constexpr std::string_view noMatch = "a missing check of the previous entry (§5.3)";
  constexpr std::string_view late = "a message that counts although it is late or repeated (§5.1)";
  static const std::vector<TestCase> tests = {
      {"election", "A leader is elected", Challenge, testElection},
      {.name = "stable-leader",
       .title = "A leader stays while nothing fails",
       .stage = Challenge,
       .run = testStableLeader,
       .needs = Roles},
      {"command", "The leader applies a command", Challenge, testCommand},
      {"stopped-leader", "A stopped leader is replaced, and returns", Challenge, testStoppedLeader},
      {"split-vote", "A leader is elected after a split vote", Challenge, testSplitVote},
      {"minority", "A leader in a minority applies nothing", Challenge, testMinority},
      {"log-check", "A server that lacks entries does not win", LogCheck, testLogCheck, noLogCheck},
      {"last-term", "A newer log wins over a longer one", LogCheck, testLastTerm, noLogCheck},
      {"conflict", "A deposed leader's entries are replaced", PreviousEntry, testConflict, noMatch},
      {"catch-up", "A follower catches up with a new leader", Commit, testCatchUp, noMatch},
      {"stale-tail", "A follower commits none of its stale entries", Commit, testStaleTail,
       "a follower that commits beyond the last entry of the request (§5.3)"},
      {"partitions", "Partitions come and go", Commit, testPartitions},
      {"loss", "The network loses messages", Commit, testLoss},
      {"disorder", "The network duplicates and reorders", Commit, testDisorder, late, 0, Disorder},
      {"old-messages", "Copies of old messages arrive", Commit, testOldMessages, late, 0, Disorder},
      {"late-request", "A rival's request for votes is late", Commit, testLateRequest, late, 5,
       Disorder},
      {"late-success", "A success of an earlier term is late", Commit, testLateSuccess, late, 5,
       Disorder},
      {"restart", "Servers crash and restart", Storage, testRestart,
       "a term, a vote or a log that is not stored (Figure 2)"},
      {"crash-in-step", "Servers crash inside a step", Storage, testCrashInStep,
       "an answer that leaves before its `store` (Figure 2)"},
      {"figure-8", "Copies do not commit an old entry", Figure8, testFigure8,
       "a leader that commits an entry of an earlier term by its copies (§5.4.2)", 5},
  };
  return tests;
}

ServerSet randomSubset(Trial& trial, const ServerSet& servers, std::uint32_t count) {
  ServerSet chosen;
  std::uint32_t left = servers.size();
  for (const ServerId id : servers) {
    if (trial.random().below(left--) < count - chosen.size()) chosen.insert(id);
  }
  return chosen;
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
    if (!trial.reportsRoles()) {  // its next messages may be its first heartbeats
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

}  // namespace raft::grade
