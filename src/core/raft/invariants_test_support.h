// Steps that break no invariant, for tests that then break one.
#pragma once

#include "raft/invariants.h"
#include "raft/raft_test_support.h"

namespace raft {

// A step as the invariants see it.
struct Step {
  Vitals before;
  Server after;
  Effects effects = {};
};

// s2, a follower of term 4 with the log 1^1 2^2 3^2, in a step that changes nothing.
inline Step idle() {
  const Server s2{{{.id = 2,
                    .configuration = {{1, 2, 3}},
                    .settings = plain,
                    .currentTerm = 4,
                    .votedFor = 3,
                    .log = logOf({1, 2, 2}),
                    .commitIndex = 1,
                    .lastApplied = 1},
                   {.lastWrite = 5, .durableIndex = 3}}};
  return {.before = Vitals::of(s2), .after = s2};
}

// The same, that appends 4^4 and answers.
inline Step appends() {
  Step step = idle();
  step.after.log = logOf({1, 2, 2, 4});
  step.after.lastWrite = 6;
  step.after.writing = {{6, 4}};
  step.effects.write =
      Write{.id = 6, .currentTerm = 4, .votedFor = 3, .from = 4, .entries = entriesFrom(4, {4})};
  step.effects.send = {{.envelope = {2, 3, AppendEntries::Response{4, true, 3, 4}}, .after = 6}};
  return step;
}

// The same, that applies 1^1.
inline Step applies() {
  Step step = idle();
  step.before.commitIndex = step.before.lastApplied = 0;
  step.effects.apply = {.first = 1, .entries = entriesFrom(1, {1})};
  return step;
}

// The same, that takes a snapshot of what it has applied, 1^1.
inline Step compacts() {
  Step step = idle();
  step.after.snapshot = {1, 1, three, "state"};
  step.after.log.compactTo(1);
  step.after.lastWrite = 6;
  step.after.writing = {{6, 3}};
  step.effects.write =
      Write{.id = 6, .currentTerm = 4, .votedFor = 3, .snapshot = step.after.snapshot};
  step.effects.beyond().compaction = Compaction::Done;
  return step;
}

// The same, that installs a snapshot up to 5^4.
inline Step installs() {
  Step step = compacts();
  step.after.snapshot = {5, 4, three, "state"};
  step.after.log = logAfter(5, 4, {});
  step.after.commitIndex = step.after.lastApplied = 5;
  step.after.writing = {{6, 5}};
  step.effects = {.write = step.effects.write, .more = Beyond{.restore = step.after.snapshot}};
  step.effects.write->from = 6;
  step.effects.write->snapshot = step.after.snapshot;
  return step;
}

// The same, that appends a configuration, which is in force.
inline Step configures() {
  Step step = appends();
  const Entry entry{.term = 4, .command = encode(three), .type = EntryType::Configuration};
  step.after.log = logOf({1, 2, 2});
  step.after.log.append(entry);
  step.after.configurationIndex = 4;
  step.effects.write->entries = {entry};
  return step;
}

// s2 leads term 4, before the step and after it.
inline Step leads(Step step = idle()) {
  step.after.votedFor = step.before.votedFor = 2;
  if (step.effects.write) step.effects.write->votedFor = 2;
  step.after.role = Leader{.progress = std::vector<Progress>(3, {.nextIndex = 4, .matchIndex = 3})};
  step.before.role = RoleName::Leader;
  return step;
}

// s2 asks whether it could win.
inline Step canvasses() {
  Step step = idle();
  step.after.role = Follower{.beyond = {.canvass = Canvass{.responded = {2}, .granted = {2}}}};
  return step;
}

// s2 leads, hands over to s3 and tells it to stand.
inline Step handsOver() {
  Step step = leads();
  step.after.as<Leader>()->beyond.transfer = Transfer{.to = 3};
  step.effects.send = {{.envelope = {2, 3, TimeoutNow::Request{.term = 4, .leaderId = 2}}}};
  return step;
}

// s2 leads term 4, and two messages are in flight to s1, which are all that the settings allow.
inline Step pipelines() {
  Step step = leads();
  step.after.settings.beyond.maxMessagesInFlight = 2;
  step.after.as<Leader>()->of(1) = {
      .nextIndex = 4,
      .matchIndex = 1,
      .beyond = {.waiting = true,
                 .window = Window{.messages = {{.last = 2, .bytes = 0}, {.last = 3, .bytes = 0}}}}};
  return step;
}

// s2 led term 3, accepted 3^3 and then, in term 4, 4^4; it has just said that it does not know of
// the first.
inline Step pends() {
  Step step = leads(appends());
  step.after.pending = {{.term = 3, .first = 3, .last = 3, .unknown = true},
                        {.term = 4, .first = 4, .last = 4}};
  step.effects.beyond().fates = {{3, 3, 3, Fate::Outcome::Unknown}};
  return step;
}

inline Leader& leaderOf(Step& step) { return *step.after.as<Leader>(); }

}  // namespace raft
