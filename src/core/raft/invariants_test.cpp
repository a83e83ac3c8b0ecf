// Each invariant is broken by hand once, and named.
#include "raft/invariants.h"

#include <fstream>
#include <functional>
#include <regex>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "raft/invariants_test_support.h"

namespace raft::invariants_test {
namespace {

struct Case {
  const char* sentence;
  Step step;
  std::function<void(Step&)> breakIt;
};

std::vector<Case> states() {
  return {
      {"lastApplied <= commitIndex", idle(), [](Step& s) { s.after.lastApplied = 2; }},
      {"a step applies all that is committed", idle(), [](Step& s) { s.after.commitIndex = 2; }},
      {"commitIndex <= index of last log entry", idle(),
       [](Step& s) { s.after.commitIndex = s.after.lastApplied = 4; }},
      {"no entry has a term above currentTerm", idle(), [](Step& s) { s.after.currentTerm = 1; }},
      {"nothing is durable beyond the log", idle(), [](Step& s) { s.after.durableIndex = 4; }},
      {"an entry is durable unless a write for it is pending", idle(),
       [](Step& s) { s.after.durableIndex = 2; }},
      {"the configuration is the latest in the log (thesis §4.1)", configures(),
       [](Step& s) { s.after.configuration.learners = {4}; }},
      {"the configuration is the latest in the log (thesis §4.1)", configures(),
       [](Step& s) { s.after.configurationIndex = 3; }},
      {"the configuration is the latest in the log (thesis §4.1)", idle(),
       [](Step& s) { s.after.configurationIndex = 4; }},
      {"only a voter starts an election (thesis §4.2.1)", leads(),
       [](Step& s) {
         s.after.role = Candidate{.votesResponded = {2}, .votesGranted = {2}};
         s.after.configuration = {{1, 3}, {}, {2}};
       }},
      {"a leader that is removed leads until that is committed (thesis §4.2.2)", leads(),
       [](Step& s) { s.after.configuration = {{1, 3}}; }},
      {"a candidate votes for itself", idle(),
       [](Step& s) { s.after.role = Candidate{.votesResponded = {2}, .votesGranted = {2}}; }},
      {"a candidate votes for itself", leads(), [](Step& s) { s.after.role = Candidate{}; }},
      {"the servers that granted a vote have answered", leads(),
       [](Step& s) { s.after.role = Candidate{.votesResponded = {2}, .votesGranted = {1, 2}}; }},
      {"a follower does not follow itself", idle(),
       [](Step& s) { s.after.role = Follower{.leaderId = 2}; }},
      {"a server asks for pre-votes without a leader, or for it (thesis §9.6)", canvasses(),
       [](Step& s) { s.after.as<Follower>()->leaderId = 1; }},
      {"a server that asks for pre-votes has its own", canvasses(),
       [](Step& s) { s.after.as<Follower>()->beyond.canvass->granted = {}; }},
      {"the servers that granted a pre-vote have answered", canvasses(),
       [](Step& s) { s.after.as<Follower>()->beyond.canvass->granted.insert(3); }},
      {"a server with unfinished reads, leases, outcomes or changes is busy", leads(),
       [](Step& s) { leaderOf(s).beyond.changing = true; }},
      {"a leader transfers its leadership to another server (thesis §3.10)", leads(),
       [](Step& s) { leaderOf(s).beyond.transfer = Transfer{.to = 2}; }},
      {"a leader has voted for itself", leads(), [](Step& s) { s.after.votedFor = 3; }},
      {"a leader keeps track of each member", leads(),
       [](Step& s) { s.after.configuration.learners = {4}; }},
      {"nextIndex and matchIndex lie within the leader's log", leads(),
       [](Step& s) { leaderOf(s).of(1).nextIndex = 5; }},
      {"nextIndex and matchIndex lie within the leader's log", leads(),
       [](Step& s) { leaderOf(s).of(1).matchIndex = 4; }},
      {"nextIndex and matchIndex lie within the leader's log", leads(),
       [](Step& s) { leaderOf(s).of(3) = {.nextIndex = 0}; }},
      {"matchIndex < nextIndex", leads(), [](Step& s) { leaderOf(s).of(3).nextIndex = 3; }},
      {"a leader counts itself only for what is durable (thesis §10.2.1)", leads(appends()),
       [](Step& s) { leaderOf(s).of(2).matchIndex = 4; }},
  };
}

std::vector<Case> snapshots() {
  return {
      {"the log begins where the snapshot ends (§7)", compacts(),
       [](Step& s) { s.after.snapshot.lastIncludedIndex = 0; }},
      {"the log begins where the snapshot ends (§7)", compacts(),
       [](Step& s) { s.after.snapshot.lastIncludedTerm = 2; }},
      {"a snapshot covers just what was applied (§7)", compacts(),
       [](Step& s) { s.after.commitIndex = s.after.lastApplied = 0; }},
      {"chunks of a snapshot come from the leader of the term (§7)", leads(),
       [](Step& s) { s.after.receiving = PartialSnapshot{5, 4}; }},
      {"the backlog ends where the log begins", leads(compacts()),
       [](Step& s) { leaderOf(s).beyond.backlog = Backlog{}; }},
      {"a leader sends snapshots that it took (§7)", leads(compacts()),
       [](Step& s) { leaderOf(s).beyond.transfers = {{.to = 2, .snapshot = s.after.snapshot}}; }},
      {"a leader sends snapshots that it took (§7)", leads(compacts()),
       [](Step& s) {
         leaderOf(s).beyond.transfers = {{.to = 3, .snapshot = s.after.snapshot, .offset = 6}};
       }},
      {"a leader sends snapshots that it took (§7)", leads(compacts()),
       [](Step& s) { leaderOf(s).beyond.transfers = {{.to = 3, .snapshot = {2, 2, three}}}; }},
  };
}

// Of what is sent to each peer, and of proposals.
std::vector<Case> replication() {
  return {
      {"messages in flight follow matchIndex in order", pipelines(),
       [](Step& s) { leaderOf(s).of(1).matchIndex = 2; }},
      {"the bytes in flight are those of the messages in flight", pipelines(),
       [](Step& s) { leaderOf(s).of(1).beyond.window->bytes = 1; }},
      {"the entries between matchIndex and nextIndex are in flight", pipelines(),
       [](Step& s) { leaderOf(s).of(1).beyond.window->messages.pop_back(); }},
      {"the messages in flight are within the limits of the settings", pipelines(),
       [](Step& s) { s.after.settings.beyond.maxMessagesInFlight = 1; }},
      {"a leader waits if and only if the window is full", pipelines(),
       [](Step& s) { leaderOf(s).of(1).beyond.waiting = false; }},
      {"a leader waits if and only if the window is full", pipelines(),
       [](Step& s) { s.after.settings.beyond.maxMessagesInFlight = 3; }},
      {"a leader sends what the window allows", pipelines(),
       [](Step& s) {
         leaderOf(s).of(1) = {.nextIndex = 3, .matchIndex = 2, .beyond = {.window = Window{}}};
       }},
      {"proposals are remembered in the order of their terms", pends(),
       [](Step& s) { s.after.pending[0].term = 5; }},
      {"proposals are remembered in the order of their terms", pends(),
       [](Step& s) { s.after.pending[0].last = 2; }},
      {"a server reports which proposals are committed or lost", pends(),
       [](Step& s) { s.after.pending[0].first = 1; }},
      {"a former leader has reported its open proposals as unknown", pends(),
       [](Step& s) { s.after.pending[0].unknown = false; }},
      {"an outcome matches the committed entries", pends(),
       [](Step& s) { s.effects.beyond().fates[0].outcome = Fate::Outcome::Committed; }},
  };
}

std::vector<Case> changes() {
  return {
      {"currentTerm never falls (§5.1)", idle(), [](Step& s) { s.before.currentTerm = 5; }},
      {"a vote is not taken back within its term (§5.2)", idle(),
       [](Step& s) { s.before.votedFor = 1; }},
      {"a vote is not taken back within its term (§5.2)", idle(),
       [](Step& s) { s.after.votedFor.reset(); }},
      {"commitIndex never falls", idle(), [](Step& s) { s.before.commitIndex = 2; }},
      {"lastApplied never falls", idle(), [](Step& s) { s.before.lastApplied = 2; }},
      {"a snapshot never gives way to an older one (§7)", compacts(),
       [](Step& s) { s.before.snapshot = 2; }},
      {"a leader's log never shrinks (§5.3)", leads(), [](Step& s) { s.before.lastIndex = 4; }},
      {"a leader stays one until its term ends (§5.2)", idle(),
       [](Step& s) { s.before.role = RoleName::Leader; }},
      {"a leader stays one until its term ends (§5.2)", idle(),
       [](Step& s) {
         s.before.role = RoleName::Leader;
         s.after.settings.beyond.checkQuorum = true;
         s.after.role = Candidate{.votesResponded = {2}, .votesGranted = {2}};
         s.before.votedFor = s.after.votedFor = 2;
       }},
      {"only a candidate becomes leader (§5.2)", leads(),
       [](Step& s) { s.before.role = RoleName::Follower; }},
      {"only a candidate becomes leader (§5.2)", leads(),
       [](Step& s) {
         s.before.currentTerm = 3;
         s.before.role = RoleName::Candidate;
       }},
      {"a leader commits by counting only entries of its own term (§5.4.2)", leads(applies()),
       [](Step&) {}},
      {"one configuration is committed before the next begins (thesis §4.1)", leads(configures()),
       [](Step& s) { s.before.configurationIndex = 2; }},
      {"a leader changes members when an entry of its term is committed", leads(configures()),
       [](Step&) {}},
  };
}

std::vector<Case> effects() {
  return {
      {"terms never fall along a log", appends(),
       [](Step& s) { s.effects.write->entries = entriesFrom(4, {1}); }},
      {"a configuration is in force when it is appended (thesis §4.1)", configures(),
       [](Step& s) { s.after.configurationIndex = 0; }},
      {"write ids rise by one", appends(), [](Step& s) { s.effects.write->id = 7; }},
      {"a write that the server asked for is pending", appends(),
       [](Step& s) {
         s.after.writing.clear();
         s.after.durableIndex = 4;
       }},
      {"a new snapshot is written, and none but the newest (§7)", compacts(),
       [](Step& s) { s.effects.write->snapshot.reset(); }},
      {"a new snapshot is written, and none but the newest (§7)", compacts(),
       [](Step& s) { s.effects.write->snapshot->data = "others"; }},
      {"a new snapshot is written, and none but the newest (§7)", appends(),
       [](Step& s) { s.effects.write->snapshot = Snapshot{1, 1, three}; }},
      {"a step writes all that it changed", compacts(), [](Step& s) { s.effects.write.reset(); }},
      {"a restored state machine is where the snapshot ends (§7)", installs(),
       [](Step& s) { s.effects.beyond().restore->lastIncludedIndex = 4; }},
      {"a restored state machine is where the snapshot ends (§7)", installs(),
       [](Step& s) { s.effects.apply = {.first = 2, .entries = entriesFrom(2, {4})}; }},
      {"a state machine is not set back (§7)", installs(),
       [](Step& s) { s.before.lastApplied = s.before.commitIndex = 5; }},
      {"each applied entry is handed to the host once", installs(),
       [](Step& s) { s.effects.beyond().restore.reset(); }},
      {"an accepted command stands in the log (§5.3)", leads(appends()),
       [](Step& s) { s.effects.proposed = Accepted{.index = 5, .term = 4}; }},
      {"an accepted command stands in the log (§5.3)", leads(appends()),
       [](Step& s) { s.effects.proposed = Accepted{.index = 4, .term = 3}; }},
  };
}

// Of what the host hands on.
std::vector<Case> moreEffects() {
  return {
      {"write ids rise by one", appends(), [](Step& s) { s.before.lastWrite = 4; }},
      {"a write carries the term and vote that it makes durable", appends(),
       [](Step& s) { s.effects.write->votedFor = 1; }},
      {"a write carries the term and vote that it makes durable", appends(),
       [](Step& s) { s.effects.write->currentTerm = 3; }},
      {"a write brings the disk to the log as it is", appends(),
       [](Step& s) { s.effects.write->entries = entriesFrom(4, {4, 4}); }},
      {"a write brings the disk to the log as it is", appends(),
       [](Step& s) { s.effects.write->from = 0; }},
      {"nothing committed is truncated (§5.4)", appends(),
       [](Step& s) {
         s.effects.write->from = 1;
         s.effects.write->entries = entriesFrom(1, {1, 2, 2, 4});
       }},
      {"a leader only appends (§5.3)", leads(appends()),
       [](Step& s) {
         s.effects.write->from = 3;
         s.effects.write->entries = entriesFrom(3, {2, 4});
       }},
      {"a step writes all that it changed", idle(), [](Step& s) { s.before.currentTerm = 3; }},
      {"a step writes all that it changed", idle(), [](Step& s) { s.before.votedFor.reset(); }},
      {"a step writes all that it changed", idle(), [](Step& s) { s.before.lastIndex = 4; }},
      {"a step writes all that it changed", idle(), [](Step& s) { s.before.lastTerm = 3; }},
      {"a message that depends on a write waits for it (Figure 2)", appends(),
       [](Step& s) { s.effects.send[0].after = 0; }},
      {"messages carry currentTerm (§5.1)", idle(),
       [](Step& s) {
         s.effects.send = {
             {.envelope = {2, 1, RequestVote::Response{.term = 3, .requestTerm = 3}}}};
       }},
      {"each applied entry is handed to the host once", applies(),
       [](Step& s) { s.effects.apply = {}; }},
      {"each applied entry is handed to the host once", idle(),
       [](Step& s) { s.effects.apply = {.first = 1, .entries = entriesFrom(1, {1})}; }},
      {"entries apply in order", applies(), [](Step& s) { s.effects.apply.first = 2; }},
  };
}

std::vector<Case> effectsBeyondFigure2() {
  return {
      {"messages carry currentTerm (§5.1)", canvasses(),
       [](Step& s) { s.effects.send = {{.envelope = {2, 1, PreVote::Request{4, 2, 3, 2}}}}; }},
      {"a successor has the leader's whole log (thesis §3.10)", handsOver(),
       [](Step& s) { leaderOf(s).of(3).matchIndex = 2; }},
      {"a successor has the leader's whole log (thesis §3.10)", handsOver(),
       [](Step& s) { leaderOf(s).beyond.transfer->to = 1; }},
      {"a leader accepts no commands during a transfer (thesis §3.10)", handsOver(),
       [](Step& s) { s.effects.proposed = Accepted{.index = 4, .term = 4}; }},
  };
}

void expectEachNamed(const std::vector<Case>& cases) {
  for (const Case& one : cases) {
    Step step = one.step;
    one.breakIt(step);
    const char* broken = brokenInvariant(step.before, step.after, step.effects);
    EXPECT_STREQ(broken, one.sentence) << testing::PrintToString(step.after);
  }
}

TEST(Invariants, HoldOfStepsThatAreRight) {
  for (const Step& step :
       {idle(), appends(), applies(), configures(), compacts(), installs(), leads(),
        leads(appends()), leads(compacts()), canvasses(), handsOver(), pipelines(), pends()}) {
    EXPECT_STREQ(brokenInvariant(step.before, step.after, step.effects), nullptr);
  }
}

TEST(Invariants, OfAStateAreNamedWhenTheyAreBroken) {
  expectEachNamed(states());
  expectEachNamed(replication());
}

TEST(Invariants, OfSnapshotsAreNamedWhenTheyAreBroken) { expectEachNamed(snapshots()); }

TEST(Invariants, OfAChangeAreNamedWhenTheyAreBroken) { expectEachNamed(changes()); }

TEST(Invariants, OfTheEffectsAreNamedWhenTheyAreBroken) {
  expectEachNamed(effects());
  expectEachNamed(moreEffects());
  expectEachNamed(effectsBeyondFigure2());
}

// A new invariant needs a case above.
TEST(Invariants, AreAllBrokenOnce) {
  std::set<std::string> named;
  for (const auto& cases : {states(), replication(), snapshots(), changes(), effects(),
                            moreEffects(), effectsBeyondFigure2()}) {
    for (const Case& one : cases) named.insert(one.sentence);
  }
  std::ifstream source(RAFTLAB_SOURCE_DIR "/src/core/raft/invariants.cpp");
  ASSERT_TRUE(source);
  std::set<std::string> stated;
  const std::regex quoted("\"([^\"]+)\"");
  for (std::string line; std::getline(source, line);) {
    std::smatch match;
    if (line.starts_with("#include")) continue;
    if (std::regex_search(line, match, quoted)) stated.insert(match[1]);
  }
  EXPECT_EQ(named, stated);
}

}  // namespace
}  // namespace raft::invariants_test
