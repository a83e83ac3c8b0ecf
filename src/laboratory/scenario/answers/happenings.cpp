// Collects the events of a run.
#include <algorithm>

#include "scenario/answers/evaluate.h"

namespace raft::scenario {

// Most facts have no condition.
struct Happenings::Notes {
  Happenings& all;
  const trace::Step& step;
  Known& server = all.known_[step.after.id];  // its state before the step

  template <class Other>
  void operator()(const Other&) const {}
  void operator()(const ElectionTimedOut&) const { add({.verb = Verb::TimesOut}); }
  void operator()(const BecameCandidate&) const {
    become(RoleName::Candidate);
    add({.verb = Verb::VotesFor, .other = step.after.id});
  }
  void operator()(const BecameLeader&) const { become(RoleName::Leader); }
  void operator()(const BecameFollower&) const { become(RoleName::Follower); }
  void operator()(const SteppedDown& f) const {
    if (f.was == RoleName::Leader) add({.verb = Verb::StepsDown});
    become(RoleName::Follower);
  }
  void operator()(const VoteGranted& f) const {
    add({.verb = Verb::VotesFor, .other = f.candidate});
  }
  void operator()(const VoteRefused& f) const {
    add({.verb = Verb::RefusesVote, .other = f.candidate});
  }
  void operator()(const TransferBegun& f) const { add({.verb = Verb::HandsOver, .other = f.to}); }
  void operator()(const EntriesTruncated& f) const {
    entries(Verb::Removes, f.first, server.log.from(f.first));
  }
  void operator()(const EntriesAppended& f) const {
    if (!f.entries.empty()) entries(Verb::Appends, f.first, f.entries);
  }
  void operator()(const CommitAdvanced& f) const {
    // After the installation of a snapshot, committed entries may be in no log any more.
    const Log& log = step.effects.more->restore ? all.committed_ : step.after.log;
    const Index last = std::min(f.after, log.lastIndex());
    if (f.before < last) entries(Verb::Commits, f.before + 1, log.between(f.before + 1, last));
  }
  void operator()(const SnapshotTaken& f) const {
    add({.verb = Verb::TakesSnapshot, .first = f.lastIncludedIndex});
  }
  void operator()(const SnapshotInstalled& f) const {
    if (f.lastIndex > f.lastIncludedIndex) {
      entries(Verb::Removes, f.lastIncludedIndex + 1, server.log.from(f.lastIncludedIndex + 1));
    }
    add({.verb = Verb::InstallsSnapshot, .first = f.lastIncludedIndex});
  }

  void add(Happening happening) const {
    happening.server = step.after.id;
    all.add(step.time, std::move(happening));
  }
  void entries(Verb verb, Index first, const Entries& some) const {
    add({.verb = verb, .first = first, .entries = some});
  }
  void become(RoleName role) const {
    add({.verb = Verb::Becomes, .role = role});
    server.role = role;
  }

  // A client's requests to the server, and their results.
  void proposals() const;
};

void Happenings::Notes::proposals() const {
  const auto* proposal = std::get_if<raft::Propose>(&step.input);
  if (proposal && step.effects.proposed) {
    const auto* accepted = std::get_if<Accepted>(&*step.effects.proposed);
    Log declined;
    for (std::uint64_t i = 0; i < proposal->commands.size(); ++i) {
      Entry entry{.term = step.after.currentTerm, .command = proposal->commands[i]};
      if (!accepted) declined.append(entry);
      if (!accepted || !step.after.settings.beyond.tellFates) continue;
      server.accepted.emplace_back(accepted->index + i, std::move(entry));
    }
    if (!accepted) entries(Verb::Declines, 0, declined.from(1));
  }
  for (const Fate& fate : step.effects.more->fates) {
    Log commands;
    std::erase_if(server.accepted, [&](const auto& each) {
      const auto& [index, entry] = each;
      const bool meant = entry.term == fate.term && fate.first <= index && index <= fate.last;
      if (meant) commands.append(entry);
      return meant && fate.outcome != Fate::Outcome::Unknown;
    });
    if (fate.outcome == Fate::Outcome::Unknown) entries(Verb::Doubts, fate.first, commands.from(1));
    if (fate.outcome == Fate::Outcome::Lost) entries(Verb::Loses, fate.first, commands.from(1));
  }
}

void Happenings::add(Time now, Happening happening) {
  const Known& server = known_[happening.server];
  happening.was = server.role;
  happening.term = server.term;
  if (time_ != now) all_.clear();
  time_ = now;
  all_.push_back(std::move(happening));
}

void Happenings::started(Time now, const Server& server, bool again) {
  known_[server.id] = {.term = server.currentTerm, .role = roleOf(server), .log = server.log};
  noteCommitted(server);
  if (again) add(now, {.verb = Verb::Restarts, .server = server.id});
}

void Happenings::crashed(Time now, const Server& server, bool) {
  add(now, {.verb = Verb::Crashes, .server = server.id});
}

void Happenings::noteSent(Time now, const Envelope& envelope) {
  add(now, {.verb = Verb::Sends,
            .server = envelope.from,
            .other = envelope.to,
            .message = trace::messageName(envelope.message)});
}

void Happenings::noteStep(const trace::Step& step) {
  const Notes notes{*this, step};
  if (const Envelope* envelope = std::get_if<Envelope>(&step.input)) {
    notes.add({.verb = Verb::Receives,
               .other = envelope->from,
               .message = trace::messageName(envelope->message)});
  }
  for (const Fact& fact : step.effects.facts) fact.visit(notes);
  const auto& [first, entries] = step.effects.apply;
  if (!entries.empty()) notes.entries(Verb::Applies, first, entries);
  notes.proposals();
  notes.server.term = step.after.currentTerm;
  notes.server.role = roleOf(step.after);
  notes.server.log = step.after.log;
}

void Happenings::noteCommitted(const Server& server) {
  const Index known = committed_.lastIndex();
  // A server with a mistake in its rules may claim more than it has.
  const Index last = std::min(server.commitIndex, server.log.lastIndex());
  if (last <= known || server.log.baseIndex() > known) return;
  committed_.append(server.log.between(known + 1, last));
  committed_.takeChange();
}

}  // namespace raft::scenario
